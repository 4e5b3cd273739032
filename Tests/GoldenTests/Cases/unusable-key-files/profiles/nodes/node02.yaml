node: node02
roles: [server]
mac: "52:54:00:00:00:02"
addresses: {lan: 10.1.0.12}
disk:
  file: disks.nix
  key-files:
    /tmp/disk.key: {secret: undeclared}
    /tmp/unread.key: {secret: admin}
    /mnt/disk.key: {secret: admin}
