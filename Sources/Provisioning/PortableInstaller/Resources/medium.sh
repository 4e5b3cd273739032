#!/bin/sh
# imagegen-medium: the names of the drives that hold the medium of this boot. Written by imagegen.
label=$(imagegen-fact medium)
for disk in "${IMAGEGEN_BLOCK:-/sys/block}"/*; do
  name=${disk##*/}
  case $name in loop* | ram* | zram* | fd* | dm-* | md*) continue ;; esac
  # The volume identifier of ISO 9660: 32 bytes from byte 32808 on.
  found=$(dd if="${IMAGEGEN_DEVICES:-/dev}/$name" bs=8 skip=4101 count=4 2> /dev/null | tr -d '\000')
  if [ "$found" = "$label" ]; then echo "$name"; fi
done
