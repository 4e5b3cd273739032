#!/bin/sh
# Debian starts an array that has lost a disk after 20 s, and gives up on the root after 30 s, even if LUKS and LVM
# have not had their turn. This starts all three in one round. Written by imagegen.
[ "$1" != prereqs ] || exit 0
# shellcheck disable=SC1091
. /scripts/functions
[ -e /proc/mdstat ] && [ "$(time_elapsed)" -ge $((${ROOTDELAY:-0} > 30 ? ROOTDELAY * 2 / 3 : 20)) ] || exit 0
wait_for_udev 60
mdadm --quiet --run /dev/md[0-9]*
wait_for_udev 60
[ ! -x /scripts/local-block/cryptroot ] || /scripts/local-block/cryptroot
wait_for_udev 60
exit 0
