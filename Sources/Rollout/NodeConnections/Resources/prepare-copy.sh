#!/bin/sh
# prepare-copy FILE BYTES: makes room for a bundle, and prints how many of its bytes an earlier copy has brought.
file=$1 size=$2
umask 077
{ [ -d "${file%/*}" ] || mkdir -p "${file%/*}"; } && find "${file%/*}" -name '*.tar' ! -path "$file" -delete || exit
have=0
[ ! -e "$file" ] || have=$(stat -c %s "$file") || exit
[ "$have" -le "$size" ] || { rm -f "$file" && have=0; } || exit
: >>"$file" && free=$(df --output=avail -B 1 "$file") || exit
free=${free##*[!0-9]}
[ $((have + free)) -ge "$size" ] || { echo "$PWD has $((free)) bytes free, and the bundle has $size" >&2; exit 1; }
echo "$have"
