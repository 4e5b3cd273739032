#!/bin/sh
# imagegen-mark DISK [NONCE OWNER STATE [ISSUED [ROLE]]]: what a disk remembers of being wiped: for which nonces, whose it is, a
# number of the installation's own, whether that ended, and when an order without a boot server was given. Writes it with NONCE.
# The role of a further disk is its name in the profile, and then `keep` if it has that. Written by imagegen.
# The mark is in the eight sectors before the first partition of every layout. Partitioning writes the first 34 sectors and
# the last 33, and disko no more than the first 440 bytes and the signatures of file systems: so the mark outlives the wipe
# that it allowed.
disk=${IMAGEGEN_DEVICES:-/dev}/$1
# 4096 bytes from sector 2040 on.
test "${IMAGEGEN_DISK_TEST:--b}" "$disk" || { echo "imagegen-mark: $disk is no disk" >&2; exit 7; }
read_mark() { dd if="$disk" bs=4096 skip=255 count=1 2> /dev/null | tr -d '\000' | grep '^IMAGEGEN-'; }
if [ $# -lt 2 ]; then
  read_mark
  exit 0
fi
number=$(read_mark | sed -n 's/^IMAGEGEN-NUMBER //p')
if [ "$4" != installed ] || [ -z "$number" ]; then number=$(head -c 8 /dev/urandom | od -A n -t x1 | tr -d ' \n'); fi
issued=${5:-}
if [ "$4" = installed ] && read_mark | grep -q -x "IMAGEGEN-NONCE $2"; then issued=$(read_mark | sed -n 's/^IMAGEGEN-ISSUED //p'); fi
former=$(read_mark | sed -n 's/^IMAGEGEN-\(NONCE\|FORMER\) //p' | grep -v -x -F -e "$2" | head -n 70)
text=$(
  printf 'IMAGEGEN-NONCE %s\nIMAGEGEN-NUMBER %s\nIMAGEGEN-OWNER %s\nIMAGEGEN-STATE %s\n' "$2" "$number" "$3" "$4"
  [ -z "$issued" ] || echo "IMAGEGEN-ISSUED $issued"
  [ -z "${6:-}" ] || echo "IMAGEGEN-ROLE $6"
  for nonce in $former; do echo "IMAGEGEN-FORMER $nonce"; done
)
# The same in the form that GRUB reads, for a medium that was left in the machine. Only a first disk knows its order's time.
if [ "$4" = installing ]; then begun=$2 spent=$former; else begun='' spent="$2 $former"; fi
# shellcheck disable=SC2086  # several nonces
header=$(printf '# GRUB Environment Block\nimagegen_begun=%.16s\nimagegen_first=%s\nimagegen_spent=%.204s' \
  "$begun" "${issued:+yes}" "$(printf '%.16s ' $spent)")
# bash writes line by line, and without fullblock dd would take only the lines that have arrived.
printf '%s\n' "$header
$text" | dd of="$disk" bs=4096 seek=255 count=1 iflag=fullblock conv=sync,notrunc,fsync 2> /dev/null || exit 7
[ "$(read_mark)" = "$text" ] || exit 7
