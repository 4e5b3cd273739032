#!/bin/bash
# Runs at every boot, before sshd. Written by imagegen.
set -euo pipefail
read -r table nonce identity < /var/lib/imagegen-os/order
# The power may have failed between the boot loader and the installer's own mark. A system that has run is never wiped
# for the same order again.
mark=/usr/local/lib/imagegen/imagegen-mark
for disk in $(lsblk --nodeps --noheadings --output NAME); do
  [[ $(blkid --probe --output value --match-tag PTUUID "/dev/$disk" 2> /dev/null) == "$table" ]] || continue
  if [[ $($mark "$disk") == *"NONCE $nonce"*"STATE installing"* ]]; then $mark "$disk" "$nonce" "$identity" installed; fi
done
read -r _ key _ < <(ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub)
mkdir -p /etc/issue.d
{
  echo "IMAGEGEN-HOSTKEY ${identity#*/}=$key"
  if [[ ! -e /usr/local/bin/imagegen-install ]]; then
    echo "IMAGEGEN-WAITING for release and secrets: imagegen deploy ${identity%/*} --pin ${identity#*/}=$key --yes"
  fi
} | tee /etc/issue.d/imagegen.issue
