#!/bin/sh
# imagegen-decide [NONCE [resumed]]: the rule for wiping. For each disk that imagegen-fit has matched, it writes a line
# `DISK NAME DEVICE format|keep` to `decided`, or prints why that disk must stay as it is, and exits with 1. It writes to no
# disk. `resumed` says that the order with this nonce has begun an installation and not finished it. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen} devices=${IMAGEGEN_DEVICES:-/dev} block=${IMAGEGEN_BLOCK:-/sys/block}
nonce=${1:-} resumed=${2:-}
owner=$(imagegen-fact fleet)/$(imagegen-fact node)
# An order names disks on the kernel's command line; a command that logs in does so in a variable or a file.
named=$({
  tr ' ' '\n' < "${IMAGEGEN_CMDLINE:-/proc/cmdline}" | sed -n 's/^imagegen\.wipe=//p' | tr , '\n'
  printf '%s\n' "${IMAGEGEN_WIPE:-}"
  cat "$run/wipe"
} 2> /dev/null)
is_named() { printf '%s\n' "$named" | grep -q -x -F -e "$1" -e "$(column "$1" 3 < "$run/matched")"; }
# column KEY NUMBER: that word of the lines that begin with the key.
column() { KEY=$1 awk -v number="$2" '$1 == ENVIRON["KEY"] { print $number }'; }

# probe DEVICE [OPTION…]: fails unless `field` can tell what is there.
probe() {
  found=$(blkid --probe --output export "$@" 2> /dev/null)
  case $? in 0 | 2) ;; 8) found='TYPE=several signatures' ;; *) return 1 ;; esac
}
field() { printf '%s\n' "$found" | sed -n "s/^$1=//p"; }
# blkid says the same of a disk that it cannot read as of a blank one. Signatures are at both ends.
is_readable() {
  last=$(($(column "$1" 3 < "$run/found") / 65536 - 16))
  dd if="$devices/$1" of=/dev/null bs=65536 count=16 2> /dev/null &&
    dd if="$devices/$1" of=/dev/null bs=65536 count=16 skip=$((last > 0 ? last : 0)) 2> /dev/null
}

sectors() { dd if="$devices/$name" bs=512 skip="$1" count="$2" 2> /dev/null; }
last_mebibyte() { echo $(($(column "$name" 3 < "$run/found") / 512 - 2048)); }
# Prints the first 2 MiB and the last one. disko's guard marks and names a disk that it finds blank, and may run again.
ends() {
  if [ -n "$mark" ] && is_named "$disk"; then sectors 0 2040; else sectors 0 2048; fi &&
    sectors 2048 2048 && sectors "$(last_mebibyte)" 2048
}
# Without that byte, only the status of the reading may be left.
ends_are_all() { [ "$({ ends; printf %s $?; } | tr -d "$1" | tr -c 0 x)" = 0 ]; }
# blkid is also silent about a damaged table, and about encrypted data without a header.
is_blank() { [ -z "$content" ] && { ends_are_all '\000' || ends_are_all '\377'; }; }
is_to_be_kept() { imagegen-fact keep | cut -d ' ' -f 1 | grep -q -x -F -e "$disk"; }

# Sets `signer` and `order` from the UUID that imagegen gives a disk without partitions, and the table of a disk image:
# its first digits stand for the node and the disk, and its last for the order.
read_signature() {
  signer='' order='' purpose=content
  uuid=$(field UUID | tr -d - | tr A-F a-f) label=$(field LABEL)
  [ -n "$(field TYPE)" ] || uuid=$(field PTUUID | tr -d -) purpose=table
  case $(field TYPE):$label in
    vfat:IG?????????) signer=$uuid order=${label#IG} && return ;;
    # mdadm's own UUIDs have no version, and so may look like ours.
    linux_raid_member:any:*) ;;
    linux_raid_member:*) return ;;
  esac
  case $uuid in
    *[!0-9a-f]*) ;;
    ????????????8???8???????????????) signer=${uuid%????????????} order=${uuid#????????????????????} ;;
  esac
}
has_own_signature() {
  for own in $(cut -d ' ' -f 1 "$run/matched"); do
    printf %s "$owner $own 0 $purpose" | sha256sum | sed 's/./8/13; s/./8/17' | grep -q "^$signer" && return
  done
  return 1
}
was_written_for_this_order() {
  [ -n "$nonce" ] || return 1
  [ -n "$order" ] && [ "${nonce#"$order"}" != "$nonce" ] && return
  # Beside a file system without partitions, a mark is left from an earlier use.
  [ -z "$(field TYPE)" ] && printf '%s\n' "$mark" | grep -q -x -e "IMAGEGEN-NONCE $nonce" -e "IMAGEGEN-FORMER $nonce"
}
# Prints why the disk is another node's.
other_owner() {
  was=$(printf '%s\n' "$mark" | sed -n 's/^IMAGEGEN-OWNER //p')
  erase="wipefs --all --force /dev/$name"
  if [ "$owner" = / ] || [ "$was" = "$owner" ]; then
    return 1
  elif [ -n "$was" ]; then
    forget="dd if=/dev/zero of=/dev/$name bs=4096 seek=255 count=1"
    [ ! -x "$(command -v imagegen-forget)" ] || forget="imagegen-forget $name"
    echo "$name belongs to $was; if $owner may have it, run $forget${signer:+ && $erase}"
  else
    [ -n "$signer" ] && ! has_own_signature || return 1
    echo "$name was laid out for another node, or for a disk of another name; if $owner may erase it, run $erase"
  fi
}

