#!/bin/sh
# imagegen-names: says which disks that imagegen-fit has not matched have a name by which the installation finds its own
# devices, and then exits with 1. Such a disk could be taken in their place. Written by imagegen.
# A disk that cannot be read has no names, for udev either.
run=${IMAGEGEN_RUN:-/run/imagegen} devices=${IMAGEGEN_DEVICES:-/dev} block=${IMAGEGEN_BLOCK:-/sys/block}
needed=$(
  for kind in partition-label partition-uuid content-label content-uuid array pool group; do
    imagegen-fact $kind | sed "s/^/$kind /"
  done
)
[ -n "$needed" ] || exit 0
is_needed() { printf '%s\n' "$needed" | grep -q "^$1"; }
is_matched() { grep -q -F " $1 " "$run/matched"; }
# sectors DEVICE FIRST COUNT
sectors() { dd if="$devices/$1" bs=512 skip="$2" count="$3" 2> /dev/null; }

# table_names DISK: prints `NUMBER KIND NAME` for the partitions of a GPT (UEFI 2.10, 5.3). The boot image has no udev.
table_names() {
  factor=$(($(cat "$block/$1/queue/logical_block_size") / 512))
  sectors "$1" "$factor" 1 | head -c 8 | grep -q -x 'EFI PART' || return 0
  sectors "$1" "$factor" 1 | od -v -A n -t u4 -j 72 -N 16 | {
    read -r first _ count size
    # The kernel knows no more than 256 partitions.
    sectors "$1" $((first * factor)) $(((count < 256 ? count : 256) * (size < 4096 ? size : 4096) / 512 + 1)) |
      od -v -A n -t u1 | LC_ALL=C awk -v size="$size" -v count="$count" '
        function utf8(code) {
          if (code < 128) return sprintf("%c", code)
          if (code < 2048) return sprintf("%c%c", 192 + int(code / 64), 128 + code % 64)
          return sprintf("%c%c%c", 224 + int(code / 4096), 128 + int(code / 64) % 64, 128 + code % 64)
        }
        { for (field = 1; field <= NF; field++) bytes[total++] = $field }
        END {
          split("3 2 1 0 - 5 4 - 7 6 - 8 9 - 10 11 12 13 14 15", order, " ")
          for (number = 1; number <= count && size >= 128 && number * size <= total; number++) {
            start = (number - 1) * size; type = 0; uuid = label = ""
            for (at = 0; at < 16; at++) type += bytes[start + at]
            if (!type) continue
            for (at = 1; at <= 20; at++) uuid = uuid (order[at] == "-" ? "-" : sprintf("%02x", bytes[start + 16 + order[at]]))
            for (at = start + 56; at < start + 128 && (code = bytes[at] + 256 * bytes[at + 1]) >= 32; at += 2) label = label utf8(code)
            print number, "partition-uuid", uuid
            print number, "partition-label", label
          }
        }'
  }
}

