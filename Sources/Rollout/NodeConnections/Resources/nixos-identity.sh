#!/bin/sh
# What a NixOS node must keep when its system changes: its ssh host key, and the host ID of its ZFS pools.

# configured_host_keys SYSTEM: prints the paths of its private host keys.
configured_host_keys() {
  [ ! -e "$1/etc/ssh/sshd_config" ] || sed -En 's/^HostKey[[:space:]]+//p' "$1/etc/ssh/sshd_config"
}

# active_host_key SYSTEM: prints the path of the Ed25519 key that its sshd presents, if that file exists.
active_host_key() {
  configured_host_keys "$1" | while read -r key; do
    if ssh-keygen -y -P '' -f "$key" 2>/dev/null </dev/null | grep -q '^ssh-ed25519 '; then
      printf '%s\n' "$key"
      break
    fi
  done
}

describe_host_key() {
  key=$(active_host_key /run/current-system)
  [ -z "$key" ] || echo "nixos.host-key $(sha256sum <"$key")"
}

# host_key_destination RUNNING-SYSTEM NEXT-SYSTEM: prints where the next system expects the active key, if that path is new.
host_key_destination() {
  key=$(configured_host_keys "$2" | grep -m 1 '^/.*/ssh_host_ed25519_key$') || return 0
  [ -z "$(active_host_key "$1")" ] || configured_host_keys "$1" | grep -qxF -e "$key" || printf '%s\n' "$key"
}

# copy_key SOURCE DESTINATION: a different key at the destination is kept beside it, as data may be encrypted for it.
copy_key() (
  ! cmp -s "$1" "$2" || exit 0
  if [ -L "$2" ]; then
    echo "$2 is a link to another host key; remove it, or make it point to $1" >&2
    exit 1
  fi
  public_key=$(ssh-keygen -y -P '' -f "$1" </dev/null) || exit
  umask 022
  mkdir -p "${2%/*}" && printf '%s\n' "$public_key" | replace "$2.pub" || exit
  umask 077
  [ ! -s "$2" ] || cp -p --backup=numbered "$2" "$2.replaced" || exit
  rm -f "$2.new" && replace "$2" <"$1" && sync "${2%/*}"
)

# copy_host_keys RUNNING-SYSTEM NEXT-SYSTEM: the originals stay, because the node may return to the running system.
copy_host_keys() {
  destination=$(host_key_destination "$1" "$2")
  [ -n "$destination" ] || return 0
  source=$(active_host_key "$1")
  copy_key "$source" "$destination" || return
  # disk-unlock.nix keeps the key of the initrd in the same directory.
  set -- "${source%/*}/initrd_host_ed25519_key" "${destination%/*}/initrd_host_ed25519_key"
  [ ! -s "$1" ] || copy_key "$1" "$2"
}

# host_id ROOT: prints the ID in ROOT/etc/hostid as `networking.hostId` spells it, or `unknown`.
host_id() {
  [ "$(head -c 4 "$1/etc/hostid" 2>/dev/null | wc -c)" = 4 ] || { echo unknown; return; }
  od -A n -t x4 -N 4 "$1/etc/hostid" | tr -d ' '
}

# zfs_use ROOT: prints `yes`, `no` or `unknown`. Only a system with ZFS has its programs.
zfs_use() {
  if grep -Eqs '^[^#[:space:]]\S*\s+\S+\s+zfs\s' "$1/etc/fstab"; then
    echo yes
  elif ! command -v zpool >/dev/null; then
    echo no
  elif ! pools=$(timeout 20 zpool list -H -o name 2>/dev/null); then
    echo unknown
  elif [ -n "$pools" ]; then
    echo yes
  else
    echo no
  fi
}

# preview_identity SYSTEM: prints lines for `SystemPreview`.
preview_identity() {
  host_key_destination /run/current-system "$1" | sed 's/^/host-key.destination /'
  echo "host-id.booted $(host_id /run/booted-system)"
  echo "host-id.current $(host_id '')"
  echo "host-id.next $(host_id "$1")"
  echo "zfs $(zfs_use '')"
}
