# Describes the derivations that lead to a system's lint check, so that built_units.py can run their scripts.
{ config, pkgs, ... }:
check:
let
  inherit (pkgs) lib;
  describe = variables: derivation: {
    inherit (derivation) buildCommand;
    path = derivation.outPath;
    passAsFile = derivation.passAsFile or [ ];
    variables = lib.getAttrs variables derivation;
  };
  describeUnit = unit: describe (lib.optional unit.enable "text") unit.unit;
  etc = config.environment.etc;
  tables = [ etc.fstab ] ++ lib.optional (etc ? crypttab) etc.crypttab;
in
{
  systemd = config.systemd.package.outPath;
  lndir = lib.getExe' pkgs.buildPackages.lndir "lndir";
  packages = map toString config.systemd.packages;
  tables = map (entry: {
    inherit (entry) text;
    path = entry.source.outPath;
  }) tables;
  derivations =
    map describeUnit (lib.attrValues config.systemd.units ++ lib.attrValues config.systemd.user.units)
    ++ map (describe [ ]) [
      etc."systemd/system".source
      etc."systemd/user".source
    ];
  check = describe [
    "definitions"
    "failOn"
    "imagegen"
    "nixosLabel"
    "settings"
    "systemd"
  ] check;
}
