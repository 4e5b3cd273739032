#!/bin/sh
# hold-units FILE-NAME [UNIT TEXT]…: writes a drop-in for each unit. Without units, it removes all drop-ins of that name.
set -eu
control=/etc/systemd/system.control name=$1
shift
if [ $# = 0 ]; then
  for file in "$control"/*.d/"$name"; do
    [ ! -e "$file" ] || { rm "$file" && rmdir --ignore-fail-on-non-empty "${file%/*}"; }
  done
fi
while [ $# -gt 0 ]; do
  mkdir -p "$control/$1.d"
  printf %s "$2" >"$control/$1.d/$name.new"
  mv "$control/$1.d/$name.new" "$control/$1.d/$name"
  shift 2
done
# A hold has to outlast a loss of power during the switch.
sync -f /etc/systemd
systemctl daemon-reload
