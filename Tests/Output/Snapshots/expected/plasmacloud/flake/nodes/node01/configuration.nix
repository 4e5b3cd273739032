{ lib, pkgs, ... }:
{
  imports = [
    ./disko.nix
    ./hardware.nix
    ./network.nix
    ./services.nix
  ];

  nixpkgs.hostPlatform = "x86_64-linux";
  system.stateVersion = "25.11";

  boot = {
    loader = {
      systemd-boot = {
        enable = true;
        # Wins over another module's mkDefault, and yields to a plain value of yours.
        configurationLimit = lib.mkOverride 900 5;
        editor = false;
      };
      # Wins over another module's mkDefault, and yields to a plain value of yours.
      efi.canTouchEfiVariables = lib.mkOverride 900 false;
    };
    kernelParams = [ "console=ttyS0" ];
  };

  services.openssh = {
    enable = true;
    settings = {
      PasswordAuthentication = false;
      KbdInteractiveAuthentication = false;
      # Wins over another module's mkDefault, and yields to a plain value of yours.
      PermitRootLogin = lib.mkOverride 900 "prohibit-password";
    };
    hostKeys = [
      {
        path = "/etc/ssh/ssh_host_ed25519_key";
        type = "ed25519";
      }
    ];
  };

  users = {
    # Wins over another module's mkDefault, and yields to a plain value of yours.
    mutableUsers = lib.mkOverride 900 false;
    users = {
      root = {
        openssh.authorizedKeys.keys = [
          "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
        ];
      };
    };
  };

  imagegen = {
    bootEntries = "after-network";
    deploysAsRoot = true;
    secretDirectories = [
      "/etc/nixos/secrets"
      "/etc/ssh"
    ];
  };

  environment.systemPackages = [
    pkgs.vim
    pkgs.htop
    pkgs.curl
    pkgs.jq
    pkgs.tcpdump
  ];

  # Wins over another module's mkDefault, and yields to a plain value of yours.
  time.timeZone = lib.mkOverride 900 "UTC";

  nix.gc = {
    automatic = lib.mkDefault true;
    dates = lib.mkDefault "weekly";
    options = lib.mkDefault "--delete-older-than 30d";
    randomizedDelaySec = lib.mkDefault "6h";
  };

  # The plan of the next rollout reads who can reach this system.
  environment.etc."imagegen/release.json".text = builtins.readFile ./release.json;
}
