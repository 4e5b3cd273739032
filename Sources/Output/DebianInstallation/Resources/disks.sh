#!/bin/bash
# The functions that a layout consists of. There is no udev, so nothing that is on the disks already gets activated.
# Written by imagegen.
# shellcheck disable=SC2154  # install
devices=
value() { blkid --probe --output value --match-tag "$1" "$2"; }
alias_of() { mkdir -p "${2%/*}" && ln -s -f -n "$(realpath "$1")" "$2"; }
# Only the devices of this layout: other disks may have volume groups too.
lvm() { command lvm "$1" --devices "$devices" --config 'activation { monitoring = 0 }' "${@:2}"; }
passphrase() { printf %s "$(< "$1")"; }
refuse() { echo "$*" >&2; exit 1; }

erase() {
  local disk part
  disk=$(realpath "$1")
  for part in "/sys/block/${disk##*/}"/*/partition; do
    part=${part%/*}
    wipefs --quiet --all --force "/dev/${part##*/}"
  done
  wipefs --quiet --all --force "$disk"
  dd if=/dev/zero of="$disk" bs=512 count=1 conv=fsync status=none
}
# A disk that gets no partitions has no room for the mark of its former use.
unmark() { dd if=/dev/zero of="$1" bs=4096 seek=255 count=1 conv=fsync status=none; }

# For a disk with `keep`: if_blank DISK COMMAND…, and if_kept DISK COMMAND….
is_kept() { grep -q "^$1 .* keep\$" /run/imagegen/decided; }
if_blank() { is_kept "$1" || "${@:2}"; }
if_kept() { ! is_kept "$1" || "${@:2}"; }
own() { "$files/usr/local/lib/imagegen/imagegen-mark" "${1#/dev/}" "$nonce" "$identity" installed "" "$2"; }
table() { sgdisk --clear --align-end "${@:2}" "$(realpath "$1")"; }
find_partition() {
  local disk
  disk=$(realpath "$1")
  [[ $disk != *[0-9] ]] || disk+=p
  [[ $disk$2 == "$3" ]] || alias_of "$disk$2" "$3"
}
partition() {
  find_partition "$@"
  wipefs --quiet --all --force "$3"
}
boots_bios() { value PTUUID "$1" >> "$state/bios-disks"; }
boots_uefi() { echo "$(realpath "$1") $2" >> /install/uefi-entries; }
esp() { echo "$1" >> "$state/esps"; }

encrypt() {
  passphrase "$3" | cryptsetup luksFormat --batch-mode --key-file=- "${@:5}" "$1"
  unlock "${@:1:4}"
}
unlock() {
  passphrase "$3" | cryptsetup open --key-file=- "${@:5}" "$1" "$2" || refuse "the passphrase ${3##*/} does not open $1"
  echo "$2 UUID=$(value UUID "$1") none $4" >> "$files/etc/crypttab"
  : > /install/own-initrd
}
add_key() { cryptsetup luksAddKey --batch-mode --key-file=<(passphrase "$2") "$1" <(passphrase "$3"); }
array() {
  # The first synchronisation goes on after the restart, and would only slow the copy down.
  echo 1000 > /proc/sys/dev/raid/speed_limit_max
  mdadm --create "$1" --run --force --homehost=any "${@:2}"
  wipefs --quiet --all --force "$1"
  echo "ARRAY $1 $(mdadm --detail --export "$1" | sed -n 's/^MD_UUID=/UUID=/p')" >> /install/arrays
  : > /install/own-initrd
}
physical_volume() { devices=$(realpath "$1") lvm pvcreate --yes "${@:2}" "$(realpath "$1")"; }
group() {
  local paths
  mapfile -t paths < <(realpath "${@:2}")
  devices+=${devices:+,}$(IFS=,; echo "${paths[*]}")
  lvm vgcreate --yes "$1" "${paths[@]}"
}
volume() {
  lvm lvcreate --yes --name "$2" "${@:3}" "$1"
  [[ $* != *--type=* ]] || : > /install/own-initrd
}

subvolume() {
  mount -t btrfs "$1" /media
  mkdir -p "$(dirname "/media/$2")"
  btrfs subvolume create "/media/$2"
  umount /media
}
swap_file() {
  mount -t btrfs "$1" /media
  btrfs filesystem mkswapfile --size "$3" "/media/$2"
  umount /media
}
swaps_to() { echo "$1 none swap defaults 0 0" >> "$files/etc/fstab"; }
swap() {
  mkswap --force "${@:3}" "$1"
  echo "UUID=$(value UUID "$1") none swap $2 0 0" >> "$files/etc/fstab"
}
# It is overwritten at every boot, so its name must never mean another disk's partition.
random_swap() {
  local source=$1
  swaps=$((${swaps:-0} + 1))
  [[ $1 != /dev/disk/by-partlabel/* && $1 != *-part[0-9]* ]] || source=PARTUUID=$(value PART_ENTRY_UUID "$1")
  echo "swap$swaps $source /dev/urandom plain,swap,cipher=aes-xts-plain64,size=512" >> "$files/etc/crypttab"
  echo "/dev/mapper/swap$swaps none swap $2 0 0" >> "$files/etc/fstab"
}
resumes() {
  mkdir -p "$files/etc/initramfs-tools/conf.d"
  echo "RESUME=UUID=$(value UUID "$1")" > "$files/etc/initramfs-tools/conf.d/resume"
  : > /install/own-initrd
}

# holds DEVICE FORMAT [PATH…]: a file system that is kept must be what fstab will say, with these subvolumes and swap files.
holds() {
  local path
  [[ $(value TYPE "$1") == "$2" ]] || refuse "$1 is to be kept, but does not have $2; correct the profile"
  (($# > 2)) || return 0
  mount -t btrfs -o ro,rescue=nologreplay,subvolid=5 "$1" /media
  for path in "${@:3}"; do [[ -e /media/$path ]] || refuse "$1 is to be kept, but does not have $path; correct the profile"; done
  umount /media
}

# enter SOURCE PLACE FORMAT OPTIONS PASS: its line of fstab. By UUID: a disk from another node has the same partition labels.
enter() {
  local source=$1
  mkdir -p "/mnt$2"
  if [[ $3 != tmpfs ]]; then
    source=UUID=$(value UUID "$1")
    alias_of "$1" "/dev/disk/by-uuid/${source#UUID=}"
    # The initrd activates logical volumes by their names.
    [[ $(realpath "$1") != /dev/mapper/* ]] || source=$(realpath "$1")
  fi
  echo "$source ${2// /\\040} $3 $4 0 $5" >> "$files/etc/fstab"
}
# The same, and it is mounted for the system's files.
attach() {
  enter "$@"
  [[ $3 == tmpfs ]] || mount -t "$3" -o "$4,rw,exec" "$1" "/mnt$2"
}
