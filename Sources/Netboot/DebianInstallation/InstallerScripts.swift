/// The installer: `prepare` runs in the boot image, the others inside the Debian root with its own tools.
enum InstallerScripts {
  static let prepare = #"""
    #!/bin/sh
    # Downloads and checks everything, and only then claims the disks. Written by imagegen.
    # shellcheck disable=SC2154,SC1091  # settings
    set -eu
    . ./settings
    fail() { echo "$*" >&2; exit 1; }
    imagegen-claim --repeatable --check
    if [ -d /sys/firmware/efi ]; then booted=uefi; else booted=bios; fi
    [ "$firmware" = both ] || [ "$firmware" = $booted ] || fail "this machine booted with $booted, and the layout is for $firmware"
    imagegen-fact mac | grep -q -x -F -f /run/imagegen/mac || fail "the profile lacks the MAC address $(cat /run/imagegen/mac)"

    imagegen-stage downloading
    imagegen-fetch "$root_digest" root.squashfs
    mkdir -p files/usr/local/bin files/usr/local/lib/imagegen files/var/lib/imagegen-os files/etc/ssh
    if [ -n "$bundle_digest" ] && [ -e /bin/imagegen-install ]; then
      imagegen-fetch "$bundle_digest" bundle.tar
      imagegen-install verify bundle.tar --root /install/files
      mv bundle.tar files/var/lib/imagegen-os/
      cp /bin/imagegen-install files/usr/local/bin/
    fi
    cp /sbin/imagegen-mark files/usr/local/lib/imagegen/
    cp -p /etc/ssh/ssh_host_* files/etc/ssh/
    if [ -d /lib/firmware ]; then mkdir -p files/usr/lib && cp -R /lib/firmware files/usr/lib/; fi

    # A kernel may have them built in.
    load() { modprobe -q -a "$@" || true; }
    load loop squashfs overlay dm_mod crc32c_generic efivarfs
    # What the kernel does not load by itself when it is asked for it.
    if grep -q '^array ' layout; then load md_mod; fi
    if grep -q '^encrypt ' layout; then load dm_crypt; fi
    if grep -q '^mkfs.btrfs ' layout; then load btrfs; fi
    if grep -q '^volume .* --type=' layout; then load dm_raid dm_mirror dm_thin_pool; fi
    mkdir -p lower upper work /debian
    mount -t squashfs -o loop,ro root.squashfs lower
    mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay /debian
    [ $booted = bios ] || mount -t efivarfs efivarfs /sys/firmware/efi/efivars || true
    mkdir /debian/install
    for path in dev proc sys run install; do mount -o rbind /$path /debian/$path; done
    inside() { PATH=/usr/sbin:/usr/bin /bin/chroot /debian /bin/bash /install/install "$1"; }
    inside check

    for path in $passphrases; do
      [ -e "$path" ] || imagegen-stage waiting "for disk passphrases from imagegen deploy $identity --install"
      until [ -e "$path" ]; do
        [ "$(imagegen-order || echo same)" = same ] || exit 0
        sleep 3
      done
    done
    # An operator may have disarmed the node since it booted.
    until order=$(imagegen-order); do sleep 5; done
    [ "$order" = same ] || exit 0
    imagegen-claim --repeatable
    imagegen-stage claimed
    inside partition
    imagegen-stage partitioned
    inside copy
    imagegen-stage copied
    inside configure
    imagegen-installed || [ -e /run/imagegen/installed ]
    imagegen-stage installed

    """#

  static let disks = #"""
    #!/bin/bash
    # The functions that a layout consists of. There is no udev, so nothing that is on the disks already gets activated.
    # Written by imagegen.
    # shellcheck disable=SC2154  # install
    devices=
    value() { blkid --probe --output value --match-tag "$1" "$2"; }
    alias_of() { mkdir -p "${2%/*}" && ln -s -f -n "$(realpath "$1")" "$2"; }
    # Only the devices of this layout: other disks may have volume groups too.
    lvm() { command lvm "$1" --devices "$devices" --config 'activation { monitoring = 0 }' "${@:2}"; }
    passphrase() { printf %s "$(< "$1")"; }

