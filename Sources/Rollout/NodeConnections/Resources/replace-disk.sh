#!/bin/sh
# The steps that make a new disk take the place of a lost one. Each can be repeated, and writes to no other disk but through
# the file systems that are mounted. describe-disks.sh comes before this script, and the calls follow it.
# shellcheck disable=SC2154  # describe-disks.sh
set -eu
export LC_ALL=C
etc=/etc
fail() { echo "$*" >&2; exit 1; }

# put FILE COMMAND…: replaces a file by what the command makes of it. The machine does not boot with half an fstab.
put() {
  file=$1
  shift
  "$@" "$file" >"$file.new"
  chmod --reference="$file" "$file.new"
  sync "$file.new" && mv "$file.new" "$file" && sync "${file%/*}"
}

# begin NAME DIGEST PROFILE-DISK
begin() {
  disk=$1 device=/dev/$1 record=$state/replacing/$3
  exec 9>/run/lock/imagegen-disk
  flock --nonblock 9 || fail "another replacement is at work"
  # Without a lock on the disk, udev reads its table again after each write, and the partitions vanish for a moment.
  exec 8<"$device"
  flock --shared 8
  facts=$(set +e && describe_disk "$disk")
  [ "$(printf '%s\n' "$facts" | sha256sum)" = "$2" ] || fail "$device has changed since the plan was made"
}

erase() {
  # The kernel refuses to read the table again while anything has a partition open, and wipefs a disk that anything holds.
  udevadm settle
  blockdev --rereadpt "$device"
  udevadm settle
  wipefs --quiet --all --no-act "$device"
  for part in "/sys/block/$disk/$disk"*; do [ ! -d "$part" ] || wipefs --quiet --all --force "/dev/${part##*/}"; done
  wipefs --quiet --all --force "$device"
  dd if=/dev/zero of="$device" bs=512 count=1 conv=notrunc,fsync status=none
}

# own GOOD-DISK: also with the orders that the machine has used up, or a boot server that still has one would wipe it.
own() {
  read -r _ nonce identity <"$state/order"
  for used in $("$mark" "$1" | sed -n 's/^IMAGEGEN-FORMER //p' | tac) "$nonce"; do
    "$mark" "$disk" "$used" "$identity" installed
  done
}

# table SGDISK-ARGUMENT…: the record comes first. By it a later run knows this disk from the good ones, whose tables look alike.
table() {
  mkdir -p "${record%/*}"
  cat /proc/sys/kernel/random/uuid >"$record"
  sync --file-system "$record"
  sgdisk --clear --align-end --disk-guid="$(cat "$record")" "$@" "$device" >/dev/null
}

# choose NUMBER: sets $partition, and $guid and $label to those of its entry.
choose() {
  udevadm settle
  case $device in *[0-9]) partition=${device}p$1 ;; *) partition=$device$1 ;; esac
  [ -b "$partition" ] || { partx --update "$device" && udevadm settle; }
  guid=$(value PART_ENTRY_UUID "$partition") label=$(value PART_ENTRY_NAME "$partition")
  [ -n "$guid" ] || fail "the kernel does not show $partition"
}

# udev starts to assemble an array from a superblock that an earlier use of the disk has left at this place.
empty() {
  for holder in "/sys/class/block/${partition##*/}"/holders/md*; do
    [ "$(cat "$holder/md/array_state" 2>/dev/null)" != inactive ] || mdadm --quiet --stop "/dev/${holder##*/}"
  done
  wipefs --quiet --all "$partition"
}

# is_lost TAG=VALUE: no device has it, or only the failed disk, in the partition that the chosen one replaces.
is_lost() {
  other=$(findfs "$1" 2>/dev/null) || return 0
  [ "$other" != "$partition" ] && [ "$(value PART_ENTRY_NAME "$other")" = "$label" ]
}
first_lost() { while read -r source; do ! is_lost "$source" || { echo "$source" && break; }; done; }

# set_line FILE FIELD VALUE SOURCE-FIELD LINE: the line with that value gets the source of LINE, and keeps the rest. An operator
# may have removed it in order to boot: LINE is added then.
set_line() {
  # shellcheck disable=SC2016  # awk
  put "$1" env key="$3" line="$5" awk -v field="$2" -v source="$4" '
    BEGIN { split(ENVIRON["line"], new, " ") }
    !/^[ \t]*#/ && NF && $field == ENVIRON["key"] { $source = new[source]; found = 1 }
    { print }
    END { if (!found) print ENVIRON["line"] }'
}

