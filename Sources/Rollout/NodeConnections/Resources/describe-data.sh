#!/bin/sh
# describe-data DIRECTORY…: prints `data FILES BYTES NEWEST PLACE` for each, and changes nothing. NEWEST is the date of the
# file that was written last, and PLACE is where the directory really is.
for directory; do
  # That of a dynamic user may be there before its link is.
  private=/var/lib/private/${directory#/var/lib/}
  [ -e "$directory" ] || [ ! -e "$private" ] || directory=$private
  place=$(realpath -m "$directory") || exit
  { [ ! -e "$place" ] || find "$place" -ignore_readdir_race -type f -printf '%s %Ts\n' || echo failed; } | awk '
    $1 == "failed" { status = 1 }
    { bytes += $1; if ($2 > newest) newest = $2 }
    END { printf "data %d %.0f %.0f ", NR, bytes, newest; exit status }' || exit
  printf '%s\n' "$place"
done
