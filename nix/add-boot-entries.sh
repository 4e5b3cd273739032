#!/bin/bash
# add-boot-entries after-network|first LOADER ESP…: lists each mounted ESP in the firmware's boot order.
# `after-network` puts the entries behind the network's, so that the machine still asks its boot server first.
set -euo pipefail
export LC_ALL=C
position=$1 loader=$2
shift 2
label=imagegen
# Vendors describe their network entries by a device path or only by a name.
network='MAC\(|IPv[46]|Uri\(|PXE|HTTP|Network|Ethernet|\<(NIC|LAN)[0-9]*\>'

# list_entries PATTERN: prints the numbers of the entries whose line matches from its name on.
list_entries() {
  efibootmgr --verbose | sed -n -E "s/^Boot([0-9A-F]{4})[* ] /\1 /p" | sed -n -E "\%^.{4} ($1)%I s/ .*//p"
}

# list_partitions DIRECTORY: prints the directories in /sys of the partitions of a block device, which may be an array.
list_partitions() {
  local member
  if [[ -e $1/partition ]]; then
    realpath "$1"
  else
    for member in "$1"/slaves/*; do [[ ! -e $member ]] || list_partitions "$member"; done
  fi
}

contains() { [[ " ${2//$'\n'/ } " == *" $1 "* ]]; }

current=$(efibootmgr | sed -n 's/^BootCurrent: //p')
own=
for esp; do
  [[ -e $esp/$loader ]] || continue
  for partition in $(list_partitions "/sys/dev/block/$(stat --format %Hd:%Ld "$esp")"); do
    uuid=$(blkid --probe --output value --match-tag PART_ENTRY_UUID "/dev/${partition##*/}")
    [[ -n $uuid ]]
    disk=${partition%/*}
    if [[ -z $(list_entries "$label\t.*$uuid") ]]; then
      efibootmgr --quiet --create-only --disk "/dev/${disk##*/}" --part "$(<"$partition/partition")" \
        --label "$label" --loader "\\${loader//\//\\}"
    fi
    # This includes the boot loader's own entry, if a module lets it write one.
    own+=$(list_entries ".*$uuid")$'\n'
  done
done
[[ -n $own ]] || exit 0

# The entries of an earlier installation name partitions that no longer exist.
for entry in $(list_entries "$label\t"); do
  contains "$entry" "$own" || efibootmgr --quiet --delete-bootnum --bootnum "$entry"
done

# The new entries follow the network entry of this boot, as on Debian, or else the last network entry. A running node that
# installs its boot loader again keeps its place.
network_entries=$(list_entries ".*($network)")
order=$(efibootmgr | sed -n 's/^BootOrder: //p')
others=() index=
for entry in ${order//,/ }; do
  contains "$entry" "$own" || others+=("$entry")
  if [[ $entry == "$current" ]] && contains "$entry" "$own $network_entries"; then
    index=${#others[@]} is_settled=yes
  elif [[ -z ${is_settled:-} ]] && { [[ $entry == "$current" ]] || contains "$entry" "$network_entries"; }; then
    index=${#others[@]}
  fi
done
[[ $position != first ]] || index=0
index=${index:-${#others[@]}}
read -r -a own_entries <<<"${own//$'\n'/ }"
entries=("${others[@]:0:index}" "${own_entries[@]}" "${others[@]:index}")
IFS=,
efibootmgr --quiet --bootorder "${entries[*]}"
