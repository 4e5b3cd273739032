# `disko.devices` of some files as disko's own types evaluate it, as plain data.
#
#   nixpkgs, disko   directories; nixpkgs has lib/
#   files            a JSON list of paths: modules, or functions to them
#   describe         a function of the devices, for another result
{
  nixpkgs,
  disko,
  files,
  describe ? null,
}:
let
  lib = import (nixpkgs + "/lib");
  diskoLib = import (disko + "/lib") {
    inherit lib;
    rootMountPoint = "/mnt";
  };
  # Options that begin with an underscore are functions and scripts.
  plain =
    value:
    if builtins.isAttrs value then
      lib.mapAttrs (_: plain) (lib.filterAttrs (name: _: !lib.hasPrefix "_" name || name == "__root") value)
    else if builtins.isList value then
      map plain value
    else
      value;
  devices =
    file:
    let
      module = import (/. + file);
      # Files with further arguments have defaults for them.
      given = if builtins.isFunction module then module { inherit lib; } else module;
      evaluated = lib.evalModules {
        modules = [
          {
            options.disko.devices = lib.mkOption { type = diskoLib.toplevel; };
            config.disko.devices = given.disko.devices;
          }
        ];
      };
    in
    (if describe == null then plain else describe) evaluated.config.disko.devices;
in
map devices (builtins.fromJSON files)