# volume_group DEVICE SECTOR: prints that of a physical volume which begins there. The boot image has no lvm. The label is
# in the second sector, and the header in the ninth says where the text is that begins with the group's name.
volume_group() {
  sectors "$1" $(($2 + 1)) 1 | tr -c -d 'A-Z0-9' | grep -q '^LABELONE.*LVM2001' || return 0
  offset=$(sectors "$1" $(($2 + 8)) 1 | od -A n -t u4 -j 40 -N 4)
  sectors "$1" $(($2 + 8 + ${offset:-0} / 512)) 1 | sed -n '1s/ {$//p'
}
# probe TAG [TYPE]: prints that tag of what is in $place, or `?` if blkid fails. It finds nothing with status 2 or 8.
probe() {
  blkid --probe --output value --match-tag "$1" ${2:+--match-types "$2"} --offset $((start * 512)) \
    --size $(($(cat "$place/size") * 512)) "$devices/$device" 2> /dev/null
  case $? in 0 | 2 | 8) ;; *) echo '?' ;; esac
}
# content_names DEVICE DIRECTORY: prints `KIND NAME` for a device or one of its partitions, given by its directory in sysfs,
# and for the arrays and other devices that the kernel has built on it.
content_names() (
  device=$1 place=$2 start=0
  [ ! -e "$place/start" ] || start=$(cat "$place/start")
  ! is_needed group || volume_group "$device" "$start" | sed 's/^/group /'
  # Where a rescue system has only busybox's blkid, the installer decides alone.
  if blkid --version 2> /dev/null | grep -q util-linux; then
    ! is_needed content-label || probe LABEL | sed 's/^/content-label /'
    ! is_needed content-uuid || probe UUID | sed 's/^/content-uuid /'
    ! is_needed pool || probe LABEL zfs_member | sed 's/^/pool /'
    # mdadm gives the plain name to an array that was made for any host, or for this one.
    ! is_needed array || probe LABEL linux_raid_member | sed -E "s/^(any|nixos|nixos-installer|$(imagegen-fact node))://; s/^/array /"
  fi
  for holder in "$place"/holders/*; do
    [ ! -e "$holder" ] || is_matched "${holder##*/}" || content_names "${holder##*/}" "$holder"
  done
)
# names DISK: prints `DEVICE KIND NAME`. A disko file may name a partition as its disk.
names() {
  table=$(! is_needed partition || table_names "$1")
  content_names "$1" "$block/$1" | sed "s/^/$1 /"
  for start in "$block/$1"/*/start; do
    [ -e "$start" ] || continue
    part=${start%/start}
    ! is_matched "${part##*/}" || continue
    { printf '%s\n' "$table" | sed -n "s/^$(cat "$part/partition") //p"; content_names "$1" "$part"; } | sed "s/^/${part##*/} /"
  done
}

# describe KIND NAME
describe() {
  case $1 in
    partition-label) echo "a partition labelled $2" ;;
    partition-uuid) echo "a partition with the UUID $2" ;;
    content-label) echo "a volume labelled $2" ;;
    content-uuid) echo "a volume with the UUID $2" ;;
    array) echo "an array named $2" ;;
    pool) echo "a ZFS pool named $2" ;;
    group) echo "a volume group named $2" ;;
  esac
}
# Prints why a disk is in the way, if it is.
objection() {
  found=$(names "$1")
  if printf '%s\n' "$found" | grep -q '^[^ ]* [^ ]* ?$'; then
    echo "$1 is not in the profile, and blkid cannot tell which names it has; check its cable, or take the disk out"
    return
  fi
  shared=$(printf '%s\n' "$found" | while read -r device kind name; do
    case $kind in *-uuid) option=-i ;; *) option=-F ;; esac
    if printf '%s\n' "$needed" | grep -q -x -F $option -e "$kind $name"; then echo "$device $kind $name"; fi
  done)
  [ -n "$shared" ] || return 0
  list=$(printf '%s\n' "$shared" | cut -d ' ' -f 2- | sort -u | while read -r kind name; do describe "$kind" "$name"; done)
  paths=$({ printf '%s\n' "$shared" | cut -d ' ' -f 1 | grep -v -x -F -e "$1" | sort -u; echo "$1"; } | sed 's|^|/dev/|' | xargs)
  renaming='give it other names'
  if printf '%s\n' "$shared" | cut -d ' ' -f 2 | grep -q -x -e group -e pool; then
    renaming='rename what is on it, or what the profile calls so (disk.group)'
  fi
  echo "$1 is not in the profile and has $(printf '%s\n' "$list" | sed '$!s/$/ and/' | tr '\n' ' ')too," \
    "so the installation could use it; take the disk out, or $renaming; if its data may go, run wipefs --all $paths"
}

reasons=$(while read -r other _ bytes; do
  if [ "$bytes" != 0 ] && ! is_matched "$other"; then objection "$other"; fi
done < "$run/found")
[ -z "$reasons" ] || { printf '%s\n' "$reasons"; exit 1; }
