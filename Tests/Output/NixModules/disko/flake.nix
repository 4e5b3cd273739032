{ outputs = _: { nixosModules.disko = ./module.nix; }; }
