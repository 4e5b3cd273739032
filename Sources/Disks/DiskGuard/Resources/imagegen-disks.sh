#!/bin/sh
# imagegen-disks: name, serial number and bytes of every disk. Written by imagegen.
for disk in "${IMAGEGEN_BLOCK:=/sys/block}"/*; do
  name=${disk##*/}
  case $name in '*' | loop* | ram* | zram* | sr* | fd* | dm-* | md*) continue ;; esac
  # The paths of a multipath disk are hidden: they have no device of their own.
  if [ "$(cat "$disk/hidden" 2> /dev/null)" = 1 ]; then continue; fi
  serial=
  for file in serial device/serial; do
    if [ -z "$serial" ] && [ -r "$disk/$file" ]; then serial=$(tr -d ' \n\000' < "$disk/$file"); fi
  done
  # Unit serial number page of SCSI: four bytes of header before the text.
  if [ -z "$serial" ] && [ -r "$disk/device/vpd_pg80" ]; then
    serial=$(tail -c +5 "$disk/device/vpd_pg80" | tr -d ' \n\000')
  fi
  # A USB disk has that of its USB device.
  if [ -z "$serial" ] && [ -e "$disk/device/../../../../idVendor" ]; then
    serial=$(cat "$disk/device/../../../../serial" 2> /dev/null | tr -d ' \n\000')
  fi
  # The kernel counts sectors of 512 bytes whatever the disk has.
  echo "$name ${serial:-none} $(($(cat "$disk/size") * 512))"
done
