#!/bin/sh
# imagegen-inventory: a line for each network card, each disk's path, each memory card or USB disk, and each storage or
# network device without a driver. Written by imagegen.
sys=${IMAGEGEN_SYS:-/sys}
for card in "$sys"/class/net/*; do
  [ -e "$card/device" ] || continue
  driver=$(readlink "$card/device/driver")
  echo "CARD $(cat "$card/bonding_slave/perm_hwaddr" 2> /dev/null || cat "$card/address") driver=${driver##*/}"
done
for device in "$sys"/bus/pci/devices/*; do
  [ -e "$device/class" ] && [ ! -e "$device/driver" ] || continue
  read -r class < "$device/class"
  case $class in 0x01*) kind=storage ;; 0x02*) kind=network ;; *) continue ;; esac
  echo "UNDRIVEN $kind:$(cut -c 3- "$device/vendor"):$(cut -c 3- "$device/device") pci=${device##*/}"
done
dmesg 2> /dev/null | sed -n 's/.*Direct firmware load for \([^ ]*\) failed.*/UNDRIVEN firmware:\1/p' | sort -u
while read -r name serial _; do
  IMAGEGEN_BLOCK=$sys/block imagegen-id "$name" "$serial" | sed "s/^/LINK $name:/"
  # Not by the kernel's `removable`, which a disk in a hot-swap bay may have too.
  case $(cat "$sys/block/$name/device/type" 2> /dev/null):$(readlink "$sys/block/$name") in
    SD:* | */usb[0-9]*) echo "REMOVABLE $name" ;;
  esac
done < "${IMAGEGEN_RUN:-/run/imagegen}/disks"
