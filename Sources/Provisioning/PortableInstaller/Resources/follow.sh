#!/bin/sh
# imagegen-follow without a boot server: installs the system from what ssh or the medium brings, and restarts when
# imagegen-watch says so. Written by imagegen.
run=/run/imagegen
digest=$(sed -n 's/.* imagegen\.install=\([0-9a-f]*\).*/\1/p' /proc/cmdline)
mount_medium() {
  rounds=0
  # Only now, so that the machine's own disks have the names that they have without the stick.
  modprobe -q -a usb-storage uas sr_mod isofs
  until name=$(imagegen-medium | head -n 1) && [ -n "$name" ]; do
    rounds=$((rounds + 1))
    [ "$rounds" != 30 ] || imagegen-say "IMAGEGEN-MEDIUM none: write the image to a whole stick, or attach it as a CD; still looking"
    sleep 2
    imagegen-drivers
  done
  # Firmware that boots the medium first need not show the disks to its GRUB.
  export IMAGEGEN_DISK_FIRST=yes
  mount -t iso9660 -o ro "/dev/$name" /install/incoming
}
install() {
  mkdir -p /install && mount -t tmpfs -o mode=755,size=90% install /install && mkdir /install/incoming || return
  [ "$(imagegen-fact source)" != medium ] || mount_medium || return
  # A slow controller brings its disks after the first report.
  for _ in $(seq 15); do
    [ "$(imagegen-disks)" = "$(cat "$run/disks")" ] || imagegen-report
    [ -s "$run/fit" ] || break
    sleep 2
  done
  cp "$run/disks" "$run/tried"
  : > "$run/ready"
  cd /install && imagegen-fetch "$digest" install.cpio && cpio -i -d < install.cpio && sh ./prepare
}
attempts() {
  until (install) > "$run/install.log" 2>&1; do
    tail -n 15 "$run/install.log" | while read -r line; do imagegen-say "  $line"; done
    imagegen-stage failed "$(tail -n 1 "$run/install.log")"
    [ ! -e "$run/claimed" ] || return
    imagegen-say "IMAGEGEN-UNCHANGED no disk was written; to start what is on them, restart without the installer"
    # Over ssh, the operator has been told of the failure, and decides what follows.
    [ "$(imagegen-fact source)" = medium ] && [ -e "$run/tried" ] || return
    while [ "$(imagegen-disks)" = "$(cat "$run/tried")" ]; do sleep 5 && imagegen-drivers; done
    rm "$run/tried"
    umount -l /debian /install 2> /dev/null
  done
  : > "$run/finished"
}
# init starts this again when it is killed.
[ -e "$run/install.log" ] || attempts &
until reason=$(imagegen-watch); do sleep 2; done
imagegen-say "IMAGEGEN-RESTART $reason"
sync
reboot -f
