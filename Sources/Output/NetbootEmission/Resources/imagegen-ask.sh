#!/bin/sh
# imagegen-ask passphrase|consent FILE: asks on every console until this file exists, and writes the answer to it: a disk's
# passphrase, or the node's name for an order that has expired. Fails if the order changes meanwhile. Written by imagegen.
question=$1 file=$2 node=$(imagegen-fact node)
umask 077
mkdir -p "${file%/*}"
passphrase() {
  stty sane -echo
  while :; do
    printf '\nIMAGEGEN-PASSPHRASE %s of %s: ' "${file##*/}" "$node"
    IFS= read -r answer || return
    [ -n "$answer" ] || continue
    # Nothing here knows the right one, and a slip would lock the disk for good.
    printf '\nIMAGEGEN-PASSPHRASE again: '
    IFS= read -r second || return
    [ "$answer" != "$second" ] || break
    printf '\nThey differ.'
  done
  echo
}
consent() {
  stty sane
  answer=
  until [ "$answer" = "$node" ]; do
    printf '\nIMAGEGEN-CONFIRM to wipe this machine and install %s, type that name: ' "$node"
    read -r answer || return
  done
}
readers=
for console in $(cat "${IMAGEGEN_SYS:-/sys}/class/tty/console/active"); do
  { "$question" && printf %s "$answer" > "$file.$console" && mv "$file.$console" "$file"; } \
    <> "${IMAGEGEN_DEVICES:-/dev}/$console" >&0 2> /dev/null &
  readers="$readers $!"
done
until [ -e "$file" ] || [ "$(imagegen-order || echo same)" != same ]; do sleep 2; done
# shellcheck disable=SC2086  # several processes
kill $readers 2> /dev/null
[ -e "$file" ]
