#!/bin/sh
# Functions that print lines of `KEY VALUE` about the disks of a Debian that imagegen has installed, and change nothing.
# describe-arrays.sh comes before this script.
state=/var/lib/imagegen-os
mark=/usr/local/lib/imagegen/imagegen-mark
value() { blkid --probe --output value --match-tag "$1" "$2" 2>/dev/null || true; }

# As the boot image reads it, which compares it with the profile.
serial_of() {
  for file in serial device/serial device/vpd_pg80 device/../../../../serial; do
    start=1
    [ $file != device/vpd_pg80 ] || start=5
    found=$(tail -c +$start "/sys/block/$1/$file" 2>/dev/null | tr -d ' \n\000')
    [ -z "$found" ] || break
  done
  printf %s "$found"
}

# describe_disk NAME: all that decides whether it may be written to.
describe_disk() (
  block=/sys/block/$1
  echo "new.boot $(cat /proc/sys/kernel/random/boot_id)"
  echo "new.serial $(serial_of "$1")"
  for key in size ro queue/logical_block_size; do echo "new.${key##*/} $(cat "$block/$key")"; done
  for link in /dev/disk/by-id/* /dev/disk/by-path/*; do
    [ "$(readlink -f "$link")" != "/dev/$1" ] || echo "new.link $link"
  done
  # blkid says nothing of a disk that it cannot read, as of an empty one.
  dd if="/dev/$1" of=/dev/null bs=4096 count=256 status=none 2>/dev/null || echo 'new.unreadable yes'
  echo "new.table $(value PTUUID "/dev/$1")"
  "$mark" "$1" 2>/dev/null | sed -n 's/^IMAGEGEN-OWNER /new.owner /p'
  for part in "$block" "$block/$1"*; do
    [ -d "$part" ] || continue
    name=${part##*/}
    sed -n 's/^PARTNAME=/new.label /p' "$part/uevent"
    # Status 8: the signatures of several things.
    blkid --probe --output export "/dev/$name" >/dev/null 2>&1 || [ $? != 8 ] || echo "new.content $name several"
    for type in $(value TYPE "/dev/$name") $(value PTTYPE "/dev/$name"); do echo "new.content $name $type"; done
    for holder in "$part"/holders/*; do [ ! -e "$holder" ] || echo "new.holder $name ${holder##*/}"; done
    for system in /sys/fs/btrfs/*/devices/"$name"; do [ ! -e "$system" ] || echo "new.holder $name btrfs"; done
    while read -r _ _ number _ place _; do
      [ "$number" != "$(cat "$part/dev")" ] || printf 'new.mount %s\n' "$place"
    done </proc/self/mountinfo
    ! grep -q -s "^/dev/${name}[[:space:]]" /proc/swaps || echo "new.holder $name swap"
  done
)

# describe_disks WORD [DISK=PATH|DISK=SERIAL]…: WORD is a path, a name or a serial number. The others are the disks of the profile.
describe_disks() {
  word=$1
  shift
  describe_arrays
  [ -x "$mark" ] && read -r _ _ identity 2>/dev/null <"$state/order" && echo "installation $identity"
  sed 's/^/esp /' "$state/esps" 2>/dev/null
  for record in "$state"/replacing/*; do [ ! -f "$record" ] || echo "begun ${record##*/} $(cat "$record")"; done
  for block in /sys/block/*; do
    disk=${block##*/}
    # Only hardware has a device. The paths of a multipath disk are hidden.
    if [ ! -e "$block/device" ] || [ "$(cat "$block/hidden" 2>/dev/null)" = 1 ]; then continue; fi
    serial=$(serial_of "$disk")
    printf 'disk %s\n' "$disk $(cat "$block/size") $serial"
    case $word in
      /*) [ "$(readlink -f "$word")" = "/dev/$disk" ] ;;
      *) [ "$word" = "$disk" ] || [ "$word" = "$serial" ] ;;
    esac || continue
    echo "match $disk"
    for named; do
      if [ "${named#*=}" = "$serial" ] || [ "$(readlink -f "${named#*=}")" = "/dev/$disk" ]; then echo "named ${named%%=*}"; fi
    done
    facts=$(describe_disk "$disk")
    printf '%s\ndigest %s\n' "$facts" "$(printf '%s\n' "$facts" | sha256sum)"
  done
  echo 'described all'
}
