#!/bin/sh
# succeed-key DIRECTORY BYTES FILE…: replaces the first of these release keys with standard input, and deletes the others.
# Wherever this is cut off, the node has the old key or the new one.
set -e
umask 022
cd "$1"
cat >.successor
[ "$(stat -c %s .successor)" = "$2" ]
sync .successor
mv -f .successor "./$3"
shift 3
rm -f -- "$@"
sync .
