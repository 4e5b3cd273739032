#!/bin/sh
# The first process of imagegen's boot image. Written by imagegen.
# Debian's kernels give it /dev/console from the archive that is part of the kernel.
export PATH=/sbin:/bin:/usr/sbin:/usr/bin HOME=/root
mount -t proc -o nosuid,nodev,noexec proc /proc
mount -t sysfs -o nosuid,nodev,noexec sysfs /sys
mount -t devtmpfs -o nosuid dev /dev
mkdir -p /dev/pts /run
mount -t devpts -o gid=5,mode=620 devpts /dev/pts
mount -t tmpfs -o nosuid,nodev,mode=755 run /run
mkdir -p /run/imagegen
# The kernel's own messages would run into ours.
echo 3 > /proc/sys/kernel/printk
ln -s /proc/self/fd /dev/fd
ln -s fd/0 /dev/stdin
# --modules may name a directory that is not called like the kernel.
[ -e "/lib/modules/$(uname -r)" ] || ln -s /lib/modules/* "/lib/modules/$(uname -r)"
imagegen-fact module | xargs modprobe -q -a sd_mod 2> /dev/null
imagegen-drivers
hostname "$(imagegen-fact host || echo unknown)"
# In OpenSSH's format too: NixOS's installer and the installed Debian keep this key, so one fingerprint is enough.
mkdir -p /etc/ssh
key=/etc/dropbear/dropbear_ed25519_host_key
# A system that starts this image by kexec hands over its own.
[ ! -e /etc/ssh/ssh_host_ed25519_key ] || dropbearconvert openssh dropbear /etc/ssh/ssh_host_ed25519_key $key 2> /dev/null
[ -e $key ] || dropbearkey -t ed25519 -f $key > /dev/null 2>&1
dropbearkey -y -f $key > /run/imagegen/key
grep '^ssh-' /run/imagegen/key > /etc/ssh/ssh_host_ed25519_key.pub
(umask 077; dropbearconvert dropbear openssh $key /etc/ssh/ssh_host_ed25519_key 2> /dev/null)
if grep -q -w 'imagegen.server=none' /proc/cmdline; then
  # NixOS's kexec installer keeps the host keys, so this comment tells the disk guard there that nobody has ordered a wipe.
  sed -i 's/$/ imagegen.server=none/' /etc/ssh/ssh_host_ed25519_key.pub
  # This wget checks no certificates. Without it, nixos-anywhere downloads its installer on the operator's machine.
  rm -f /bin/wget
fi
ip link set lo up
imagegen-network || reboot -f
# Controllers find their disks in the background.
for _ in 1 2 3 4 5 6 7 8 9 10; do
  imagegen-drivers
  imagegen-disks | imagegen-fit 0 | grep -q 'is not there' || break
  sleep 1
done
imagegen-report
# The profile's paths, which udev would make.
while read -r _ name path; do
  [ -e "$path" ] || { mkdir -p "${path%/*}" && ln -s "/dev/$name" "$path"; }
done < /run/imagegen/matched
imagegen-ready &
exec /bin/busybox init
