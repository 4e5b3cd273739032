/// What an installed Debian has besides its packages.
enum SystemScripts {
  /// By absolute path.
  static let files = [
    ("/usr/local/sbin/imagegen-update-boot", updateBoot), ("/usr/local/lib/imagegen/started", started),
    ("/etc/kernel/postinst.d/zz-imagegen", hook), ("/etc/kernel/postrm.d/zz-imagegen", hook),
    ("/etc/initramfs/post-update.d/imagegen", hook),
    ("/etc/initramfs-tools/scripts/local-block/imagegen", degradedBoot),
    ("/etc/apt/apt.conf.d/80imagegen", "DPkg::Post-Invoke { \"/usr/local/sbin/imagegen-update-boot\"; };\n"),
    (
      "/etc/ssh/sshd_config.d/imagegen.conf",
      "HostKey /etc/ssh/ssh_host_ed25519_key\nPasswordAuthentication no\n"
    ),
    // After 90 s, a machine with slow devices would stop in an emergency shell that has no login.
    ("/etc/systemd/system.conf.d/imagegen.conf", "[Manager]\nDefaultDeviceTimeoutSec=15min\n"),
    ("/etc/systemd/system/imagegen-os.service", startedUnit),
    ("/etc/systemd/system/imagegen-first-release.service", releaseUnit),
  ]

  private static let hook = "#!/bin/sh\nexec /usr/local/sbin/imagegen-update-boot >&2\n"

  private static let degradedBoot = #"""
    #!/bin/sh
    # Debian starts an array that has lost a disk after 20 s, and gives up on the root after 30 s, even if LUKS and LVM
    # have not had their turn. This starts all three in one round. Written by imagegen.
    [ "$1" != prereqs ] || exit 0
    # shellcheck disable=SC1091
    . /scripts/functions
    [ -e /proc/mdstat ] && [ "$(time_elapsed)" -ge $((${ROOTDELAY:-0} > 30 ? ROOTDELAY * 2 / 3 : 20)) ] || exit 0
    wait_for_udev 60
    mdadm --quiet --run /dev/md[0-9]*
    wait_for_udev 60
    [ ! -x /scripts/local-block/cryptroot ] || /scripts/local-block/cryptroot
    wait_for_udev 60
    exit 0

    """#

  private static let updateBoot = #"""
    #!/bin/bash
    # imagegen-update-boot: brings the boot loader on every boot disk up to date. apt runs it; run it yourself after you have
    # changed /etc/default/grub. Written by imagegen.
    # Each ESP gets its own copy of the two newest kernels, as the signed GRUB reads neither LUKS2 with Argon2 nor thin volumes.
    set -euo pipefail
    state=/var/lib/imagegen-os
    [[ -e $state/loader ]] || exit 0
    # shellcheck disable=SC1091
    source /etc/default/grub
    put() { cmp --silent "$1" "$2" || { cp "$1" "$2.new" && sync "$2.new" && mv "$2.new" "$2" && sync -f "$2"; }; }

    update_esp() {
      local version versions file root options flags menu
      versions=$(find /boot -maxdepth 1 -name 'vmlinuz-*' ! -name '*.dpkg-*' -printf '%P\n' | cut -d - -f 2- | sort -r -V | sed -n 1,2p)
      read -r root options < <(findmnt --fstab --noheadings --output SOURCE,OPTIONS /)
      flags=$(tr , '\n' <<< "$options" | sed -n 's/^subvol=/rootflags=&/p')
      mkdir -p "$1/EFI/BOOT" "$1/EFI/debian" "$1/debian" "$1/grub"
      menu=$(mktemp)
      echo "set timeout=$GRUB_TIMEOUT" > "$menu"
      for version in $versions; do
        [[ -e /boot/initrd.img-$version ]] || continue
        for file in vmlinuz initrd.img; do put "/boot/$file-$version" "$1/debian/$file-$version"; done
        printf 'menuentry "Debian, Linux %s" {\n  linux /debian/vmlinuz-%s root=%s ro %s\n  initrd /debian/initrd.img-%s\n}\n' \
          "$version" "$version" "$root" "$flags $GRUB_CMDLINE_LINUX" "$version" >> "$menu"
      done
      if grep -q menuentry "$menu"; then
        put "$menu" "$1/EFI/debian/grub.cfg"
        put "$menu" "$1/grub/grub.cfg"
        for file in "$1"/debian/*; do grep -q -F "${file##*/}" "$menu" || rm "$file"; done
      fi
      rm "$menu"
      put /usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed "$1/EFI/BOOT/grubx64.efi"
      put /usr/lib/shim/shimx64.efi.signed "$1/EFI/BOOT/BOOTX64.EFI"
    }

    esps=()
    [[ ! -e $state/esps ]] || mapfile -t esps < "$state/esps"
    for esp in "${esps[@]}"; do
      # A mirror may have lost a disk.
      if mountpoint --quiet "$esp"; then update_esp "$esp"; fi
    done

    [[ -e $state/bios-disks ]] || exit 0
    if ((${#esps[@]} == 0)); then mkdir -p /boot/grub && update-grub && sync; fi
    version=$(dpkg-query --show grub-pc-bin)
    [[ $(< "$state/loader") != "$version" ]] || exit 0
    index=0
    while read -r table; do
      for disk in $(lsblk --nodeps --noheadings --output PATH); do
        [[ $(blkid --probe --output value --match-tag PTUUID "$disk" 2> /dev/null) == "$table" ]] || continue
        grub-install --target=i386-pc --boot-directory="${esps[index]:-${esps[0]:-/boot}}" "$disk"
      done
      index=$((index + 1))
    done < "$state/bios-disks"
    echo "$version" > "$state/loader"

    """#

  private static let started = #"""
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

    """#

  private static let startedUnit = """
    [Unit]
    Description=Mark the disk as installed and show the SSH host key
    Before=ssh.service systemd-user-sessions.service

    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/usr/local/lib/imagegen/started
    StandardOutput=journal+console

    """

  // Not Type=oneshot: the release's own units may be ordered after multi-user.target.
  private static let releaseUnit = """
    [Unit]
    Description=Install the first release
    ConditionPathExists=/var/lib/imagegen-os/bundle.tar
    Requires=imagegen-os.service
    Wants=network-online.target
    After=network-online.target imagegen-os.service
    StartLimitIntervalSec=1d
    StartLimitBurst=60

    [Service]
    Type=exec
    WorkingDirectory=/var/lib/imagegen-os
    ExecStart=/bin/sh -c '/usr/local/bin/imagegen-install install bundle.tar && rm bundle.tar'
    Restart=on-failure
    RestartSec=30
    StandardOutput=journal+console

    """
}
