#!/bin/bash
# make-root SUITE EPOCH COMPONENTS PACKAGES [MIRROR]: writes root.squashfs to the working directory.
set -euo pipefail
# The initrd is made once, after everything that names this host or this moment is gone.
export SOURCE_DATE_EPOCH=$2 INITRD=No
# The list of capabilities is for disk images: only root can unpack them.
finish='set -e
  cd "$1"
  rm -f etc/ssh/ssh_host_* etc/hostname etc/resolv.conf var/lib/dbus/machine-id var/lib/systemd/random-seed
  rm -rf etc/lvm/archive etc/lvm/backup etc/dpkg/dpkg.cfg.d/99mmdebstrap
  printf "HOMEHOST <system>\nMAILADDR root\n" > etc/mdadm/mdadm.conf
  echo RESUME=none > etc/initramfs-tools/conf.d/resume
  chroot . systemctl --quiet enable systemd-networkd.service
  echo FSTYPE=ext4 > etc/initramfs-tools/conf.d/fsck
  chroot . update-initramfs -c -k "$(ls lib/modules)"
  rm etc/initramfs-tools/conf.d/fsck
  mkdir var/lib/imagegen-os
  if [ -x usr/sbin/getcap ]; then chroot . getcap -r /opt /usr | sort > var/lib/imagegen-os/capabilities; fi'
mmdebstrap --variant=minbase --architectures=amd64 --components="$3" --include="$4" \
  --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/man/*/*.gz' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  --customize-hook="$finish" -- "$1" - "${@:5}" < /dev/null |
  mksquashfs - root.squashfs -tar -quiet -no-progress -comp zstd -Xcompression-level 3 -b 256K \
    -root-mode 755 -root-uid 0 -root-gid 0
