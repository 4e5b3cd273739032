# First boot: steps that run once and make a node a member of its cluster.
#
# The steps are data that the generator gives, the same that it writes as plain units for other
# systems. cluster-config.json is read by the steps on the node, when they run: it is no part of the
# configuration, so nothing here opens it and none of it gets into the store.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  cfg = config.services.first-boot-automation;

  skipped = cfg.skippedSteps ++ lib.optional (!cfg.enableHealthCheck) "cluster-health-check";
  steps = removeAttrs cfg.steps skipped;
  missing = map (name: "${name}.service") (
    lib.subtractLists (lib.attrNames steps) (lib.attrNames cfg.steps)
  );
in
{
  imports = builtins.filter builtins.pathExists [ (./. + "/step-switches.nix") ];

  options.services.first-boot-automation = {
    enable = lib.mkEnableOption "the steps of the first boot";

    configFile = lib.mkOption {
      type = lib.types.str;
      default = "/etc/nixos/secrets/cluster-config.json";
      description = "Path on the node of the file that says whether and how it joins; never in the store.";
    };

    executable = lib.mkOption {
      type = lib.types.str;
      description = "Path on the node of the program that the steps run.";
    };

    package = lib.mkOption {
      type = lib.types.nullOr lib.types.package;
      default = null;
      description = "The package that has the program, where a package has it.";
    };

    steps = lib.mkOption {
      type = lib.types.attrsOf lib.types.anything;
      default = { };
      description = "The steps' units, by name, as options of `systemd.services`.";
    };

    skippedSteps = lib.mkOption {
      type = lib.types.listOf lib.types.str;
      default = [ ];
      description = "The names of the steps that do not run.";
    };

    enableHealthCheck = lib.mkOption {
      type = lib.types.bool;
      default = true;
      description = "Whether cluster-health-check.service runs, where the node has it.";
    };
  };

  config = lib.mkIf cfg.enable {
    assertions = [
      {
        assertion = lib.hasPrefix "/" cfg.configFile && !lib.hasPrefix builtins.storeDir cfg.configFile;
        message = "services.first-boot-automation.configFile: ${cfg.configFile} is no path outside of the store";
      }
    ]
    ++ lib.mapAttrsToList (name: service: {
      assertion = lib.intersectLists missing service.requires == [ ];
      message = "${name}.service requires a step of services.first-boot-automation that is switched off";
    }) config.systemd.services;

    # The program speaks HTTPS through curl.
    environment.systemPackages = [ pkgs.curl ] ++ lib.optional (cfg.package != null) cfg.package;

    systemd.services = lib.mkMerge [
      steps
      (lib.mapAttrs (_: _: {
        # A unit's PATH does not have the system's packages.
        path = [ pkgs.curl ];
        # Every update of nixpkgs changes that PATH, and a switch waits for the units that it restarts.
        restartIfChanged = lib.mkDefault false;
      }) steps)
    ];
  };
}
