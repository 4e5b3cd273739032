#!/bin/sh
# add-history FILE EVENT: appends a line with the node's time and the event. The oldest lines go when there are 900.
# use-reserve.sh comes before this script.
set -e
umask 022
[ -d "${1%/*}" ] || mkdir -p "${1%/*}"
umask 077
append() {
  # A full disk or a loss of power may have cut off the last line.
  { [ ! -s "$1" ] || tail -c 1 "$1" | read -r _ || echo >>"$1"; } && printf '%s %s\n' "$(date +%s)" "$2" >>"$1"
}
with_room append "$@"
sync "$1"
if [ "$(wc -l <"$1")" -ge 900 ]; then
  tail -n 600 "$1" >"$1.new"
  sync "$1.new"
  mv -f "$1.new" "$1"
fi