    erase() {
      local disk part
      disk=$(realpath "$1")
      for part in "/sys/block/${disk##*/}"/*/partition; do
        part=${part%/*}
        wipefs --quiet --all --force "/dev/${part##*/}"
      done
      wipefs --quiet --all --force "$disk"
      dd if=/dev/zero of="$disk" bs=512 count=1 conv=fsync status=none
    }
    own() { "$files/usr/local/lib/imagegen/imagegen-mark" "${1#/dev/}" "$nonce" "$identity" installed; }
    table() { sgdisk --clear --align-end "${@:2}" "$(realpath "$1")"; }
    partition() {
      local disk
      disk=$(realpath "$1")
      [[ $disk != *[0-9] ]] || disk+=p
      wipefs --quiet --all --force "$disk$2"
      alias_of "$disk$2" "$3"
    }
    boots_bios() { value PTUUID "$1" >> "$state/bios-disks"; }
    boots_uefi() { echo "$(realpath "$1") $2" >> /install/uefi-entries; }
    esp() { echo "$1" >> "$state/esps"; }

    encrypt() {
      passphrase "$3" | cryptsetup luksFormat --batch-mode --key-file=- "${@:5}" "$1"
      passphrase "$3" | cryptsetup open --key-file=- "$1" "$2"
      echo "$2 UUID=$(value UUID "$1") none $4" >> "$files/etc/crypttab"
      : > /install/own-initrd
    }
    add_key() { cryptsetup luksAddKey --batch-mode --key-file=<(passphrase "$2") "$1" <(passphrase "$3"); }
    array() {
      # The first synchronisation goes on after the restart, and would only slow the copy down.
      echo 1000 > /proc/sys/dev/raid/speed_limit_max
      mdadm --create "$1" --run --force --homehost=any "${@:2}"
      wipefs --quiet --all --force "$1"
      echo "ARRAY $1 $(mdadm --detail --export "$1" | sed -n 's/^MD_UUID=/UUID=/p')" >> /install/arrays
      : > /install/own-initrd
    }
    group() {
      local paths
      mapfile -t paths < <(realpath "${@:2}")
      devices+=${devices:+,}$(IFS=,; echo "${paths[*]}")
      lvm vgcreate --yes "$1" "${paths[@]}"
    }
    volume() {
      lvm lvcreate --yes --name "$2" "${@:3}" "$1"
      [[ $* != *--type=* ]] || : > /install/own-initrd
    }

    subvolume() {
      mount -t btrfs "$1" /media
      mkdir -p "$(dirname "/media/$2")"
      btrfs subvolume create "/media/$2"
      umount /media
    }
    swap_file() {
      mount -t btrfs "$1" /media
      btrfs filesystem mkswapfile --size "$3" "/media/$2"
      umount /media
      echo "$4 none swap defaults 0 0" >> "$files/etc/fstab"
    }
    swap() {
      mkswap --force "$1"
      echo "UUID=$(value UUID "$1") none swap $2 0 0" >> "$files/etc/fstab"
    }
    # It is overwritten at every boot, so its name must never mean another disk's partition.
    random_swap() {
      local source=$1
      swaps=$((${swaps:-0} + 1))
      [[ $1 != /dev/disk/by-partlabel/* && $1 != *-part[0-9]* ]] || source=PARTUUID=$(value PART_ENTRY_UUID "$1")
      echo "swap$swaps $source /dev/urandom plain,swap,cipher=aes-xts-plain64,size=512" >> "$files/etc/crypttab"
      echo "/dev/mapper/swap$swaps none swap $2 0 0" >> "$files/etc/fstab"
    }
    resumes() {
      mkdir -p "$files/etc/initramfs-tools/conf.d"
      echo "RESUME=UUID=$(value UUID "$1")" > "$files/etc/initramfs-tools/conf.d/resume"
      : > /install/own-initrd
    }

    # attach SOURCE PLACE FORMAT OPTIONS PASS. By UUID: a disk from another node has the same partition labels.
    attach() {
      local source=$1
      mkdir -p "/mnt$2"
      if [[ $3 != tmpfs ]]; then
        mount -t "$3" -o "$4,rw,exec" "$1" "/mnt$2"
        source=UUID=$(value UUID "$1")
        alias_of "$1" "/dev/disk/by-uuid/${source#UUID=}"
        # The initrd activates logical volumes by their names.
        [[ $(realpath "$1") != /dev/mapper/* ]] || source=$(realpath "$1")
      fi
      echo "$source ${2// /\\040} $3 $4 0 $5" >> "$files/etc/fstab"
    }

    """#

  static let install = #"""
    #!/bin/bash
    # install STEP: runs inside the Debian root, which copies itself to the disks. Written by imagegen.
    # shellcheck disable=SC2154,SC1091  # settings
    set -eEuo pipefail
    shopt -s nullglob
    trap 'echo "${FUNCNAME[0]:-layout}: ${BASH_COMMAND%% *} exited with $?" >&2' ERR
    export LC_ALL=C DM_DISABLE_UDEV=1 MDADM_NO_UDEV=1 LVM_SUPPRESS_FD_WARNINGS=1
    files=/install/files state=/install/files/var/lib/imagegen-os
    nonce=$(sed 's/.* imagegen\.nonce=\([0-9a-f]*\).*/\1/' /proc/cmdline)
    source /install/settings
    source /install/disks

    step_check() {
      local name path device group
      while read -r _ name path; do
        [[ -L $path || ! -e $path ]] && alias_of "/dev/$name" "$path"
        if [[ $(realpath "$path") != "/dev/$name" ]]; then
          echo "$path is not the disk with the profile's serial number, $name is: use a path in /dev/disk/by-id" >&2
          exit 1
        fi
      done < /run/imagegen/matched
      # Debian does not boot with two volume groups of one name.
      while read -r name _; do
        if [[ -z $volume_groups ]] || grep -q " $name " /run/imagegen/matched; then continue; fi
        devices=$(lsblk --list --noheadings --output PATH "/dev/$name" | paste -s -d ,)
        while read -r device group; do
          [[ " $volume_groups " == *" $group "* ]] || continue
          echo "$device is not in the profile and has a volume group named $group too: choose another name" >&2
          exit 1
        done < <(lvm pvs --readonly --noheadings --options pv_name,vg_name)
      done < /run/imagegen/disks
    }

    step_partition() {
      source /install/layout
      echo "$(value PTUUID "/dev/$(< /run/imagegen/target)") $nonce $identity" > "$state/order"
      sync
    }

    step_copy() { cp --archive /install/lower/. /mnt/; }

    add_account() {
      # Debian has groups such as operator and staff, and useradd refuses to make one of their name.
      local group=()
      if grep -q "^$user:" /mnt/etc/group; then group=(--gid "$user"); fi
      if ! chroot /mnt id "$user" &> /dev/null; then chroot /mnt useradd --create-home --shell /bin/bash "${group[@]}" "$user"; fi
      [[ $user == root ]] || echo "$user ALL=(root) NOPASSWD: ALL" | install -m 440 /dev/stdin /mnt/etc/sudoers.d/imagegen
      local uid gid home
      IFS=: read -r _ _ uid gid _ home _ < <(grep "^$user:" /mnt/etc/passwd)
      install -d -m 700 -o "$uid" -g "$gid" "/mnt$home/.ssh"
      install -m 600 -o "$uid" -g "$gid" /install/authorized_keys "/mnt$home/.ssh/"
    }

    # Directly after the entry of this boot: the machine still asks the boot server first, and then waits for no other card.
    add_boot_entries() {
      local disk number order current own
      entries() { efibootmgr | sed -n 's/^Boot\([0-9A-F]\{4\}\). imagegen\b.*/\1/p'; }
      for number in $(entries); do efibootmgr --quiet --delete-bootnum --bootnum "$number"; done
      order=$(efibootmgr | sed -n 's/^BootOrder: //p')
      while read -r disk number; do
        efibootmgr --quiet --create-only --disk "$disk" --part "$number" --label imagegen --loader '\EFI\BOOT\BOOTX64.EFI' || return
      done < /install/uefi-entries
      current=$(efibootmgr | sed -n 's/^BootCurrent: //p') own=$(entries | paste -s -d ,)
      if [[ -n $current && $order == *$current* ]]; then order=${order/$current/$current,$own}; else order=${order:+$order,}$own; fi
      efibootmgr --quiet --bootorder "$order"
    }

    step_configure() {
      local path
      cp --recursive "$files/." /mnt/
      tr -d - < /proc/sys/kernel/random/uuid > /mnt/etc/machine-id
      ln -s -f ../run/systemd/resolve/stub-resolv.conf /mnt/etc/resolv.conf
      ln -s ../imagegen-os.service ../imagegen-first-release.service /mnt/etc/systemd/system/multi-user.target.wants/
      [[ ! -e /install/arrays ]] || cat /install/arrays >> /mnt/etc/mdadm/mdadm.conf
      tr ' ' '\n' <<< "$boot_modules" >> /mnt/etc/initramfs-tools/modules
      for path in dev proc sys run; do mount --bind "/$path" "/mnt/$path"; done
      add_account
      if [[ -e /install/own-initrd || -n $boot_modules || -d $files/usr/lib/firmware ]]; then chroot /mnt update-initramfs -u; fi
      # The boot loader comes last: a disk that boots is complete.
      : > /mnt/var/lib/imagegen-os/loader
      sync
      chroot /mnt /usr/local/sbin/imagegen-update-boot
      # Firmware that keeps no entries finds the loader by its path.
      if [[ -d /sys/firmware/efi ]]; then add_boot_entries || true; fi
      umount --recursive /mnt
      sync
    }

    "step_$1"

    """#
}
