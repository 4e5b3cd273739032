#!/bin/sh
# imagegen-fit MEMORY: reads what imagegen-disks writes, and says why this machine is not the one of the profile.
# Exits with 1 if there is a reason. Leaves the name of the first disk in `target`, those of all in `matched`, and in `twins`
# the pairs of the profile's disks that only the kernel's names tell apart. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
firmware=${IMAGEGEN_FIRMWARE:-/sys/class/dmi/id}
block=${IMAGEGEN_BLOCK:-/sys/block}
cat > "$run/found"
# The stick that the machine has booted from is never a target.
if [ -n "$(imagegen-fact medium)" ]; then
  for name in $(imagegen-medium); do sed -i "/^$name /d" "$run/found"; done
fi
rm -f "$run/target"
: > "$run/matched"
: > "$run/twins"
: > "$run/plain"
unfit=0
wrong() { echo "$*"; unfit=1; }
plain() { tr -d ' \n\000'; }
lower() { printf %s "$1" | tr '[:upper:]' '[:lower:]'; }
# Firmware and kernel keep some of the memory for themselves.
wanted=$(imagegen-fact memory)
if [ -n "$wanted" ] && [ "$1" -lt $((wanted / 8 * 7)) ]; then
  wrong "it has $1 bytes of memory, and the profile says $wanted"
fi
# Firmware, iPXE and Linux do not always agree on the byte order of a UUID's first three fields.
swapped() { echo "$1" | sed -E 's/^(..)(..)(..)(..)-(..)(..)-(..)(..)-/\4\3\2\1-\6\5-\8\7-/'; }
for fact in uuid serial; do
  wanted=$(imagegen-fact "$fact" | plain)
  [ -n "$wanted" ] || continue
  found=$(plain < "$firmware/product_$fact" 2> /dev/null)
  if [ "$fact" = uuid ] && [ "$(swapped "$(lower "$found")")" = "$(lower "$wanted")" ]; then continue; fi
  [ "$(lower "$found")" = "$(lower "$wanted")" ] || wrong "its firmware has the $fact ${found:-none}, and the profile says $wanted"
done
# No boot server has recognised this machine, and a medium fits into any.
if [ "$(imagegen-fact source)" = medium ] && ! cat "${IMAGEGEN_SYS:-/sys}"/class/net/*/address | grep -q -x -F -e "$(imagegen-fact mac)"; then
  wrong "it has no network card with the MAC address $(imagegen-fact mac | head -n 1)"
fi
# is_about FOUND STATED: a tenth more allows for sizes that were stated in GB or TB. A disko file may state none, which is 0.
is_about() { [ "$1" -gt 0 ] && { [ "$2" = 0 ] || { [ "$1" -ge "$2" ] && [ "$1" -le $(($2 + $2 / 10)) ]; }; }; }
is_known_by_size() { [ "$serial" = - ] && [ "${device#/dev/disk/by-id/}" = "$device" ]; }
world_wide_name() { cat "$block/$1/wwid" "$block/$1/device/wwid" 2> /dev/null | grep -m 1 -E '^(naa|eui)[.]'; }
# Whether the disks with the profile's path, or else with its serial number, are all one.
has_several_paths() {
  [ "$(
    while read -r other number _; do
      if [ "$count" = 0 ]; then [ "$number" = "$serial" ]; else imagegen-is "$other" "$number" "$device"; fi || continue
      world_wide_name "$other" || echo "$other"
    done < "$run/found" | sort -u | wc -l
  )" -eq 1 ]
}
imagegen-fact disk > "$run/wanted"
while read -r disk device serial bytes; do
  count=0
  # The volumes of one RAID controller and the namespaces of one NVMe disk share a serial number: the path decides then.
  sharing=$(cut -d ' ' -f 2 "$run/found" | grep -c -x -F -e "$serial")
  while read -r other number room; do
    [ "$serial" = - ] || [ "$number" = "$serial" ] || continue
    # A world wide name decides also if the disk that it names is missing, and another volume has the serial number.
    named=
    case $device in */wwn-0x* | */scsi-3* | */nvme-eui.*) named=$(world_wide_name "$other") ;; esac
    if [ "$serial" = - ] || [ "$sharing" -gt 1 ] || [ -n "$named" ]; then imagegen-is "$other" "$number" "$device" || continue; fi
    count=$((count + 1)) name=$other size=$room own=$number
  done < "$run/found"
  if [ "$count" = 1 ]; then
    if [ "$size" -lt "$bytes" ]; then
      wrong "disk $disk ($name) has $size bytes, and the profile says $bytes"
    elif is_known_by_size && ! is_about "$size" "$bytes"; then
      wrong "disk $disk ($name) has $size bytes, and the profile says $bytes; without a serial number, its size must match;" \
        "set its serial, or correct its size"
    elif grep -q -s -x 1 "$block/$name/ro" && ! imagegen-fact keep | cut -d ' ' -f 1 | grep -q -x -F -e "$disk"; then
      wrong "disk $disk ($name) is read-only; remove its write protection, or replace it"
    elif grep -q " $name " "$run/matched"; then
      wrong "disk $disk ($name) is also another disk of the profile"
    else
      printf '%s\n' "$disk $name $device" >> "$run/matched"
      if is_known_by_size && [ "$device" = "/dev/$name" ]; then echo "$disk $name $own $bytes" >> "$run/plain"; fi
      [ -e "$run/target" ] || echo "$name" > "$run/target"
    fi
  elif [ "$count" = 0 ] && [ "$sharing" = 1 ]; then
    wrong "disk $disk ($device) is not there; another disk has the serial number $serial"
  elif [ "$count" -gt 1 ] || [ "$sharing" -gt 1 ]; then
    if has_several_paths; then
      wrong "disk $disk has several paths, and multipath is unsupported; disconnect all but one, or use a local disk"
    else
      wrong "several disks match disk $disk; set its device to a path with the world wide name"
    fi
  else
    if [ "$serial" != - ]; then
      wrong "disk $disk with serial number $serial is not there; there are: $(cut -d ' ' -f 2 "$run/found" | tr '\n' ' ')"
    else
      wrong "disk $disk ($device) is not there; serial numbers: $(cut -d ' ' -f 2 "$run/found" | tr '\n' ' ')"
    fi
  fi
done < "$run/wanted"
stable_path() { imagegen-id "$1" "$2" | sed "s|^|; $1 is /dev/disk/by-id/|"; }
# The kernel's names follow the order in which it finds the disks, so such a name may mean any disk of that size.
while read -r disk name own bytes; do
  while read -r other number room; do
    if [ "$other" = "$name" ] || ! is_about "$room" "$bytes" || { [ "$own" = none ] && [ "$number" != none ]; }; then continue; fi
    if twin=$(grep -F " $other " "$run/plain"); then
      echo "$disk ${twin%% *}" >> "$run/twins"
    elif ! grep -q -F " $other " "$run/matched"; then
      wrong "disk $disk may be $name or $other, which have about the same size; set its serial, or its device to a path in /dev/disk/by-path$(
        stable_path "$name" "$own")$(stable_path "$other" "$number")"
      break
    fi
  done < "$run/found"
done < "$run/plain"
[ "$unfit" = 0 ] || exit 1
imagegen-sectors --check || unfit=1
imagegen-names || unfit=1
exit $unfit