# Prints how a disk that is to be kept differs from the profile: the system could not mount it.
difference() {
  imagegen-fact keep | while read -r kept number wanted; do
    [ "$kept" = "$disk" ] || continue
    if [ "$number" = 0 ]; then
      [ "$(field TYPE)" = "$wanted" ] || echo "it has $content, and the profile says $wanted without partitions"
    elif ! part=$(grep -l -s -x "$number" "$block/$name"/*/partition); then
      echo "it has $content, and no partition $number"
    elif [ "$wanted" = - ]; then
      continue
    elif ! probe "$devices/$name" --offset $(($(cat "${part%/*}/start") * 512)) --size $(($(cat "${part%/*}/size") * 512)); then
      echo "its partition $number cannot be read"
    elif [ "$(field TYPE)" != "$wanted" ]; then
      echo "its partition $number has $(field TYPE | grep . || echo nothing), and the profile says $wanted"
    fi
  done | grep -m 1 .
}

# Prints a disk of the profile that the kernel may have given this disk's name, and that the order does not name.
unnamed_twin() {
  for other in $(column "$disk" 2 < "$run/twins"); do is_named "$other" || { echo "$other"; return; }; done
  return 1
}

# Prints `format`, `keep`, or a reason.
verdict() {
  if ! is_readable "$name" || ! probe "$devices/$name" || ! mark=$(imagegen-mark "$name"); then
    echo "disk $disk ($name) cannot be read, so nobody knows what is on it"
    return
  fi
  content=$(field TYPE | grep . || field PTTYPE | sed 's/.*/a partition table/')
  read_signature
  is_ours=
  if was_written_for_this_order; then
    [ -n "$resumed" ] || { echo "$name was given for this nonce before"; return; }
    is_ours=yes
  fi
  if is_to_be_kept && [ -z "$is_ours" ] && ! is_blank; then
    if twin=$(column "$disk" 2 < "$run/twins" | grep -m 1 .); then
      echo "disk $disk ($name) is to be kept, but only its name tells it from disk $twin; set their serial numbers"
    elif [ -z "$content" ] && ! ends > /dev/null; then
      echo "disk $disk ($name) is to be kept, but it cannot be read"
    elif [ -z "$content" ]; then
      zero="dd if=/dev/zero of=/dev/$name bs=512 conv=notrunc,fsync"
      echo "disk $disk ($name) is to be kept, but it has data without a partition table or a signature;" \
        "repair it with gdisk or fsck, or take it out of the profile;" \
        "if its data may go, run $zero count=4096 && $zero count=2048 seek=$(last_mebibyte)"
    elif reason=$(difference); then
      echo "disk $disk ($name) is to be kept, but $reason; correct the profile, or remove keep and use --wipe $disk"
    else
      echo keep
    fi
  elif other_owner; then
    return
  elif [ -z "$content" ] || [ -n "$is_ours" ] || is_named "$disk"; then
    echo format
  elif [ "$disk" != "$(imagegen-fact system)" ]; then
    echo "disk $disk ($name) has $content; to format it, use --wipe $disk; to keep a disk with volumes of its own, set keep: true"
  elif [ -z "$resumed" ] && twin=$(unnamed_twin); then
    echo "disk $disk ($name) has $content, and only its name tells it from disk $twin; set their serial numbers, or use --wipe $disk"
  else
    echo format
  fi
}

rm -f "$run/decided"
status=0 decided=
while read -r disk name device; do
  said=$(verdict)
  case $said in
    format | keep) decided="$decided$disk $name $device $said
" ;;
    *) printf '%s\n' "${said:-disk $disk ($name) could not be examined}" && status=1 ;;
  esac
done < "$run/matched"
[ "$status" = 0 ] && printf %s "$decided" > "$run/decided"
