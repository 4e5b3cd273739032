#!/bin/bash
# imagegen-update-boot: brings the boot loader on every boot disk up to date. apt runs it; run it yourself after you have
# changed /etc/default/grub or /etc/default/grub.d. Written by imagegen.
# Each ESP gets its own copy of the two newest kernels, as the signed GRUB reads neither LUKS2 with Argon2 nor thin volumes.
# With --unpacked DIR it fills the ESPs' directories of a system that is not on a disk yet.
set -euo pipefail
top=
[[ ${1:-} != --unpacked ]] || top=${2:?}
state=$top/var/lib/imagegen-os
[[ -e $state/loader ]] || exit 0
# As in grub-mkconfig, these files may use variables that are not set.
set +u
for file in "$top/etc/default/grub" "$top"/etc/default/grub.d/*.cfg; do
  # shellcheck disable=SC1090
  [[ ! -e $file ]] || source "$file"
done
set -u
put() { cmp --silent "$1" "$2" || { cp "$1" "$2.new" && sync "$2.new" && mv "$2.new" "$2" && sync -f "$2"; }; }
[[ -z $top ]] || put() { cp "$1" "$2"; }

# The settings of grub-mkconfig that mean something in a menu of text with the system's own kernels.
known=' CMDLINE_LINUX CMDLINE_LINUX_DEFAULT CMDLINE_LINUX_RECOVERY DEFAULT DISABLE_OS_PROBER DISABLE_RECOVERY DISTRIBUTOR
  SERIAL_COMMAND TERMINAL TERMINAL_INPUT TERMINAL_OUTPUT TIMEOUT TIMEOUT_STYLE '
quoted() { echo "'${1//\'/\'\\\'\'}'"; }
menu_settings() {
  local input=${GRUB_TERMINAL:-${GRUB_TERMINAL_INPUT:-console}} output=${GRUB_TERMINAL:-${GRUB_TERMINAL_OUTPUT:-console}}
  local terminals="terminal_input ${input//gfxterm/console}; terminal_output ${output//gfxterm/console}"
  if [[ "$input $output" == *serial* ]]; then echo "if ${GRUB_SERIAL_COMMAND:-serial}; then $terminals; fi"; else echo "$terminals"; fi
  echo "set timeout=${GRUB_TIMEOUT:-5}"
  echo "set timeout_style=${GRUB_TIMEOUT_STYLE:-menu}"
  echo "set default=$(quoted "${GRUB_DEFAULT:-0}")"
}
# menu_entry VERSION ARGUMENTS [REMARK]
menu_entry() {
  printf 'menuentry %s {\n  linux /debian/vmlinuz-%s %s\n  initrd /debian/initrd.img-%s\n}\n' \
    "$(quoted "${GRUB_DISTRIBUTOR:-Debian}, Linux $1${3:-}")" "$1" "$2" "$1"
}

update_esp() {
  local version versions file root options arguments menu identity
  versions=$(find "$top/boot" -maxdepth 1 -name 'vmlinuz-*' ! -name '*.dpkg-*' -printf '%P\n' | cut -d - -f 2- | sort -r -V | sed -n 1,2p)
  read -r root options < <(findmnt --fstab --tab-file "$top/etc/fstab" --noheadings --output SOURCE,OPTIONS /)
  arguments="root=$root ro $(tr , '\n' <<< "$options" | sed -n 's/^subvol=/rootflags=&/p') ${GRUB_CMDLINE_LINUX:-}"
  mkdir -p "$1/EFI/BOOT" "$1/EFI/debian" "$1/debian" "$1/grub"
  menu=$(mktemp)
  menu_settings > "$menu"
  for version in $versions; do
    [[ -e $top/boot/initrd.img-$version ]] || continue
    for file in vmlinuz initrd.img; do put "$top/boot/$file-$version" "$1/debian/$file-$version"; done
    menu_entry "$version" "$arguments ${GRUB_CMDLINE_LINUX_DEFAULT:-}" >> "$menu"
  done
  # Behind the others, so that entry 1 is the previous kernel.
  for version in $versions; do
    [[ -e $top/boot/initrd.img-$version && ${GRUB_DISABLE_RECOVERY:-} != true ]] || continue
    menu_entry "$version" "$arguments ${GRUB_CMDLINE_LINUX_RECOVERY:-single}" ' (recovery mode)' >> "$menu"
  done
  if grep -q menuentry "$menu"; then
    put "$menu" "$1/EFI/debian/grub.cfg"
    put "$menu" "$1/grub/grub.cfg"
    for file in "$1"/debian/*; do grep -q -F "${file##*/}" "$menu" || rm "$file"; done
  fi
  rm "$menu"
  put "$top/usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed" "$1/EFI/BOOT/grubx64.efi"
  # After `mokutil --import`, shim does not boot without MokManager.
  put "$top/usr/lib/shim/mmx64.efi.signed" "$1/EFI/BOOT/mmx64.efi"
  put "$top/usr/lib/shim/shimx64.efi.signed" "$1/EFI/BOOT/BOOTX64.EFI"
  # The boot server's GRUB recognises the node's disks by this file.
  read -r _ _ identity < "$state/order"
  mkdir -p "$1/imagegen/${identity%/*}"
  [[ -e $1/imagegen/$identity ]] || : > "$1/imagegen/$identity"
}

esps=()
[[ ! -e $state/esps ]] || mapfile -t esps < "$state/esps"
for name in ${esps[0]:+${!GRUB_@}}; do
  [[ -z ${!name} || $known == *[[:space:]]${name#GRUB_}[[:space:]]* && $name=${!name} != GRUB_DEFAULT=saved ]] ||
    echo "imagegen-update-boot: warning: $name=${!name} has no effect on the menu that imagegen writes to the ESP" >&2
done
for esp in "${esps[@]}"; do
  # A mirror may have lost a disk.
  if [[ -n $top ]] || mountpoint --quiet "$esp"; then update_esp "$top$esp"; fi
done

[[ -z $top && -e $state/bios-disks ]] || exit 0
if ((${#esps[@]} == 0)); then mkdir -p /boot/grub && update-grub && sync; fi
version=$(dpkg-query --show grub-pc-bin)
[[ $(< "$state/loader") != "$version" ]] || exit 0
index=0
while read -r table; do
  for disk in $(lsblk --nodeps --noheadings --output PATH); do
    [[ $(blkid --probe --output value --match-tag PTUUID "$disk" 2> /dev/null) == "$table" ]] || continue
    grub-install --target=i386-pc --boot-directory="${esps[index]:-${esps[0]:-/boot}}" "$disk"
  done
  index=$((index + 1))
done < "$state/bios-disks"
echo "$version" > "$state/loader"
