#!/bin/sh
# Prints lines of `KEY VALUE` about the machine's mdraid arrays, from sysfs alone (md(4)), and changes nothing.
describe_arrays() (
  text() { cat "$1" 2>/dev/null; }
  for md in /sys/block/md*/md; do
    array=${md%/md} && array=${array##*/}
    # A container sees the arrays of its host, but not their devices.
    [ -e "/dev/$array" ] || continue
    echo "array $array"
    for link in /dev/md/*; do
      [ "$(readlink -f "$link")" != "/dev/$array" ] || echo "$array:name ${link##*/}"
    done
    for key in level array_state raid_disks degraded sync_action sync_completed component_size ../queue/logical_block_size; do
      echo "$array:${key##*/} $(text "$md/$key")"
    done
    for member in "$md"/dev-*; do
      [ -d "$member" ] || continue
      name=${member##*/dev-}
      echo "$array:member $name"
      for key in state offset block/size; do echo "$array:$name:${key##*/} $(text "$member/$key")"; done
      [ -e "$member/block/partition" ] || continue
      echo "$array:$name:label $(text "$member/block/uevent" | sed -n 's/^PARTNAME=//p')"
      echo "$array:$name:disk $(basename "$(readlink -f "$member/block/..")")"
    done
  done
)
