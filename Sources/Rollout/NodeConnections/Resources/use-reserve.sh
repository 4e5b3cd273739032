#!/bin/sh
# use-reserve: defines `with_room COMMAND…` for the script that follows. It repeats a small write that fails, each time after
# deleting one of the first ten files that the installer holds for a full disk.
with_room() {
  for piece in /var/lib/imagegen/reserve/?; do
    "$@" 2>/dev/null && return
    rm -f "$piece"
  done
  "$@"
}
