#!/bin/bash
# make-image ROOT.squashfs EPOCH: writes the disks that ./layout describes, with Debian's root and ./files on them.
# It needs no privileges. File systems and GRUB are made by the root's own programs, so the host's versions do not show.
# Exits with 10 if the layout cannot hold the system.
set -eEuo pipefail
umask 022
squashfs=$1 epoch=$2 work=$PWD
export LC_ALL=C TZ=UTC HOME=$work SOURCE_DATE_EPOCH=$epoch E2FSPROGS_FAKE_TIME=$epoch MKE2FS_CONFIG=mke2fs.conf
# Also if imagegen was killed: the next line of progress then ends this script.
trap 'wait; rm -rf "$work" || { chmod -R u+rwX "$work"; rm -rf "$work"; }' EXIT
trap 'exit 1' HUP INT PIPE TERM
step() { echo "I: $*" >&2; }
unfit() { echo "E: $*" >&2; exit 10; }
debian() { tools/lib/ld-linux-x86-64.so.2 --inhibit-cache --library-path tools/lib "tools/$1" "${@:2}"; }
put() { dd of="$1" bs=1M oflag=seek_bytes seek="$2" conv=notrunc,sparse status=none "${@:3}"; }
tables=()

# disk DISK BYTES [ARGUMENT-OF-SGDISK…]
disk() {
  truncate -s "$2" "$1"
  # sgdisk sleeps for a second.
  if (($# > 2)); then
    sgdisk --set-alignment=1 "${@:3}" "$1" > /dev/null &
    tables+=($!)
  fi
}

# Lines of MODE UID GID PATH for the files that an ordinary user cannot unpack as they are, or could not read afterwards.
# The top directory is not among them: mksquashfs 4.5 gives it to the user who ran it.
special_files() {
  unsquashfs -lln -d . "$squashfs" | awk '
    $1 ~ /^[-dlps]/ && / \.\// && ($2 != "0/0" || $1 ~ /.[sStT]/ || $1 !~ /^([-lps]rw|drwx)/) {
      mode = 512 * (4 * ($1 ~ /^...[sS]/) + 2 * ($1 ~ /^......[sS]/) + ($1 ~ /[tT]$/))
      for (bit = 0; bit < 9; bit++) if (substr($1, 10 - bit, 1) ~ /[rwxst]/) mode += 2 ^ bit
      kind = substr($1, 1, 1)
      mode += 4096 * (kind == "p" ? 1 : kind == "d" ? 4 : kind == "-" ? 8 : kind == "l" ? 10 : 12)
      path = substr($0, index($0, " ./") + 2)
      if (kind == "l") sub(/ -> .*/, "", path)
      split($2, owner, "/")
      printf "0%o %s %s %s\n", mode, owner[1], owner[2], path
    }'
}

# unpack MOUNT-POINT…
unpack() {
  local place table
  step "unpacking Debian"
  # The kernel mounts its own /dev.
  unsquashfs -quiet -no-progress -no-xattrs -d tree -excludes "$squashfs" 'dev/*'
  special_files > special
  sed -n '/^012/!s,^[^/]*,tree,p' special | xargs -d '\n' chmod u+rwX,ug-s
  # Links, as /usr may move to a partition of its own.
  mkdir tools
  cp -a -l tree/usr/lib/x86_64-linux-gnu tools/lib
  cp -a -l tree/usr/lib/grub/i386-pc tree/usr/sbin/{debugfs,e2fsck,mke2fs,mkfs.fat,mkswap} tree/usr/bin/grub-mkimage tools/
  cp tree/etc/mke2fs.conf .
  cp -R --remove-destination files/. tree/
  for place; do
    # An absolute link would lead to this host's files.
    [[ $(realpath -m "tree$place") == "$(realpath tree)${place%/}" && (-d tree$place || ! -e tree$place) ]] ||
      unfit "Debian has a link or a file in the way of the mount point $place"
    mkdir -p "tree$place"
  done
  bash tree/usr/local/sbin/imagegen-update-boot --unpacked tree
  for table in "${tables[@]}"; do wait "$table"; done
}

# take PLACE BYTES: moves what belongs to a file system out of the tree, to ./part. Inner ones must be taken first.
take() {
  local size
  [[ -n $1 ]] || { mkdir part; return; }
  step "writing $1"
  mv "tree${1%/}" part
  mkdir "tree${1%/}"
  read -r size _ < <(du --summarize --apparent-size --block-size=1 part)
  ((size < $2 * 9 / 10)) || unfit "$1 has $(($2 >> 20))MiB, which is too little for its $((size >> 20))MiB of files"
}

# Commands of debugfs that give every file of ./part its owner, mode and the release's date.
corrections() {
  local used
  used=$(debian debugfs -R 'stats -h' "$1" 2> /dev/null | awk '/^Inode count:/ { n += $3 } /^Free inodes:/ { n -= $3 } END { print n }')
  # mke2fs numbers them without gaps, from 11 on.
  { echo 2; seq 11 "$used"; } | sed "s/.*/sif <&> uid 0\nsif <&> gid 0\nsif <&> atime @$epoch\nsif <&> ctime @$epoch\nsif <&> mtime @$epoch/"
  printf 'sif <2> mode 0%o\n' "0x$(stat -c %f part)"
  [[ -z $2 ]] || PLACE=${2%/} awk '
    { path = substr($0, index($0, "/")); rest = substr(path, length(ENVIRON["PLACE"]) + 1) }
    index(path "/", ENVIRON["PLACE"] "/") == 1 {
      gsub(/"/, "\"\"", rest)
      rest = rest == "" ? "<2>" : "\"" rest "\""
      printf "sif %s mode %s\nsif %s uid %s\nsif %s gid %s\n", rest, $1, rest, $2, rest, $3
    }' special
  # It depends on what the host's file system can do.
  echo 'ssv kbytes_written 0'
}

# forget PLACE: what is inside a file system is not in the one that it is mounted on.
forget() {
  local gone
  gone=$(mktemp -d gone.XXXXXX)
  mv part "$gone"
  rm -rf "$gone" &
  [[ -n $1 ]] || return 0
  PLACE=$1 awk 'index($0, "/") != index($0, ENVIRON["PLACE"] "/")' special > special.rest
  mv special.rest special
}

# ext4 DISK OFFSET BYTES PLACE UUID SEED [ARGUMENT…]
ext4() {
  take "$4" "$3"
  debian mke2fs -q -F -t ext4 "${@:7}" -U "$5" -d part \
    -E "offset=$2,hash_seed=$6,root_owner=0:0,nodiscard,no_copy_xattrs,assume_storage_prezeroed=1" "$1" "$(($3 >> 10))k" < /dev/null
  corrections "$1?offset=$2" "$4" > commands
  forget "$4"
  debian debugfs -w -f commands "$1?offset=$2" > /dev/null 2> errors
  # debugfs exits with 0 whatever happens, and always prints its version.
  if grep -v '^debugfs [0-9]' errors >&2; then exit 1; fi
  debian e2fsck -f -n "$1?offset=$2" > errors 2>&1 || { cat errors >&2; exit 1; }
}

# vfat DISK OFFSET BYTES PLACE SERIAL [ARGUMENT…]
vfat() {
  local kind path
  take "$4" "$3"
  # In a file of its own: mkfs.fat chooses the kind of FAT by the size of the whole file.
  truncate -s "$3" volume
  debian mkfs.fat --invariant "${@:6}" -i "$5" volume > /dev/null
  put "$1" "$2" if=volume
  rm volume
  # mcopy would take directories in the host's order.
  find part -mindepth 1 -printf '%P\0' | sort -z | while read -r -d '' path; do
    kind=$(stat -c %F "part/$path")
    case $kind in
      directory) mmd -i "$1@@$2" "::$path" ;;
      regular*) mcopy -i "$1@@$2" "part/$path" "::$path" ;;
      *) unfit "$4/$path is a $kind, which vfat does not have" ;;
    esac < /dev/null
  done
  forget "$4"
}

