# Services with `existing-unit` count on a unit that another module brings. Only the built system knows
# the units of `systemd.packages`, so this is a check of the build instead of an assertion.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  units = config.imagegen.existingUnits;
  variables = {
    inherit units;
    directory = config.environment.etc."systemd/system".source;
  };
in
{
  options.imagegen.existingUnits = lib.mkOption {
    type = lib.types.listOf lib.types.str;
    default = [ ];
    description = "Units that the system must have. Leave out those that a generator writes at boot.";
  };

  config.system.checks = lib.mkIf (units != [ ]) [
    (pkgs.runCommand "imagegen-existing-units" variables ''
      for unit in $units; do
        file=$directory/$unit
        case $unit in *@*) [ -e "$file" ] || file=$directory/''${unit%%@*}@.''${unit##*.} ;; esac
        # A disabled unit is a link to /dev/null.
        if [ ! -f "$file" ]; then
          echo "the system has no $unit; enable its NixOS module, or correct existing-unit" >&2
          exit 1
        fi
      done
      : > "$out"
    '')
  ];
}
