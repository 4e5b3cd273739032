#!/bin/sh
# imagegen-sectors SOURCE…: prints the sector size of a device on the disks that imagegen-fit has matched. It is the largest
# of its sources, which are logical:DISK, physical:DISK (for LUKS) and fixed:BYTES. Written by imagegen.
# imagegen-sectors --check: says which volume groups would mix sector sizes, and then exits with 1. LVM refuses that, while
# mdraid and btrfs use the largest size.
run=${IMAGEGEN_RUN:-/run/imagegen} block=${IMAGEGEN_BLOCK:-/sys/block}

# queue_size DISK logical|physical. A disko file may name a partition as its disk.
queue_size() {
  while read -r disk name _; do
    [ "$disk" = "$1" ] || continue
    for queue in "$block/$name/queue" "$block"/*/"$name"/../queue; do
      [ ! -d "$queue" ] || { cat "$queue/$2_block_size"; return; }
    done
  done < "$run/matched"
  return 1
}
sector_size() {
  largest=512
  for source; do
    case $source in
      fixed:*) bytes=${source#*:} ;;
      *) bytes=$(queue_size "${source#*:}" "${source%%:*}") || return ;;
    esac
    # cryptsetup ignores physical sectors that are larger than it supports.
    if [ "${source%%:*}" = physical ] && [ "$bytes" -gt 4096 ]; then bytes=$(queue_size "${source#*:}" logical) || return; fi
    [ "$bytes" -le "$largest" ] || largest=$bytes
  done
  echo "$largest"
}
# describe BYTES SOURCE…
describe() {
  bytes=$1
  shift
  disks=$(printf '%s\n' "$@" | sed -n 's/^logical://p; s/^physical://p' | sort -u | tr '\n' ' ' | sed 's/ $//; s/ / and /g')
  case $* in *physical:* | *fixed:*) echo "$bytes bytes in LUKS on $disks" ;; *) echo "$bytes bytes on $disks" ;; esac
}
# shellcheck disable=SC2086  # The sources are several words.
check_groups() {
  first_group='' status=0
  while read -r group sources; do
    if ! size=$(sector_size $sources); then
      echo "the sector size of a disk in volume group $group cannot be read; check that /sys is mounted"
      return 1
    elif [ "$group" != "$first_group" ]; then
      first_group=$group first_size=$size first_sources=$sources
    elif [ "$size" != "$first_size" ]; then
      echo "volume group $group cannot mix sectors of $(describe "$first_size" $first_sources) with $(describe "$size" $sources);" \
        "use disks with the same sector size, or give one of them volumes of its own"
      status=1
    fi
  done
  return $status
}

if [ "${1:-}" = --check ]; then imagegen-fact physical-volume | check_groups; else sector_size "$@"; fi
