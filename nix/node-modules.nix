# The NixOS modules of a fleet's nodes, for its own systems and for those of other flakes. They need
# no special arguments, and a system that imports several of them gets each file once.
{ fleet, inputs }:
let
  disko = {
    key = "imagegen-disko";
    imports = [
      inputs.disko.nixosModules.disko
      (import ./vm-install.nix inputs.disko)
    ];
  };

  # An installer needs only ssh. Those of nixos-images set a host name, or restore the addresses of a VLAN on its card.
  inInstaller =
    node:
    { config, lib, ... }:
    {
      config = lib.mkIf (config.system.nixos.variant_id == "installer") {
        networking.firewall.enable = lib.mkForce false;
        # Wins over the installer's plain value, and yields to mkForce.
        networking.hostName = lib.mkOverride 90 node.hostName;
        systemd.services.restore-network.enable = false;
      };
    };

  isIn =
    directory: file:
    let
      prefix = "${toString directory}/";
    in
    builtins.substring 0 (builtins.stringLength prefix) (toString file) == prefix;

  modulesOf =
    name: node:
    let
      directory = ../nodes + "/${name}";
      isOfNode = module: builtins.isPath module && (isIn directory module || isIn ../services module);
      special = {
        inherit fleet inputs node;
        inherit (inputs) self;
      };

      # `_module.args` would not do: `imports` cannot use it, and another flake's `self` would win.
      withArguments =
        file: given:
        let
          written = import file;
          lookUp = argument: _: given.config._module.args.${argument};
          others = builtins.mapAttrs lookUp (builtins.functionArgs written);
          module = if builtins.isFunction written then written (others // given // special) else written;
          imports = map (one: if isOfNode one then withArguments one else one) (module.imports or [ ]);
          # What NixOS gives a module that is imported by its path.
          identity = {
            key = toString file;
            _file = toString file;
          };
        in
        if module ? __functor then { imports = [ file ]; } else identity // module // { inherit imports; };
      load = file: withArguments (directory + "/${file}");

      shared = directory + "/modules.nix";
      # These are names and not paths, because a flake has only the modules that its nodes use.
      used = names: {
        imports = builtins.filter (file: builtins.elem (baseNameOf file) names) (import shared).imports;
      };

      # For a system that has the node's disks without its network.
      ownerOfPools =
        { config, lib, ... }@given:
        {
          networking.hostId = lib.mkIf (config.disko.devices.zpool or { } != { }) (
            lib.mkDefault (load "network.nix" given).networking.hostId
          );
        };
    in
    {
      hasDisks = builtins.pathExists (directory + "/disko.nix");
      whole.imports = [
        disko
        shared
        (load "configuration.nix")
      ];
      disks.imports = [
        disko
        (used [
          "data-disks.nix"
          "disk-checks.nix"
          "disk-guard.nix"
          "disk-retry.nix"
          "disk-unlock.nix"
          "disk-wait.nix"
        ])
        (load "disko.nix")
        (load "hardware.nix")
        ownerOfPools
      ];
      network.imports = [
        (used [ "closed-ports.nix" ])
        (load "network.nix")
        (inInstaller node)
      ];
      services.imports = [
        (used [
          "etc-conflicts.nix"
          "existing-units.nix"
          "first-boot-automation.nix"
          "restore-hold.nix"
          "rollout-tasks.nix"
        ])
        ./stale-links.nix
        (load "services.nix")
      ];
    };

  nodes = builtins.mapAttrs modulesOf fleet.nodes;
  parts = [
    "network"
    "services"
  ];
  partsOf =
    name:
    map (part: {
      name = "${name}-${part}";
      value = nodes.${name}.${part};
    }) (if nodes.${name}.hasDisks then [ "disks" ] ++ parts else parts);
in
builtins.listToAttrs (builtins.concatMap partsOf (builtins.attrNames nodes))
// builtins.mapAttrs (_: node: node.whole) nodes
