node: web
mac: "52:54:00:20:00:12"
addresses: {lan: 10.20.0.12}
disk: {file: in-memory.nix, wipes: {main: {device: /dev/disk/by-id/nvme-b, size: 512GB}}}
secrets-directory: /nix/persist/secrets
access: {host-key-directory: secrets}
services: [app]
