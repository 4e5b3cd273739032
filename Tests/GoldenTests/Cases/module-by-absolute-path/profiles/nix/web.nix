{ imports = [ /etc/nixos/hardware-configuration.nix ]; }
