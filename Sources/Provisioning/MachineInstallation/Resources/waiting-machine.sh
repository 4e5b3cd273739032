#!/bin/sh
# waiting-machine DISK NAMED: prints what a machine that is about to be installed says of itself, if the devices in NAMED may
# be wiped. Changes nothing.
run=/run/imagegen
. /etc/os-release
if [ "$ID" = imagegen ]; then
  echo system image
  echo "node $(imagegen-fact fleet)/$(imagegen-fact node)"
  imagegen-fact disk | cut -d ' ' -f 2 | sed 's/^/disk /'
  imagegen-fact source | sed 's/^/source /'
  echo "order $(imagegen-order)"
  # Debian's installer follows its order alone.
  if grep -q ' imagegen.install=' /proc/cmdline; then repeat=--repeatable && echo debian yes; else export IMAGEGEN_WIPE="$2"; fi
  [ -e $run/claimed ] || imagegen-claim --check $repeat 2>&1 | sed 's/^\(imagegen-claim: \)*/refusal /'
  imagegen-mark "$(cat $run/target)"
elif [ -e $run/carried ] && [ -e $run/claimed ]; then
  echo system carried
elif [ "$VARIANT_ID" = installer ]; then
  echo system installer
  echo "serial $(lsblk --nodeps --noheadings --output SERIAL "$1" | tr -d '[:space:]')"
  dd if="$1" bs=4096 skip=255 count=1 | tr -d '\000' | grep -a '^IMAGEGEN-'
fi
tr ' ' '\n' < /proc/cmdline | sed -n 's/^imagegen\.wipe=//p' | tr , '\n' | sed 's/^/ordered /'
[ -d /sys/firmware/efi ] && echo firmware uefi || echo firmware bios
