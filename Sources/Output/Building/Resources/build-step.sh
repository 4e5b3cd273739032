#!/bin/sh
# build-step OUTPUT PLACE MISSING-STATUS COMMAND…: runs the command, and keeps a copy of what it leaves as PLACE. That is there
# only once it is complete, and is then the only one in its directory.
output=./$1 place=$2 missing=$3
shift 3
directory=${place%/*} aside=${output%/*}/.${output##*/}.imagegen~
is_there() { [ -e "$1" ] || [ -L "$1" ]; }
# Some tools make their directories read-only.
remove() { ! is_there "$1" || { find "$1" -type d ! -perm -u+w -exec chmod u+w {} + && rm -rf "$1"; }; }

# What an earlier run has left must not pass for the output of this one. It comes back unless there is a new one.
! is_there "$output" || { remove "$aside" && mv "$output" "$aside"; } || exit
trap : HUP INT TERM
"$@" >&2
status=$?
trap - HUP INT TERM
if is_there "$output"; then
  remove "$aside" || exit
else
  ! is_there "$aside" || mv "$aside" "$output"
  [ "$status" != 0 ] || exit "$missing"
fi
[ "$status" = 0 ] || exit $((status == missing ? 1 : status))

mkdir -p "$directory" && remove "$directory/.new" && cp -R -H --preserve=mode --reflink=auto "$output" "$directory/.new" &&
  sync -f "$directory" || exit
for former in "$directory"/*; do
  remove "$directory/.old" && { [ ! -e "$former" ] || mv "$former" "$directory/.old"; } || exit
done
mv "$directory/.new" "$place" && remove "$directory/.old"
