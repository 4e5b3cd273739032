node: running
mac: "52:54:00:20:00:12"
addresses: {lan: 10.20.0.12}
nix: [nix/hardware-configuration.nix, nix/loader.nix]
