#!/bin/sh
# The boot loader: whether it can be updated, and having systemd-boot or GRUB start a system once.
# Entries are found by their `init=`: their names differ between releases.

has_systemd_boot() {
  set -- /sys/firmware/efi/efivars/LoaderInfo-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f
  [ -e "$1" ] && [ -w "${1%/*}" ] && tr -d '\0' <"$1" | grep -aq systemd-boot
}

systemd_boot_entry() {
  bootctl --no-pager --json=pretty list | awk -F '"' -v init="init=$1/init" '
    $2 == "id" { id = $4 }
    $2 == "options" && index($4, init) { print id; exit }'
}

# With mirrored disks each has its own, and the firmware may start any.
grub_directories() {
  for directory in /boot*/grub /boot/*/grub /efi*/grub; do
    ! grep -qs 'next_entry' "$directory/grub.cfg" || echo "$directory"
  done
}

# grub_entry DIRECTORY SYSTEM: `SUBMENU>TITLE`.
grub_entry() {
  awk -F '"' -v init="init=$2/init" '
    /^submenu / { menus[++depth] = $2 ">" }
    /^menuentry / { menus[++depth] = $2 }
    /^}/ && depth { depth-- }
    index($0, init) { for (level = 1; level <= depth; level++) printf "%s", menus[level]; exit }' "$1/grub.cfg"
}

# GRUB has to forget the entry when it boots it, and cannot write to RAID, LVM, LUKS, btrfs or ZFS. A menu without the default
# system is left over from another boot loader.
has_writing_grub() {
  [ -n "$(grub_directories)" ] && grub_directories | while read -r directory; do
    [ -n "$(grub_entry "$directory" "$(readlink -f /nix/var/nix/profiles/system)")" ] &&
      lsblk --raw --noheadings --output MAJ:MIN,TYPE,FSTYPE 2>/dev/null |
      grep -Eqx "$(stat -c %Hd:%Ld "$directory") (part|disk) (vfat|ext[234]|xfs)" || exit
  done
}

# set_next_entry DIRECTORY ENTRY. A NixOS that boots by UEFI has no grub-editenv; the file is 1,024 bytes, filled with `#`.
set_next_entry() {
  {
    printf '# GRUB Environment Block\nnext_entry=%s\n' "$2"
    grep -sv -e '^#' -e '^next_entry=' "$1/grubenv"
    printf '%1024s' '' | tr ' ' '#'
  } 2>/dev/null | head -c 1024 | replace "$1/grubenv"
}

# grub_setting FILE NAME: prints a value from the XML that NixOS passes to its installer of GRUB.
grub_setting() { sed -n "/<attr name=\"$2\">/{n;s/.* value=\"\([^\"]*\)\".*/\1/p;}" "$1"; }

# grub_configurations SYSTEM: prints the path of that XML for each of its `mirroredBoots`, and nothing without GRUB.
grub_configurations() {
  grep -aos "/[^ '\"]*-install-grub\.sh" "$1/bin/switch-to-configuration" | sort -u |
    xargs -r grep -ho '/[^ ]*-grub-config\.xml'
}

# is_grub_installed XML grub|grubEfi: whether NixOS has a record of this GRUB, and so does not run grub-install. Older records
# name no path.
is_grub_installed() {
  set -- "$(grub_setting "$1" bootPath)/grub/state" "$(grub_setting "$1" "$2")"
  [ -s "$1" ] && { grep -qF "\"$2\"" "$1" || ! grep -q grubEfi "$1"; }
}

has_mount() { mounts "$1" | cut -d ' ' -f 1 | grep -qxF -e "$2"; }

# describe_esps RUNNING-SYSTEM SYSTEM: prints lines for `BootLoaderTargets`. grub-install refuses a directory that is not on FAT,
# and NixOS then fails. A switch mounts the partitions that are new in the system.
describe_esps() {
  grub_configurations "$2" | while read -r xml; do
    [ "$(grub_setting "$xml" efiSupport)" = true ] || continue
    esp=$(grub_setting "$xml" efiSysMountPoint)
    if mountpoint -q "$esp" || [ "$(stat -f -c %T "$esp" 2>/dev/null)" = msdos ] || is_grub_installed "$xml" grubEfi ||
      { has_mount "$2" "$esp" && ! has_mount "$1" "$esp"; }; then
      printf 'esp.available %s\n' "$esp"
    else
      printf 'esp.missing %s\n' "$esp"
    fi
  done
}

# describe_boot_disks SYSTEM: prints lines for `BootLoaderTargets`. For BIOS, grub-install runs on each disk, unless NixOS has a record
# of this GRUB on the same disks.
describe_boot_disks() {
  grub_configurations "$1" | while read -r xml; do
    disks=$(sed -n '/<attr name="devices">/,/<\/attr>/s/.* value="\([^"]*\)".*/\1/p' "$xml")
    recorded=$(sed -n 4p "$(grub_setting "$xml" bootPath)/grub/state" 2>/dev/null | tr , '\n')
    if is_grub_installed "$xml" grub && [ "$recorded" = "$disks" ]; then continue; fi
    printf '%s\n' "$disks" | grep '^/' | while read -r disk; do
      if [ -e "$disk" ]; then printf 'boot-disk.available %s\n' "$disk"; else printf 'boot-disk.missing %s\n' "$disk"; fi
    done
  done
}

can_boot_once() { has_systemd_boot || has_writing_grub; }

is_entry() { [ -n "$1" ] || { echo 'the boot menu lacks the new system; configurationLimit must be 2 or more' >&2; return 1; }; }

# boot_once SYSTEM
boot_once() {
  if has_systemd_boot; then
    entry=$(systemd_boot_entry "$1") && is_entry "$entry" && bootctl set-oneshot "$entry"
  else
    grub_directories | while read -r directory; do
      entry=$(grub_entry "$directory" "$1") && is_entry "$entry" && set_next_entry "$directory" "$entry" || exit
    done
  fi
}

cancel_boot_once() {
  ! has_systemd_boot || bootctl set-oneshot '' 2>/dev/null
  grub_directories | while read -r directory; do
    ! grep -qs '^next_entry=.' "$directory/grubenv" || set_next_entry "$directory" ''
  done
}
