# The scripts that a disk guard puts in the place of disko's, as texts. What is wrapped is a script that says so.
{
  # nix/disk-guard.nix, or what a build wrote of it.
  module,
  # Its options.
  imagegen,
  # disko.devices.disk, as far as a test needs it.
  disks ? { },
  # disko.devices.zpool.
  pools ? { },
  # The scripts that disko offers (lib/default.nix of March 2026).
  scripts ?
    let
      names = [
        "destroy"
        "format"
        "mount"
        "unmount"
        "formatMount"
        "destroyFormatMount"
      ];
      files = [
        "destroyScript"
        "formatScript"
        "mountScript"
        "diskoScript"
      ];
    in
    builtins.concatMap (name: [
      name
      "${name}NoDeps"
    ]) (names ++ files),
}:
let
  # As much of nixpkgs as the module uses.
  lib = {
    concatStrings = builtins.concatStringsSep "";
    mapAttrs = builtins.mapAttrs;
    mapAttrsToList = f: set: map (name: f name set.${name}) (builtins.attrNames set);
    optionalString = condition: text: if condition then text else "";
    escapeShellArg = text: "'${builtins.replaceStrings [ "'" ] [ "'\\''" ] text}'";
    mkForce = value: value;
    mkIf = condition: value: value;
    mkOption = option: option;
    types = {
      str = { };
      int = { };
      attrsOf = type: type;
      nullOr = type: type;
      submodule = type: type;
    };
  };
  result = import module {
    inherit lib;
    pkgs.writeShellScript = name: text: text;
    pkgs.writeShellScriptBin = name: text: text;
    # With the defaults that the module system would add.
    config.imagegen = imagegen // {
      disks = builtins.mapAttrs (_: disk: { serial = null; } // disk) imagegen.disks;
    };
    config.disko.devices.disk = disks;
    config.disko.devices.zpool = pools;
    config.networking.hostId = "0a1b2c00";
    config.disko.checkScripts = false;
    config.disko.devices._scripts =
      { pkgs, checked }:
      builtins.listToAttrs (
        map (name: {
          inherit name;
          value = "echo wiped;";
        }) scripts
      );
  };
in
result.config.system.build
