#!/bin/sh
# imagegen-boot-next: lets UEFI firmware start next what it has started now. A BMC's "boot from the network once" is spent by
# then, and the system on the disk would start. Written by imagegen.
variables=${IMAGEGEN_SYS:-/sys}/firmware/efi/efivars global=8be4df61-93ca-11d2-aa0d-00e098032b8c
next=${IMAGEGEN_RUN:-/run/imagegen}/next
[ -d "$variables" ] || exit 0
[ -e "$variables/BootCurrent-$global" ] || mount -t efivarfs efivarfs "$variables" || exit
# Four bytes of attributes come first, and the kernel takes a variable only in one write.
{ printf '\007\000\000\000' && dd if="$variables/BootCurrent-$global" bs=6 count=1 | tail -c 2; } > "$next"
[ "$(wc -c < "$next")" = 6 ] && dd if="$next" of="$variables/BootNext-$global" bs=6 conv=notrunc
