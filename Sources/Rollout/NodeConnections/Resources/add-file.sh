#!/bin/sh
# add-file PATH BYTES: writes standard input to a public file, unless that exists.
umask 022
[ ! -e "$1" ] || exit 0
mkdir -p "${1%/*}" && cat >"$1.new" && [ "$(stat -c %s "$1.new")" = "$2" ] && sync "$1.new" && mv -f "$1.new" "$1"
