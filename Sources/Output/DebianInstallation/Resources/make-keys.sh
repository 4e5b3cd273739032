#!/bin/bash
# Runs at the first boot, before any service: makes the keys that packages would have made when they were installed.
# After a power failure it runs again. Written by imagegen.
set -euo pipefail
list=/var/lib/imagegen-os/missing-keys
while read -r key; do
  case $key in
    /etc/ssl/private/ssl-cert-snakeoil.key) make-ssl-cert generate-default-snakeoil --force-overwrite ;;
    /etc/bind/rndc.key) rndc-confgen -a -q && chown bind:bind "$key" && chmod 640 "$key" ;;
  esac < /dev/null
done < $list
sync
rm $list
