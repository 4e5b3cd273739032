#!/bin/sh
# finish-root DIRECTORY: mmdebstrap's last step. It removes all that names this host or belongs to a single machine.
# $BEGAN: when the build began.
set -e
cd "$1"
state=var/lib/imagegen-os
mkdir $state
rm -f etc/ssh/ssh_host_* etc/hostname etc/resolv.conf var/lib/dbus/machine-id var/lib/systemd/random-seed
rm -rf etc/lvm/archive etc/lvm/backup etc/dpkg/dpkg.cfg.d/99mmdebstrap
# The build's sources. Those that packages have added stay.
rm -f etc/apt/sources.list etc/apt/sources.list.d/[0-9][0-9][0-9][0-9]*

# make-keys creates these on each machine.
for key in etc/ssl/private/ssl-cert-snakeoil.key etc/bind/rndc.key; do
  if [ -e $key ]; then echo "/$key" >> $state/missing-keys && rm $key; fi
done
find etc/ssl/certs \( -name ssl-cert-snakeoil.pem -o -lname ssl-cert-snakeoil.pem \) -delete
# A file that a package brings is public anyway, and older than the build.
made() { find . -xdev -path ./tmp -prune -o -type f -newermt "@$((BEGAN - 1))" -size +0 "$@"; }
{
  made -print0 | xargs -0 -r grep -l -I -E -e '^-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----' -e '^AGE-SECRET-KEY-' || :
  # Binary keys have no such line, but are hidden from other users.
  made ! -perm -o=r \( -name '*[._-]key' -o -name '*.p12' -o -name '*.pfx' -o -name '*.jks' -o -name '*.keytab' \
    -o -name '*.private' -o -name .erlang.cookie \) -print
} | sed 's/^\.//' | LC_ALL=C sort -u > $state/shared-keys

printf 'HOMEHOST <system>\nMAILADDR root\n' > etc/mdadm/mdadm.conf
echo RESUME=none > etc/initramfs-tools/conf.d/resume
chroot . systemctl --quiet enable systemd-networkd.service
echo FSTYPE=ext4 > etc/initramfs-tools/conf.d/fsck
# By default, the initrd gets AMD's microcode only if this host has an AMD processor. The setting is restored afterwards,
# so that dpkg does not ask about a changed file.
amd_settings=etc/default/amd64-microcode
if [ -e $amd_settings ]; then sed -i.original '$a AMD64UCODE_INITRAMFS=early' $amd_settings; fi
chroot . update-initramfs -c -k "$(ls lib/modules)"
if [ -e $amd_settings ]; then mv $amd_settings.original $amd_settings; fi
rm etc/initramfs-tools/conf.d/fsck
# For disk images: only root can unpack capabilities.
if [ -x usr/sbin/getcap ]; then chroot . getcap -r /opt /usr | sort > $state/capabilities; fi
