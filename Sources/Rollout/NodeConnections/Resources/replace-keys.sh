#!/bin/sh
# replace-keys [FILE]…: has the node trust the release keys of the tar archive on standard input, and no others. Deletes these
# files of keys.d too. A copy of the directory stays beside it.
set -e
umask 022
keys=/etc/imagegen/keys.d
rm -rf $keys.new
mkdir -p $keys $keys.new
tar -C $keys.new --no-same-owner -xf -
cp -a $keys/. "$(mktemp -d "$keys.replaced-$(date -u +%Y%m%dT%H%M%S).XXX")"
sync -f $keys
cd $keys
# The new keys come last: a node that has one of them is done.
rm -f -- "$@" ./*.pub
mv $keys.new/*.pub .
rmdir $keys.new
sync .
