#!/bin/bash
# Runs at the first boot, before sshd: makes the account, whose home may be on a disk that the installer has left alone.
# In a disk image it also makes what every copy needs for itself, and what only root can make. After a power failure it
# runs again. Written by imagegen.
# shellcheck disable=SC2154,SC1091  # first-boot
set -euo pipefail
state=/var/lib/imagegen-os key=/etc/ssh/ssh_host_ed25519_key
source $state/first-boot

finish_image() {
  rm -f $key $key.pub
  ssh-keygen -q -t ed25519 -N '' -f $key
  if [[ -e $state/capabilities ]]; then
    while read -r line; do setcap "${line##* }" "${line% *}"; done < $state/capabilities
  fi
  if [[ -n $boot_modules$resume ]]; then
    tr ' ' '\n' <<< "$boot_modules" >> /etc/initramfs-tools/modules
    echo "RESUME=${resume:-none}" > /etc/initramfs-tools/conf.d/resume
    update-initramfs -u
  fi
}

/usr/local/lib/imagegen/add-account "$user" <<< "$authorized_keys"
[[ -z ${is_image:-} ]] || finish_image
sync
rm $state/first-boot
sync $state
