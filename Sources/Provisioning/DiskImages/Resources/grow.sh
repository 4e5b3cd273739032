#!/bin/bash
# Runs at every boot: the last partition of each disk, and its file system, get what the disk has gained since the image
# was made. Written by imagegen.
set -euo pipefail
export LC_ALL=C

# grow PARTITION SECTORS-BEHIND-IT
grow() {
  local sys=/sys/class/block/${1##*/} disk number start end other type name uuid flags
  disk=$(realpath "$sys/..") number=$(< "$sys/partition") start=$(< "$sys/start")
  # Whole mebibytes, before the second table.
  end=$(((($(< "$disk/size") - 33) / 2048 - $2 / 2048) * 2048))
  ((end >= start + $(< "$sys/size") + 2048)) || return 0
  # An operator has used the space.
  for other in "$disk"/*/start; do (($(< "$other") <= start)) || return 0; done
  value() { blkid --probe --output value --match-tag "PART_ENTRY_$2" "$1"; }
  type=$(value "$1" TYPE) uuid=$(value "$1" UUID) flags=$(value "$1" FLAGS)
  name=$(sgdisk --info="$number" "/dev/${disk##*/}" | sed -n "s/^Partition name: '\(.*\)'$/\1/p")
  # One call writes the table once.
  sgdisk --move-second-header --delete="$number" --new="$number:$start:$((end - 1))" --typecode="$number:$type" \
    --partition-guid="$number:$uuid" --change-name="$number:$name" \
    --attributes="$number:=:$(printf %016x "${flags:-0}")" "/dev/${disk##*/}" > /dev/null
  partx --update --nr "$number" "/dev/${disk##*/}"
  echo "$1 has grown to $(((end - start) / 2048)) MiB"
}

# The unit of each data disk runs this too.
exec 3< "$0"
flock 3
while read -r behind place; do
  # A data disk may be missing, and to look at its mount point would wait for it.
  device=$(findmnt --first-only --nocanonicalize --noheadings --output SOURCE --types ext4 --options rw --mountpoint "$place") ||
    continue
  [[ ! -e /sys/class/block/${device##*/}/partition ]] || grow "$device" "$behind"
  # Always: the power may have failed after the partition grew.
  resize2fs "$device"
done < /var/lib/imagegen-os/growing
