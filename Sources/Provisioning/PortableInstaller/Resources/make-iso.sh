#!/bin/bash
# make-iso LABEL FILE…: writes medium.iso with these files of the working directory and its grub.cfg. It boots with BIOS and
# UEFI, as a CD and as a disk, by the boot loaders in root.squashfs.
set -euo pipefail
label=$1
libraries=tools/usr/lib/x86_64-linux-gnu grub=tools/usr/lib/grub
unsquashfs -quiet -no-progress -no-xattrs -dest tools root.squashfs usr/bin/grub-mkimage usr/lib/grub usr/lib/shim \
  'usr/lib/x86_64-linux-gnu/*.so*' > /dev/null
mkdir -p tree/{.disk,boot/grub} esp/{EFI/BOOT,boot/grub}
# Debian's signed GRUB looks for the first; grub.cfg tells this medium from others by the second.
echo "imagegen $label" | tee tree/.disk/info > "tree/$label"
cp grub.cfg tree/boot/grub/
cp grub.cfg esp/boot/grub/
# The root's own program: that of this host may not fit the modules.
"$libraries/ld-linux-x86-64.so.2" --library-path "$libraries" tools/usr/bin/grub-mkimage --format i386-pc-eltorito \
  --directory "$grub/i386-pc" --prefix /boot/grub --output tree/boot/grub/eltorito.img \
  biosdisk boot chain configfile echo iso9660 linux loadenv minicmd normal part_gpt regexp search serial terminal test
cp tools/usr/lib/shim/shimx64.efi.signed esp/EFI/BOOT/BOOTX64.EFI
# After `mokutil --import`, shim does not boot without MokManager.
cp tools/usr/lib/shim/mmx64.efi.signed esp/EFI/BOOT/mmx64.efi
cp "$grub/x86_64-efi-signed/gcdx64.efi.signed" esp/EFI/BOOT/grubx64.efi
mformat -i esp.img -C -T 16384 -h 64 -s 32 ::
mcopy -i esp.img -s esp/EFI esp/boot ::
xorriso -report_about SORRY -as mkisofs -follow-links -rational-rock -iso-level 3 -volid "$label" \
  --grub2-mbr "$grub/i386-pc/boot_hybrid.img" --mbr-force-bootable -partition_offset 16 \
  -append_partition 2 0xef esp.img -appended_part_as_gpt -eltorito-catalog boot/boot.catalog \
  -eltorito-boot boot/grub/eltorito.img -no-emul-boot -boot-load-size 4 -boot-info-table --grub2-boot-info \
  -eltorito-alt-boot -e --interval:appended_partition_2:all:: -no-emul-boot \
  tree "${@:2}" > medium.iso 2> xorriso.log || { grep -m 1 -E 'FAILURE|SORRY|FATAL' xorriso.log >&2; exit 1; }
