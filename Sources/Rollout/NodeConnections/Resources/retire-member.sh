#!/bin/sh
# retire-member MARKER UNIT… -- PATH…: stops units for as long as the marker exists, and renames the paths. Deletes nothing.
set -e
umask 022
marker=$1
shift
# NixOS keeps /etc/systemd/system read-only.
for unit; do
  [ "$unit" != -- ] || break
  mkdir -p "/etc/systemd/system.control/$unit.d"
  printf '[Unit]\nConditionPathExists=!%s\n' "$marker" >"/etc/systemd/system.control/$unit.d/imagegen-removed.conf"
done
mkdir -p "${marker%/*}"
: >"$marker"
sync
systemctl daemon-reload
while [ "$1" != -- ]; do
  systemctl stop "$1" || [ "$(systemctl show --property=LoadState --value "$1")" = not-found ]
  shift
done
shift
suffix=.removed-$(date -u +%Y%m%dT%H%M%S)
for path; do
  [ -e "$path" ] || continue
  path=$(readlink -f "$path")
  if mountpoint -q "$path"; then
    mkdir "$path/$suffix"
    find "$path" -mindepth 1 -maxdepth 1 ! -name '.removed-*' -exec mv -t "$path/$suffix" {} +
  else
    mv -T "$path" "$path$suffix"
  fi
done
