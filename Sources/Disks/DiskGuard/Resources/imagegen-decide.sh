#!/bin/sh
# imagegen-decide [NONCE [resumed]]: the rule for wiping. For each disk that imagegen-fit has matched, it writes a line
# `DISK NAME DEVICE format|keep` to `decided`, or prints why that disk must stay as it is, and exits with 1. It writes to no
# disk. `resumed` says that the order with this nonce has begun an installation and not finished it. Written by imagegen.
# With IMAGEGEN_ONLY_BLANK, even the system disk must be blank or named.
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
has_clear_ends() { ends_are_all '\000' || ends_are_all '\377'; }
marked() { printf '%s\n' "$mark" | sed -n "s/^IMAGEGEN-$1 //p"; }
is_kept() { imagegen-fact keep | cut -d ' ' -f 1 | grep -q -x -F -e "$1"; }
is_in_profile() { cut -d ' ' -f 1 "$run/matched" | grep -q -x -F -e "$1"; }
has_identity() { [ "$(column "$disk" 3 < "$run/wanted")" != - ] || [ "${device#/dev/disk/by-id/}" != "$device" ]; }

# Prints a signature that blkid passes over: a damaged one, the copy of a table, or that of a lost first partition.
remains() (
  signatures=$(wipefs --no-act --force --parsable "$devices/$name" 2> /dev/null) && probe "$devices/$name" --offset 1048576 || exit
  {
    printf '%s\n' "$signatures" | sed '/^#/d; s/.*,//'
    field TYPE
    is_named "$disk" || marked OWNER | sed 's/^/the mark of /'
  } | sed -n '/./{p;q;}'
)
# Whether data without any signature saves this disk. An unfinished order may have left such data itself.
needs_clear_ends() {
  [ -z "${IMAGEGEN_ONLY_BLANK:-}" ] || return 0
  for other in "$disk" $(column "$disk" 2 < "$run/twins"); do is_kept "$other" && return; done
  [ "$(imagegen-fact unrecognised)" = refuse ] && { [ -z "$resumed" ] || ! has_identity; }
}
# Prints what a disk has of which blkid says nothing, or nothing if it is blank. Fails if that cannot be told.
unrecognised() {
  left=$(remains) || return
  if [ -n "$left" ]; then
    echo "data without a sound partition table or file system (remains of $left)"
  elif needs_clear_ends && ! has_clear_ends; then
    ends > /dev/null && echo "data without a partition table or a signature"
  fi
}
# Prints the commands that make the disk blank.
erasure() {
  zero="dd if=/dev/zero of=/dev/$name bs=512 conv=notrunc,fsync"
  echo "wipefs --all --force /dev/$name && $zero count=16384 && $zero count=2048 seek=$(last_mebibyte)"
}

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
# Prints the disk of the profile whose signature it has.
signed_as() {
  [ -n "$signer" ] || return 1
  for own in $(cut -d ' ' -f 1 "$run/matched"); do
    printf %s "$owner $own 0 $purpose" | sha256sum | sed 's/./8/13; s/./8/17' | grep -q "^$signer" && echo "$own" && return
  done
  return 1
}
was_written_for_this_order() {
  [ -n "$nonce" ] || return 1
  [ -n "$order" ] && [ "${nonce#"$order"}" != "$nonce" ] && return
  # Beside a file system without partitions, a mark is left from an earlier use.
  [ -z "$(field TYPE)" ] && printf '%s\n' "$mark" | grep -q -x -e "IMAGEGEN-NONCE $nonce" -e "IMAGEGEN-FORMER $nonce"
}

