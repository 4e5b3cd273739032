#!/bin/bash
# install STEP: runs inside the Debian root, which copies itself to the disks. Written by imagegen.
# shellcheck disable=SC2154,SC1091  # settings
set -eEuo pipefail
shopt -s nullglob
trap 'echo "${FUNCNAME[0]:-layout}: ${BASH_COMMAND%% *} exited with $?" >&2' ERR
export LC_ALL=C DM_DISABLE_UDEV=1 MDADM_NO_UDEV=1 LVM_SUPPRESS_FD_WARNINGS=1
files=/install/files state=/install/files/var/lib/imagegen-os
nonce=$(sed 's/.* imagegen\.nonce=\([0-9a-f]*\).*/\1/' /proc/cmdline)
source /install/settings
source /install/disks

step_check() {
  local name path device group
  while read -r _ name path; do
    [[ -L $path || ! -e $path ]] && alias_of "/dev/$name" "$path"
    if [[ $(realpath "$path") != "/dev/$name" ]]; then
      echo "$path is not the disk with the profile's serial number, $name is: remove its device from the profile" >&2
      exit 1
    fi
  done < /run/imagegen/matched
  # Debian does not boot with two volume groups of one name.
  while read -r name _; do
    if [[ -z $volume_groups ]] || grep -q " $name " /run/imagegen/matched; then continue; fi
    # shellcheck disable=SC2034  # for lvm
    devices=$(lsblk --list --noheadings --output PATH "/dev/$name" | paste -s -d ,)
    while read -r device group; do
      [[ " $volume_groups " == *" $group "* ]] || continue
      echo "$device is not in the profile and has a volume group named $group too: take the disk out, or set disk.group to another name" >&2
      exit 1
    done < <(lvm pvs --readonly --noheadings --options pv_name,vg_name)
  done < /run/imagegen/disks
  source /install/checks
  source /install/preflight
}

# Before the first write, and with the passphrases.
step_inspect() { source /install/inspection; }

step_partition() {
  source /install/layout
  echo "$(value PTUUID "/dev/$(< /run/imagegen/target)") $nonce $identity" > "$state/order"
  sync
}

# mksquashfs 4.5 gives the top directory to the user who ran it.
step_copy() {
  cp --archive /install/lower/. /mnt/
  chown 0:0 /mnt
}

# Directly after the entry of this boot: the machine still asks the boot server first, and then waits for no other card.
add_boot_entries() {
  local disk number order current own
  entries() { efibootmgr | sed -n 's/^Boot\([0-9A-F]\{4\}\). imagegen\b.*/\1/p'; }
  for number in $(entries); do efibootmgr --quiet --delete-bootnum --bootnum "$number"; done
  order=$(efibootmgr | sed -n 's/^BootOrder: //p')
  while read -r disk number; do
    efibootmgr --quiet --create-only --disk "$disk" --part "$number" --label imagegen --loader '\EFI\BOOT\BOOTX64.EFI' || return
  done < /install/uefi-entries
  current=$(efibootmgr | sed -n 's/^BootCurrent: //p') own=$(entries | paste -s -d ,)
  if [[ -n ${IMAGEGEN_DISK_FIRST:-} ]]; then
    order=$own${order:+,$order}
  elif [[ -n $current && $order == *$current* ]]; then
    order=${order/$current/$current,$own}
  else
    order=${order:+$order,}$own
  fi
  efibootmgr --quiet --bootorder "$order"
}

step_configure() {
  local path
  cp --recursive "$files/." /mnt/
  tr -d - < /proc/sys/kernel/random/uuid > /mnt/etc/machine-id
  [[ ! -e /install/arrays ]] || cat /install/arrays >> /mnt/etc/mdadm/mdadm.conf
  tr ' ' '\n' <<< "$boot_modules" >> /mnt/etc/initramfs-tools/modules
  for path in dev proc sys run; do mount --bind "/$path" "/mnt/$path"; done
  if [[ -e /install/own-initrd || -n $boot_modules || -d $files/usr/lib/firmware ]]; then chroot /mnt update-initramfs -u; fi
  # The boot loader comes last: a disk that boots is complete.
  : > /mnt/var/lib/imagegen-os/loader
  sync
  chroot /mnt /usr/local/sbin/imagegen-update-boot
  # Firmware that keeps no entries finds the loader by its path.
  if [[ -d /sys/firmware/efi ]]; then add_boot_entries || true; fi
  umount --recursive /mnt
  sync
}

"step_$1"
