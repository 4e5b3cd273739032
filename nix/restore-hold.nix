# Keeps the services of a newly installed node from starting without their data. `imagegen deploy` ends
# this hold, with --restore or --start-empty.
{ config, lib, ... }:
let
  cfg = config.imagegen.restore;
  # /nix is mounted before systemd starts, and stays on machines that erase their root at every boot.
  directory = "/nix/var/imagegen-data";
  unitKinds = [
    "paths"
    "services"
    "sockets"
    "timers"
  ];

  # A service is held together with the socket, timer and path unit of the same name.
  nameOf = unit: lib.head (builtins.match "(.*)\\.[^.]*" unit);
  namesOf = units: map nameOf (builtins.filter (lib.hasInfix ".") units);
  isDefined = name: builtins.any (kind: config.systemd.${kind} ? ${name}) unitKinds;
  templateOf = name: lib.head (lib.splitString "@" name) + "@";
  listed = map (name: if isDefined name then name else templateOf name) (namesOf cfg.heldUnits);

  databases = namesOf cfg.databases;
  # postgresql.target requires the unit that creates the accounts of the database.
  running = namesOf (
    cfg.runningUnits ++ lib.concatMap (name: config.systemd.targets.${name}.requires or [ ]) databases
  );
  servicesThatName =
    names: dependenciesOf:
    lib.subtractLists running (
      builtins.filter (
        name: lib.intersectLists names (namesOf (dependenciesOf config.systemd.services.${name})) != [ ]
      ) (builtins.attrNames config.systemd.services)
    );
  clients = servicesThatName databases (service: service.after ++ service.requires ++ service.wants);
  withDependents =
    names: lib.unique (names ++ servicesThatName names (service: service.requires ++ service.bindsTo));
  held = lib.converge withDependents (listed ++ clients);

  # Extending the type adds the condition only to units that other modules define.
  withCondition = lib.mkOption {
    type = lib.types.attrsOf (
      lib.types.submodule (
        { name, ... }:
        {
          unitConfig.ConditionPathExists = lib.mkIf (builtins.elem name held) [
            "!${directory}/hold/${name}"
          ];
        }
      )
    );
  };
  unitList =
    description:
    lib.mkOption {
      type = lib.types.listOf (lib.types.strMatching ".+\\.[a-z]+");
      default = [ ];
      inherit description;
    };
in
{
  options.systemd = lib.genAttrs unitKinds (_: withCondition);
  options.imagegen.restore = {
    heldUnits = unitList "Units that wait for the restore. Services that require them wait too.";
    databases = unitList "Units that the restore loads data into. Services that start after them wait.";
    runningUnits = unitList "Units that never wait because of their dependencies.";
  };

  config = {
    assertions = map (unit: {
      assertion = isDefined (nameOf unit) || isDefined (templateOf (nameOf unit));
      message = "${unit} cannot wait for its data, because no module defines it; enable its module, or add `systemd.services.\"${nameOf unit}\" = { };` for the unit of a package";
    }) cfg.heldUnits;

    # nixos-install activates the new system through nixos-enter. A rescue does so too, but by then the
    # directory exists. While the hold lasts, each system marks its own units.
    system.activationScripts.imagegen-restore-hold = ''
      if [ -n "''${IN_NIXOS_ENTER-}" ] && [ ! -e ${directory} ]; then mkdir -p ${directory}/hold; fi
      mkdir -p ${directory}
      if [ -d ${directory}/hold ]; then
        for name in ${lib.escapeShellArgs held}; do
          [ -e "${directory}/hold/$name.released" ] || touch "${directory}/hold/$name"
        done
      fi
    '';
  };
}