# Prints the label of the first partition, from the table and from its copy, for sectors of 512 and of 4096 bytes.
first_labels() {
  for start in 2 16 $(($(last_mebibyte) + 2015)) $(($(last_mebibyte) + 2008)); do
    sectors "$start" 1 | head -c 128 | tail -c 72 | tr -c -d ' -~'
    echo
  done
}
# Prints the disk of the profile that gets such a label. The longest beginning wins: there may be `data` and `data-2`.
labelled_as() {
  { imagegen-fact label; sed 's/ .*//; s/.*/& disk-&-/' "$run/matched"; } | LABELS=$(first_labels) awk '
    { start = substr($0, length($1) + 2) }
    index("\n" ENVIRON["LABELS"], "\n" start) && length(start) > longest { longest = length(start); disk = $1 }
    END { if (longest) print disk; else exit 1 }'
}
# Prints the role that the disk was formatted for, as a mark has it. Marks of 0.3.0 have none.
former_role() {
  if [ -n "$(field TYPE)" ]; then signed_as; return; fi
  marked ROLE | grep . || labelled_as || signed_as || {
    # It may be a disk with `keep` that the profile has renamed since.
    [ -n "$mark" ] && [ -n "$(imagegen-fact keep)" ] && first_labels | sed -n 's/^disk-\([^ ]*\)-[^ ]*$/\1/p' | head -n 1
  }
}
# Prints why a further disk must not be formatted in the place of another disk.
other_role() {
  role=$(former_role) system=$(imagegen-fact system)
  former=${role% keep}
  case $former in '' | "$disk" | "$system") return 1 ;; esac
  back="put it back in its place, or correct the profile"
  if is_kept "$former"; then
    echo "disk $disk ($name) is the kept disk $former; $back; to erase it, remove keep and use --wipe $former$(
      [ "$disk" = "$system" ] || echo " --wipe $disk")"
  elif [ "$former" != "$role" ] && ! is_in_profile "$former"; then
    echo "disk $disk ($name) was kept as disk $former; take it out, or list it with keep: true; if its data may go, run $(erasure)"
  elif [ "$disk" != "$system" ] || is_named "$disk" || { is_in_profile "$former" && is_named "$former"; }; then
    return 1
  else
    echo "disk $disk ($name) was the further disk $former; $back; to format it, use --wipe $disk"
  fi
}
# Prints why the disk is another node's. A node that was renamed finds its own disks so.
other_owner() {
  was=$(marked OWNER)
  if [ "$owner" = / ] || [ "$was" = "$owner" ]; then
    return 1
  elif [ -z "$was" ]; then
    [ -n "$signer" ] && ! signed_as > /dev/null || return 1
    echo "$name was laid out for another node, or for a node or disk that has been renamed;" \
      "take it out, or list it with keep: true; if $owner may erase it, run $(erasure)"
  elif role=$(former_role) && { [ "${role% keep}" != "$role" ] || is_kept "$role"; }; then
    echo "$name belongs to $was as its kept disk ${role% keep};" \
      "put it back in its place, or list it with keep: true; if its data may go, run $(erasure)"
  else
    forget="dd if=/dev/zero of=/dev/$name bs=4096 seek=255 count=1"
    [ ! -x "$(command -v imagegen-forget)" ] || forget="imagegen-forget $name"
    [ -z "$signer" ] || forget=$(erasure)
    echo "$name belongs to $was; to save its data, take it out; if $was was renamed to $owner, or $owner may erase it, run $forget"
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

unreadable() { echo "disk $disk ($name) $1; check its cable, or replace it"; }

# The three that follow print `format`, `keep`, or a reason.
verdict_with_keep() {
  if [ -z "$content" ] && ! unknown=$(unrecognised); then
    unreadable "is to be kept, but it cannot be read"
  elif [ -z "$content" ] && [ -z "$unknown" ]; then
    other_owner || echo format
  elif twin=$(column "$disk" 2 < "$run/twins" | grep -m 1 .); then
    echo "disk $disk ($name) is to be kept, but only its name tells it from disk $twin;" \
      "set their serial numbers; to erase it, remove keep and use --wipe $disk"
  elif [ -z "$content" ]; then
    echo "disk $disk ($name) is to be kept, but it has $unknown; repair it with gdisk or fsck, or take it out of the profile;" \
      "to erase it, remove keep and use --wipe $disk; or, with keep, run $(erasure)"
  elif reason=$(difference); then
    echo "disk $disk ($name) is to be kept, but $reason; correct the profile, or repair the disk;" \
      "to erase it, remove keep and use --wipe $disk"
  else
    echo keep
  fi
}
verdict_without_keep() {
  twin='' saving="to keep a disk with volumes of its own, set keep: true"
  [ -n "$content" ] || saving="to save its data, take it out of the profile"
  [ "$disk" != "$(imagegen-fact system)" ] || saving="a machine that has booted without a boot server gives only blank disks"
  if other_owner || other_role; then
    return
  elif is_named "$disk"; then
    echo format
  elif [ "$disk" = "$(imagegen-fact system)" ] && [ -z "${IMAGEGEN_ONLY_BLANK:-}" ] && { [ -n "$resumed" ] || ! twin=$(unnamed_twin); }; then
    echo format
  elif [ -z "$content" ] && ! content=$(unrecognised); then
    unreadable "cannot be read, so nobody knows what is on it"
  elif [ -z "$content" ]; then
    echo format
  elif [ -n "$twin" ]; then
    echo "disk $disk ($name) has $content, and only its name tells it from disk $twin; set their serial numbers, or use --wipe $disk"
  else
    echo "disk $disk ($name) has $content; to format it, use --wipe $disk; $saving"
  fi
}
verdict() {
  if ! is_readable "$name" || ! probe "$devices/$name" || ! mark=$(imagegen-mark "$name"); then
    unreadable "cannot be read, so nobody knows what is on it"
    return
  fi
  content=$(field TYPE | grep . || field PTTYPE | sed 's/.*/a partition table/')
  read_signature
  if ! was_written_for_this_order; then
    if is_kept "$disk"; then verdict_with_keep; else verdict_without_keep; fi
  elif [ -n "$resumed" ]; then
    other_owner || echo format
  else
    echo "$name was wiped with this permission before; to install the machine again, arm it again or make a new ISO image"
  fi
}

rm -f "$run/decided"
reasons='' decided=''
while read -r disk name device; do
  said=$(verdict)
  case $said in
    format | keep) decided="$decided$disk $name $device $said
" ;;
    *) reasons="$reasons${said:-disk $disk ($name) could not be examined}
" ;;
  esac
done < "$run/matched"
case $(imagegen-fact source):$reasons in
  medium:*--wipe*) echo "--wipe or a changed profile needs a new ISO image, from imagegen image $owner --format iso" ;;
esac
printf %s "$reasons"
[ -z "$reasons" ] && printf %s "$decided" > "$run/decided"
