# It has neither services nor `disk`.
node: empty
nix: [nix/disks.nix]
mac: "52:54:00:00:02:02"
addresses: {lan: 192.168.100.22}
