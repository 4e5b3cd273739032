node: vault
mac: "52:54:00:20:00:11"
addresses: {lan: 10.20.0.11}
disk:
  file: encrypted.nix
  wipes: {main: {device: /dev/disk/by-id/nvme-a, size: 512GB}}
  key-files:
    /tmp/disk.key: {secret: disk}
    /tmp/recovery.key: {secret: recovery}
    /run/keys/data.key: {secret: raw}
