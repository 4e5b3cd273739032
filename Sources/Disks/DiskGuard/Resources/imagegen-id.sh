#!/bin/sh
# imagegen-id DISK SERIAL: prints the name of a link that udev gives the disk in /dev/disk/by-id, or nothing if none is known.
# The boot image has no udev. Written by imagegen.
disk=${IMAGEGEN_BLOCK:-/sys/block}/$1
id=$(cat "$disk/wwid" "$disk/device/wwid" 2> /dev/null | head -n 1)
case $1:$2:$id in
  nvme*:eui.* | nvme*:nvme.* | nvme*:uuid.*) echo "nvme-$id" ;;
  *:naa.*) echo "wwn-0x${id#naa.}" ;;
  vd*:none:*) ;;
  vd*) echo "virtio-$2" ;;
  *)
    for link in "${IMAGEGEN_DEVICES:-/dev}"/disk/by-id/*; do
      if [ "$(basename "$(readlink -f "$link")")" = "$1" ]; then echo "${link##*/}" && break; fi
    done
    ;;
esac
