#!/bin/bash
# The functions that find, before the first write, what would stop the installation or its first boot. None of them writes to
# a disk. Written by imagegen.
debian=/install/lower scratch=/install/scratch
is_older() { ! printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

# check_array_kernel VERSION: a kernel before this version refuses the arrays of any later one.
check_array_kernel() {
  local running installed
  running=$(uname -r)
  for installed in "$debian"/usr/lib/modules/*; do
    if is_older "$running" "$1" || ! is_older "${installed##*/}" "$1"; then continue; fi
    refuse "Linux $running would create RAID arrays that the installed Linux ${installed##*/} cannot open;" \
      "publish the node with a --kernel before $1, such as the one that imagegen boot arm names"
  done
}

check_mapper_target() {
  [[ $'\n'$(dmsetup targets) == *$'\n'"$1 "* ]] ||
    refuse "Linux $(uname -r) cannot create logical volumes of the type $1; publish the node with another --kernel"
}

check_mount_point() {
  [[ ! -L $debian$1 && ! -f $debian$1 ]] || refuse "Debian has a link or a file at the mount point $1; mount that volume elsewhere"
}

# The bytes by which the disks are larger than the profile says.
surplus() {
  awk 'FILENAME ~ /matched$/ { used[$2] = 1 } FILENAME ~ /disks$/ && used[$1] { sum += $3 } FILENAME ~ /wanted$/ { sum -= $4 }
    END { printf "%.0f\n", sum }' /run/imagegen/{matched,disks,wanted}
}
# check_space MOUNT-POINT BYTES grows|fixed DIRECTORY [INNER-MOUNT-POINT…]
check_space() {
  local bytes=$2 needed inner=("${@:5}")
  [[ -d $debian$4 ]] || return 0
  [[ $3 == fixed ]] || bytes=$((bytes + $(surplus)))
  needed=$(du --summarize --block-size=1 "${inner[@]/#/--exclude=$debian}" "$debian${4%/}" | cut -f 1)
  # The file system needs at least a tenth for itself.
  ((needed < bytes * 9 / 10)) ||
    refuse "$1 has $((bytes >> 20))MiB, which is too little for its $((needed >> 20))MiB of files; make that volume larger"
}

# The three functions that follow work on the loop devices in $loops.
try_array() {
  mdadm --create /dev/md/imagegen-trial --quiet --run --force --homehost=any --assume-clean "$@" "${loops[@]}" &&
    mdadm --stop --quiet /dev/md/imagegen-trial
}
try_luks() {
  # The default derivation of the key takes seconds.
  (($# > 0)) || set -- --pbkdf=pbkdf2 --pbkdf-force-iterations=1000
  cryptsetup luksFormat --batch-mode --key-file=- "$@" "${loops[0]}" <<< trial &&
    cryptsetup open --key-file=- "${loops[0]}" imagegen-trial <<< trial && cryptsetup close imagegen-trial
}
# try_file_system FORMAT OPTIONS COMMAND…: OPTIONS has a line for each way to mount it.
try_file_system() {
  local options
  "${@:3}" "${loops[@]}" || return
  [[ -n $2 ]] || return 0
  while read -r options; do
    mount -t "$1" -o "$options,rw,exec" "${loops[0]}" "$scratch/mount" && umount "$scratch/mount" || return
  done <<< "$2"
}

# run_on_loops COUNT BYTES SECTOR-SIZE COMMAND…: prints its errors. It succeeds if the memory was too small to tell.
run_on_loops() {
  local loops=() index status=0
  mkdir -p "$scratch" && mount -t tmpfs -o size=256M trial "$scratch" && mkdir "$scratch/mount" || return
  for ((index = 0; index < $1; index++)); do
    truncate -s "$2" "$scratch/$index" && loops+=("$(losetup --find --show --sector-size "$3" "$scratch/$index")") || return
  done
  "${@:4}" > /dev/null || (($(stat --file-system --format=%a "$scratch") == 0)) || status=1
  losetup --detach "${loops[@]}" && umount --lazy "$scratch" && return $status
} 2>&1
# trial SUBJECT COUNT BYTES SECTOR-SOURCES COMMAND…: runs a step of the layout on sparse files in memory. Small files keep
# that cheap, and the real size is tried only after a failure, as the profile's arguments may need it.
trial() {
  local sector errors
  # shellcheck disable=SC2086  # The sources are several words.
  sector=$(sh /install/sectors $4)
  if (($3 > 1 << 30)) && run_on_loops "$2" $((1 << 30)) "$sector" "${@:5}" > /dev/null; then return; fi
  errors=$(run_on_loops "$2" "$3" "$sector" "${@:5}") && return
  echo "$errors" >&2
  refuse "a trial of $1 has failed with Linux $(uname -r) and sectors of $sector bytes: $(grep -m 1 . <<< "$errors");" \
    "correct its arguments and options in the profile, or use another kernel"
}
