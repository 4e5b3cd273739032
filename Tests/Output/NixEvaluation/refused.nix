# A case of the table of wrong configurations, in disko's and NixOS's own words.
#
# The first arguments are the flakes of both.
#
#   disks    a file: a function of the vocabulary below to disko.devices
#   module   a file: a function of it to a module
#   only     "disko": its types and scripts alone; "nixos": the whole system with it
{ nixpkgs, disko }:
{
  disks ? null,
  module ? null,
  only,
}:
let
  inherit (nixpkgs) lib;
  fs = format: mountpoint: {
    type = "filesystem";
    inherit format mountpoint;
  };
  vocabulary = rec {
    inherit fs lib;
    ext4 = fs "ext4";
    sized = size: content: { inherit size content; };
    all = sized "100%";
    lv = sized;
    disk = device: partitions: {
      inherit device;
      type = "disk";
      content = {
        type = "gpt";
        inherit partitions;
      };
    };
    one = disk "/dev/vda";
    esp = {
      priority = 1;
      size = "512M";
      type = "EF00";
      content = fs "vfat" "/boot" // {
        mountOptions = [ "umask=0077" ];
      };
    };
    pv = vg: {
      type = "lvm_pv";
      inherit vg;
    };
    group = lvs: {
      type = "lvm_vg";
      inherit lvs;
    };
    member = name: {
      type = "mdraid";
      inherit name;
    };
    array = level: content: {
      type = "mdadm";
      inherit level content;
    };
    zfsMember = pool: {
      type = "zfs";
      inherit pool;
    };
    pool = mode: {
      type = "zpool";
      inherit mode;
      rootFsOptions.mountpoint = "none";
      datasets.root = {
        type = "zfs_fs";
        mountpoint = "/";
        options.mountpoint = "legacy";
      };
    };
    btrfs = subvolumes: {
      type = "btrfs";
      inherit subvolumes;
    };
    luks =
      settings: content:
      settings
      // {
        type = "luks";
        name = "crypt";
        inherit content;
      };
    swap.type = "swap";
  };
  devices = import disks vocabulary;

  typed =
    (lib.evalModules {
      modules = [
        {
          options.devices = lib.mkOption { type = disko.lib.toplevel; };
          config.devices = devices;
        }
      ];
    }).config.devices;

  plainLayout.disk.main = vocabulary.one {
    inherit (vocabulary) esp;
    root = vocabulary.all (vocabulary.ext4 "/");
  };
  system = import ./evaluate.nix (
    lib.nixosSystem {
      modules = [
        disko.nixosModules.disko
        {
          # All cases share one package set, and have no manual, which saves half of the time.
          nixpkgs.pkgs = nixpkgs.legacyPackages.x86_64-linux;
          documentation.enable = false;
          system.stateVersion = "24.11";
          boot.loader.systemd-boot.enable = true;
          networking.hostId = lib.mkDefault "a1b2c3d4";
          disko.devices = if disks != null then devices else plainLayout;
        }
        (if module == null then { } else import module vocabulary)
      ];
    }
  );
in
if only == "disko" then
  builtins.deepSeq [
    typed._create
    typed._mount
  ] "accepts"
else
  builtins.deepSeq [
    system.toplevel
    system.units
    system.etc
    system.fileSystems
    system.derivations
    system.firewall
    system.users
  ] (if system.failed == [ ] then "accepts" else "refuses")