# esp NUMBER PLACE OPTIONS PASS [MKFS-ARGUMENT]…: its identifier follows from the partition's, so a later run finds its work.
esp() {
  choose "$1"
  place=$2 rest="$(printf %s "$2" | sed 's/ /\\040/g') vfat $3 0 $4"
  shift 4
  number=$(echo "$guid" | sed 's/^\(....\)\(....\).*/\1-\2/' | tr a-f A-F)
  if [ "$(value UUID "$partition")" != "$number" ]; then
    empty
    mkfs.vfat "$@" -i "${guid%%-*}" "$partition" >/dev/null
  fi
  udevadm trigger --settle "$partition"
  mounted=$(findmnt --noheadings --output SOURCE --mountpoint "$place") || true
  [ "${mounted:-$partition}" = "$partition" ] || umount --lazy "$place"
  set_line "$etc/fstab" 2 "${rest%% *}" 1 "UUID=$number $rest"
  systemctl daemon-reload
  systemctl start "$(systemd-escape --path --suffix=mount "$place")"
}

# swap NUMBER OPTIONS
swap() {
  choose "$1"
  if [ "$(value UUID "$partition")" != "$guid" ]; then
    empty
    mkswap --quiet --uuid "$guid" "$partition"
  fi
  udevadm trigger --settle "$partition"
  if ! grep -q "^UUID=$guid" "$etc/fstab"; then
    lost=$(awk '$3 == "swap" && /^UUID=/ { print $1 }' "$etc/fstab" | first_lost)
    resume=$etc/initramfs-tools/conf.d/resume
    if grep -q -s -x -e "RESUME=$lost" -e "RESUME=UUID=$guid" "$resume"; then
      put "$resume" sed "s/^RESUME=.*/RESUME=UUID=$guid/"
      update-initramfs -u -k all >&2
    fi
    set_line "$etc/fstab" 1 "$lost" 1 "UUID=$guid none swap $2 0 0"
  fi
  systemctl daemon-reload
  systemctl start "$(systemd-escape --path --suffix=swap "/dev/disk/by-uuid/$guid")"
}

# random_swap NUMBER
random_swap() {
  choose "$1"
  if ! grep -q " PARTUUID=$guid " "$etc/crypttab"; then
    lost=$(awk '!/^#/ && $2 ~ /^PARTUUID=/ && $4 ~ /(^|,)swap(,|$)/ { print $2 }' "$etc/crypttab" | first_lost)
    [ -n "$lost" ] || fail "$etc/crypttab has no line for the swap space of the lost disk"
    empty
    set_line "$etc/crypttab" 2 "$lost" 2 "- PARTUUID=$guid"
  fi
  systemctl daemon-reload
  systemctl start "$(systemd-escape --path --suffix=swap "/dev/mapper/$(awk "\$2 == \"PARTUUID=$guid\" { print \$1 }" "$etc/crypttab")")"
}

loader() { imagegen-update-boot >&2; }

# bios LINE DIRECTORY: imagegen-update-boot would install GRUB on the good disks too, and only after an update of it.
bios() {
  put "$state/bios-disks" sed "$1s/.*/$(cat "$record")/"
  grub-install --target=i386-pc --boot-directory="$2" "$device" >&2
}

# Lines of `NUMBER PARTITION-GUID`.
entries() { efibootmgr --verbose | sed -n 's/^Boot\([0-9A-F]\{4\}\). imagegen\b.*GPT,\([0-9a-f-]*\),.*/\1 \2/p'; }

# After the entries of the good disks, or else after that of this boot: a machine that asks a boot server first goes on doing so.
add_entry() {
  entries | while read -r number source; do
    [ "$source" = "$guid" ] || ! is_lost "PARTUUID=$source" || efibootmgr --quiet --delete-bootnum --bootnum "$number"
  done
  entries | grep -q " $guid" ||
    efibootmgr --quiet --create-only --disk "$device" --part "$1" --label imagegen --loader '\EFI\BOOT\BOOTX64.EFI' || return
  new=$(entries | sed -n "s/ $guid//p" | head -n 1) order=$(efibootmgr | sed -n 's/^BootOrder: //p')
  case ,$order, in *,$new,*) return ;; esac
  for number in $(entries | cut -c 1-4 | tac) $(efibootmgr | sed -n 's/^BootCurrent: //p') ''; do
    case ,$order, in *,$number,*) break ;; esac
  done
  if [ -n "$number" ]; then order=$(echo "$order" | sed "s/$number/&,$new/"); else order=${order:+$order,}$new; fi
  efibootmgr --quiet --bootorder "$order"
}

# entry NUMBER: firmware that keeps no entries finds the loader by its path.
entry() {
  choose "$1"
  [ ! -d /sys/firmware/efi ] || add_entry "$1" || echo 'entry missing'
}

# join NUMBER ARRAY
join() {
  choose "$1"
  [ ! -e "/sys/block/$2/md/dev-${partition##*/}" ] || return 0
  mdadm --quiet --manage "/dev/$2" --fail detached --remove detached --remove failed
  empty
  mdadm --quiet --manage "/dev/$2" --add "$partition"
}

finish() {
  rm "$record"
  sync --file-system "$state"
}
