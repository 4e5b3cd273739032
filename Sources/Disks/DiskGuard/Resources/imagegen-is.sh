#!/bin/sh
# imagegen-is DISK SERIAL PATH: whether udev would give the disk this path; the image has no udev. Written by imagegen.
disk=${IMAGEGEN_BLOCK:-/sys/block}/$1
place=$(readlink -f "$disk")
id=$(cat "$disk/wwid" "$disk/device/wwid" 2> /dev/null | head -n 1)
link=${3##*/}
case $3 in
  /dev/disk/by-id/wwn-0x*) [ "wwn-0x${id#naa.}" = "$link" ] || [ "wwn-0x${id#eui.}" = "$link" ] ;;
  /dev/disk/by-id/nvme-eui.* | /dev/disk/by-id/nvme-nvme.* | /dev/disk/by-id/nvme-uuid.*) [ "nvme-$id" = "$link" ] ;;
  /dev/disk/by-id/scsi-3*) [ "scsi-3${id#naa.}" = "$link" ] ;;
  /dev/disk/by-id/scsi-2*) [ "scsi-2${id#eui.}" = "$link" ] ;;
  /dev/disk/by-id/*)
    serial=$2
    # Without a serial number, udev takes the first identifier of the device, such as QEMU's drive-scsi0.
    if [ "$serial" = none ] && [ -r "$disk/device/vpd_pg83" ]; then
      serial=$(tail -c +9 "$disk/device/vpd_pg83" | head -c $(($(od -A n -t u1 -j 7 -N 1 "$disk/device/vpd_pg83"))) | tr -d '\000')
    fi
    [ "${serial:-none}" != none ] || exit 1
    case $1:$link in nvme*:nvme-* | vd*:virtio-*) ;; nvme* | vd* | *:nvme-* | *:virtio-*) exit 1 ;; esac
    unit=${place%/block/*}
    case $link in
      *[_-]"$serial" | usb-*_"$serial-0:${unit##*:}" | nvme-*_"${serial}_$(cat "$disk/nsid" 2> /dev/null)") ;;
      *) exit 1 ;;
    esac
    ;;
  /dev/disk/by-path/*)
    # A namespace with several paths is below its subsystem, and its controller is on the bus.
    case $place in */nvme-subsystem/*) place=$(readlink -f "${place%/*}/${1%n*}") ;; esac
    pci=pci-$(echo "$place" | tr / '\n' | grep -E '^[0-9a-f]{4,}:..:..\..$' | tail -n 1)
    unit=${place%/block/*}
    unit=${unit##*/}
    case $1:$place in
      nvme*) [ "$pci-nvme-$(cat "$disk/nsid")" = "$link" ] ;;
      vd*) [ "$pci" = "${link#virtio-}" ] ;;
      */end_device-*)
        # By the phy of the controller or of its expander; by the disk's address if its port has several phys.
        end=${place%/target*}
        expander=$(cat "${end%/port-*}"/sas_device/*/sas_address 2> /dev/null)
        at=${expander:+exp$expander-}phy$(cat "$end"/sas_device/*/phy_identifier)
        [ "$(cat "${end%/*}"/sas_port/*/num_phys)" = 1 ] || at=$(cat "$end"/sas_device/*/sas_address)
        [ "$pci-sas-$at-lun-${unit##*:}" = "$link" ]
        ;;
      */ata[0-9]*)
        port=$pci-ata-$(cat "${place%%/host[0-9]*}"/ata_port/*/port_no)
        [ "$port" = "$link" ] || [ "$port.$(echo "$unit" | cut -d : -f 3)" = "$link" ]
        ;;
      *) [ "$pci-scsi-0:${unit#*:}" = "$link" ] ;;
    esac
    ;;
  *) [ "/dev/$1" = "$3" ] ;;
esac