# swap DISK OFFSET BYTES UUID
swap() {
  truncate -s "$3" volume
  debian mkswap --quiet --pagesize 4096 --uuid "$4" volume
  put "$1" "$2" if=volume count=1
  rm volume
}

patch() { dd of="$1" oflag=seek_bytes seek="$2" conv=notrunc status=none; }
# mark DISK OWNER ROLE: what imagegen-mark reads. No order has made this disk, so it has no nonce.
mark() { printf 'IMAGEGEN-%s\n' "OWNER $2" 'STATE installed' ${3:+"ROLE $3"} | patch "$1" $((255 * 4096)); }
# Eight bytes, the lowest first.
sector() {
  local shift
  for shift in {0..56..8}; do printf %b "\\x$(printf %02x $(($1 >> shift & 255)))"; done
}

# bios DISK SECTOR ESP-NUMBER: what grub-install does, which needs a device.
bios() {
  debian grub-mkimage -d tools/i386-pc -O i386-pc -p "(,gpt$3)/grub" -o core.img biosdisk part_gpt fat normal linux boot serial terminal
  # The code in the MBR knows the first sector of core.img, and that knows where the others are.
  head -c 440 tools/i386-pc/boot.img | patch "$1" 0
  sector "$2" | patch "$1" $((0x5c))
  patch "$1" $(($2 * 512)) < core.img
  sector $(($2 + 1)) | patch "$1" $(($2 * 512 + 0x1f4))
}

# qcow2 DISK FILE
qcow2() {
  step "converting to qcow2"
  qemu-img convert -f raw -O qcow2 "$1" "$2"
}

# shellcheck disable=SC1091
source ./layout
step "writing to the disk"
