#!/bin/sh
# hold-units FILE-NAME [UNIT TEXT]…: writes a drop-in for each unit. Without units, it removes all drop-ins of that name.
set -eu
name=$1
shift
# A NixOS may erase /etc at every boot. one-way-holds.nix then restores the drop-ins from their copies.
directories=/etc/systemd/system.control
[ ! -e /etc/NIXOS ] || directories="$directories /nix/var/imagegen-holds"
write_holds() {
  while [ $# -gt 0 ]; do
    mkdir -p "$directory/$1.d"
    printf %s "$2" >"$directory/$1.d/$name.new"
    mv "$directory/$1.d/$name.new" "$directory/$1.d/$name"
    shift 2
  done
}
for directory in $directories; do
  if [ $# = 0 ]; then
    for file in "$directory"/*.d/"$name"; do
      [ ! -e "$file" ] || { rm "$file" && rmdir --ignore-fail-on-non-empty "${file%/*}"; }
    done
  fi
  write_holds "$@"
  # A hold has to outlast a loss of power during the switch.
  sync -f "${directory%/*}"
done
systemctl daemon-reload
