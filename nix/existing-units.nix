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
  users = config.imagegen.existingUsers;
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

  options.imagegen.existingUsers = lib.mkOption {
    type = lib.types.listOf lib.types.str;
    default = [ ];
    description = "Users of those units that the system must have. They own the units' secrets.";
  };

  config = {
    # systemd-tmpfiles leaves a secret to root unless both the user and a group of its name exist.
    users.groups = lib.genAttrs users (_: { });
    assertions = map (user: {
      assertion = config.users.users ? ${user};
      message = "the system has no user ${user}; correct `user` beside existing-unit, or remove it if the unit has DynamicUser=";
    }) users;

    system.checks = lib.mkIf (units != [ ]) [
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
  };
}
