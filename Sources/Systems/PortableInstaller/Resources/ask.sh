#!/bin/sh
# imagegen-ask FILE: asks on every console for the disk passphrase that belongs into this file, until the file exists.
# Written by imagegen.
file=$1
umask 077
mkdir -p "${file%/*}"
ask() {
  stty sane -echo
  while :; do
    printf '\nIMAGEGEN-PASSPHRASE %s of %s: ' "${file##*/}" "$(imagegen-fact node)"
    IFS= read -r first || return
    [ -n "$first" ] || continue
    # Nothing here knows the right one, and a slip would lock the disk for good.
    printf '\nIMAGEGEN-PASSPHRASE again: '
    IFS= read -r second || return
    [ "$first" != "$second" ] || break
    printf '\nThey differ.'
  done
  echo
  printf %s "$first" > "$file.$1" && mv "$file.$1" "$file"
}
readers=
for console in $(cat "${IMAGEGEN_SYS:-/sys}/class/tty/console/active"); do
  ask "$console" <> "${IMAGEGEN_DEVICES:-/dev}/$console" >&0 2> /dev/null &
  readers="$readers $!"
done
until [ -e "$file" ]; do sleep 1; done
# shellcheck disable=SC2086  # several processes
kill $readers 2> /dev/null
exit 0
