#!/bin/sh
# Downloads and checks everything, and only then claims the disks. Written by imagegen.
# shellcheck disable=SC2154,SC1091  # settings
set -eu
. ./settings
fail() { echo "$*" >&2; exit 1; }
# claim [--check]: an order that has expired needs somebody at the console.
claim() {
  reason=$(imagegen-claim --repeatable "$@" 2>&1) && return
  [ $? = 8 ] || fail "$reason"
  imagegen-stage expired "${reason#*: }; confirm it at the console, or arm the machine again or make a new ISO image"
  imagegen-ask consent /run/imagegen/confirmed || exit 0
  imagegen-claim --repeatable "$@"
}
claim --check
[ -e /run/imagegen/decided ] || fail "this boot image is too old for the installation; publish the node again"
if [ -d /sys/firmware/efi ]; then booted=uefi; else booted=bios; fi
[ "$firmware" = both ] || [ "$firmware" = $booted ] || fail "this machine booted with $booted, and the layout is for $firmware"
imagegen-fact mac | grep -q -x -F -f /run/imagegen/mac || fail "the profile lacks the MAC address $(cat /run/imagegen/mac)"
# The boot image may be older than this check.
reason=$(sh ./sectors --check) || fail "$reason"

imagegen-stage downloading
imagegen-fetch "$root_digest" root.squashfs
mkdir -p files/usr/local/bin files/usr/local/lib/imagegen files/var/lib/imagegen-os files/etc/ssh
if [ -n "$bundle_digest" ] && [ -e /bin/imagegen-install ]; then
  imagegen-fetch "$bundle_digest" bundle.tar
  imagegen-install verify bundle.tar --root /install/files
  mv bundle.tar files/var/lib/imagegen-os/
  cp /bin/imagegen-install files/usr/local/bin/
fi
cp /sbin/imagegen-mark files/usr/local/lib/imagegen/
cp -p /etc/ssh/ssh_host_* files/etc/ssh/
if [ -d /lib/firmware ]; then mkdir -p files/usr/lib && cp -R /lib/firmware files/usr/lib/; fi

# A kernel may have them built in.
load() { modprobe -q -a "$@" || true; }
load loop squashfs overlay dm_mod crc32c_generic efivarfs
# What the kernel does not load by itself when it is asked for it.
if grep -q '^array ' layout; then load md_mod; fi
if grep -q -w 'encrypt' layout; then load dm_crypt; fi
if grep -q -w 'mkfs.btrfs' layout; then load btrfs; fi
if grep -q '^volume .* --type=' layout; then load dm_raid dm_mirror dm_thin_pool; fi
mkdir -p lower upper work /debian
mount -t squashfs -o loop,ro root.squashfs lower
mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay /debian
[ $booted = bios ] || mount -t efivarfs efivarfs /sys/firmware/efi/efivars || true
mkdir /debian/install
for path in dev proc sys run install; do mount -o rbind /$path /debian/$path; done
inside() { PATH=/usr/sbin:/usr/bin /bin/chroot /debian /bin/bash /install/install "$1"; }
inside check

for path in $passphrases; do
  [ -e "$path" ] || imagegen-stage waiting "for disk passphrases from imagegen install $identity"
  if [ ! -e "$path" ] && [ "$(imagegen-fact source)" = medium ]; then imagegen-ask passphrase "$path"; fi
  until [ -e "$path" ]; do
    [ "$(imagegen-order || echo same)" = same ] || exit 0
    sleep 3
  done
done
inside inspect
# An operator may have disarmed the node since it booted.
until order=$(imagegen-order); do sleep 5; done
[ "$order" = same ] || exit 0
# The download and the questions take time, in which a disk may come or go.
matched=$(cat /run/imagegen/matched)
[ "$(imagegen-disks)" = "$(cat /run/imagegen/disks)" ] || imagegen-report
[ "$matched" = "$(cat /run/imagegen/matched)" ] || fail "the machine's disks have changed since they were examined"
claim
imagegen-stage claimed
inside partition
imagegen-stage partitioned
inside copy
imagegen-stage copied
inside configure
imagegen-installed || [ -e /run/imagegen/installed ]
imagegen-stage installed
