#!/bin/sh
# sh -c THIS DIRECTORY COMMAND…: runs the command, and removes the directory however that ends.
trap 'rm -rf -- "$0"' EXIT
trap 'kill $! 2>/dev/null; exit 130' HUP INT QUIT TERM
"$@" &
wait $!
