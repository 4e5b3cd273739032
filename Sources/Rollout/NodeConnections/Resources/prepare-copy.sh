#!/bin/sh
# prepare-copy FILE BYTES: makes room for a bundle, and prints how many of its bytes an earlier copy has brought.
file=$1 size=$2
umask 077
mkdir -p "${file%/*}" && find "${file%/*}" -name '*.tar' ! -path "$file" -delete || exit
[ "$(stat -c %s "$file" 2>/dev/null || echo 0)" -le "$size" ] || rm -f "$file"
: >>"$file" && have=$(stat -c %s "$file") && free=$(df --output=avail -B 1 "$file" | tail -n 1) || exit
[ $((have + free)) -ge "$size" ] || { echo "$PWD has $((free)) bytes free, and the bundle has $size" >&2; exit 1; }
echo "$have"
