#!/bin/sh
# await-disk PLACE: mounts a file system of a data disk, however late that disk is, and does what the boot could not do
# without it. Written by imagegen.
set -euf
property() { systemctl show --value --property="$2" -- "$1"; }
mount=$(systemd-escape --path --suffix=mount "$1")
source=$(property "$mount" What)
# An operator has taken it out of fstab.
[ -n "$source" ] || exit 0
device=$(systemd-escape --path --suffix=device "$source")

# One attempt for each time that the device appears: a damaged file system is left to an operator.
is_tried=no
until systemctl is-active --quiet -- "$mount"; do
  if ! systemctl is-active --quiet -- "$device"; then
    is_tried=no
  elif [ $is_tried = no ]; then
    is_tried=yes
    ! systemctl start -- "$mount" || break
  fi
  sleep 5
done

# The boot's own run skips what is behind an automount point. A bad line must not keep the services down.
systemd-tmpfiles --create --prefix="$1" || echo "systemd-tmpfiles exited with status $?" >&2

# systemd has cancelled the start of what requires the mount, and any other service may have failed for lack of it. What an
# operator has stopped has run before, and no unit wants the job of a timer.
dependants=$(systemctl list-dependencies --reverse --all --plain --full -- "$mount")
failed=$(systemctl list-units --state=failed --plain --full --no-legend)
set --
for unit in $(printf '%s\n' "$dependants" "$failed" | sed -n 's/^ *\([^ ]*\.service\)\( .*\)\?$/\1/p' | sort -u); do
  [ -n "$(property "$unit" WantedBy)" ] || continue
  if systemctl is-failed --quiet -- "$unit"; then
    systemctl reset-failed -- "$unit"
  elif [ "$(property "$unit" InactiveExitTimestampMonotonic)" != 0 ]; then
    continue
  fi
  set -- "$@" "$unit"
done
# In one transaction, so that systemd keeps their order.
[ $# = 0 ] || systemd-run --quiet --no-block --collect --description="Services that waited for $mount" \
  --property="Wants=$(printf %s "$*" | sed 's/\\/&&/g')" true
