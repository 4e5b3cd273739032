#!/bin/sh
# running-machine NAME TEXT…: prints what any Linux says of the machine that it runs on, and leaves nothing behind. The
# arguments are the node's facts and the boot image's checks of disks.
root=${IMAGEGEN_ROOT:-} PATH=$PATH:/usr/sbin:/sbin
place=$(mktemp -d /dev/shm/imagegen.XXXXXX 2> /dev/null || mktemp -d) || exit
trap 'rm -rf "$place"' EXIT
# Read by this shell: the directory may be mounted noexec.
# shellcheck disable=SC1090
call() ( script=$place/$1; shift; . "$script" )
while [ $# -gt 1 ]; do
  printf %s "$2" > "$place/$1"
  # shellcheck disable=SC2139
  case $1 in imagegen-*) alias "$1=call $1" ;; esac
  shift 2
done
export IMAGEGEN_RUN="$place" IMAGEGEN_NODE="$place/facts"

echo "boot $(cat "$root/proc/sys/kernel/random/boot_id")"
echo "processor $(uname -m)"
memory=$(($(sed -n 's/^MemTotal: *\([0-9]*\) kB$/\1/p' "$root/proc/meminfo") * 1024))
echo "memory $memory"
if [ -d "$root/sys/firmware/efi" ]; then echo firmware uefi; else echo firmware bios; fi
if [ -e "$root/run/systemd/container" ] || [ -e "$root/.dockerenv" ] || [ -e "$root/run/.containerenv" ] ||
  { [ -d "$root/proc/vz" ] && [ ! -d "$root/proc/bc" ]; }; then
  echo guest container
elif grep -q -s -x xen "$root/sys/hypervisor/type"; then
  echo guest xen
fi
if [ -L "$root/etc/imagegen/current" ]; then echo release yes; fi

# Only the public halves are printed.
{ sshd -T 2> /dev/null | sed -n 's/^hostkey //p'; echo "$root/etc/ssh/ssh_host_ed25519_key"; } | while read -r file; do
  ssh-keygen -y -P '' -f "$file" 2> /dev/null | while read -r kind key _; do echo "key $kind $key openssh $file"; done
done
file=$root/etc/dropbear/dropbear_ed25519_host_key
dropbearkey -y -f "$file" 2> /dev/null | grep '^ssh-' | while read -r kind key _; do echo "key $kind $key dropbear $file"; done

# drivers DEVICE: its own, and those of what it is plugged into.
drivers() {
  path=$(readlink -f "$1")
  while [ -n "$path" ]; do
    if driver=$(readlink "$path/driver"); then echo "driver ${driver##*/}"; fi
    path=${path%/*}
  done
}
call imagegen-disks | call imagegen-fit "$memory" | sed 's/^/unfit /'
sed 's/^/found /' "$place/found"
sed 's/^/matched /' "$place/matched"
while read -r _ name _; do
  drivers "${IMAGEGEN_BLOCK:-/sys/block}/$name"
done < "$place/matched"
# As if --wipe named every disk, which it must. Where a rescue system has only busybox's blkid, the installer decides alone.
if blkid --version 2> /dev/null | grep -q util-linux; then
  cut -d ' ' -f 1 "$place/matched" > "$place/wipe"
  call imagegen-decide | sed 's/^/refusal /'
fi
if [ -s "$place/target" ]; then call imagegen-mark "$(cat "$place/target")"; fi

# cards INTERFACE: the MAC addresses of the cards that carry its frames. A bond gives all of them the same one.
cards() (
  set -- "$1" "$1"/lower_*
  if [ -e "$2" ]; then
    shift
    for lower; do cards "$lower"; done
  else
    cat "$1/bonding_slave/perm_hwaddr" 2> /dev/null || cat "$1/address"
  fi
)
# tag INTERFACE: its VLAN, or that of what is below it.
tag() (
  sed -n 's/.*VID: *\([0-9]*\).*/\1/p' "$root/proc/net/vlan/$(basename "$(readlink -f "$1")")" 2> /dev/null
  for lower in "$1"/lower_*; do if [ -e "$lower" ]; then tag "$lower"; fi; done
)
for interface in "$root"/sys/class/net/*; do
  [ -e "$interface/address" ] || continue
  vlan=$(tag "$interface" | head -n 1)
  echo "interface ${interface##*/} ${vlan:-0} $(cards "$interface" | tr '\n' ' ')"
  if [ -e "$interface/device" ]; then drivers "$interface"; fi
done
ip -o address | sed 's/^[0-9]*: */address /'
ip -o -4 route | sed 's/^/route4 /'
ip -o -6 route 2> /dev/null | sed 's/^/route6 /'
echo complete yes
