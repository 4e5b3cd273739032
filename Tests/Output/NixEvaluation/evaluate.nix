# One configuration as NixOS and disko see it, as plain data.
#
#   nixpkgs, disko   folders; nixpkgs has nixos/ and lib/
#   words            a JSON list of the words in both
#   flake, node      what is asked for: a folder with flake.nix, and a name of nixosConfigurations
#   modules          or, without a flake: a function of lib and disko's module to a list of modules
{
  nixpkgs,
  disko,
  words,
  flake ? null,
  node ? null,
  modules ? null,
}@given:
let
  inherit (import ./outputs.nix given) diskoModule lib outputs;
  plain = builtins.unsafeDiscardStringContext;
  evaluated =
    if flake != null then
      outputs.nixosConfigurations.${node}
    else
      lib.nixosSystem { modules = modules { inherit lib diskoModule; }; };
  inherit (evaluated) config;

  scripts = [
    "destroyScript"
    "diskoScript"
    "formatScript"
    "mountScript"
  ];
  fileSystem = one: {
    inherit (one) device fsType options;
  };
in
{
  failed = map (one: plain one.message) (builtins.filter (one: !one.assertion) config.assertions);
  warnings = map plain config.warnings;
  toplevel = plain config.system.build.toplevel.outPath;
  fileSystems = lib.mapAttrs (_: fileSystem) config.fileSystems;
  fstab = plain (config.environment.etc.fstab.text or config.environment.etc.fstab.source.text);
  swapDevices = map (one: {
    inherit (one) device priority options;
    encrypted = one.randomEncryption.enable;
  }) config.swapDevices;
  firewall = {
    inherit (config.networking.firewall)
      enable
      allowedTCPPorts
      allowedUDPPorts
      extraInputRules
      ;
  };
  users = lib.mapAttrs (_: one: {
    inherit (one)
      isNormalUser
      isSystemUser
      group
      extraGroups
      ;
    keys = one.openssh.authorizedKeys.keys;
    hasPassword = builtins.any (field: one.${field} or null != null) [
      "hashedPassword"
      "hashedPasswordFile"
      "initialHashedPassword"
      "initialPassword"
      "password"
    ];
  }) (lib.filterAttrs (_: one: one.enable or true) config.users.users);
  existingUnits = config.imagegen.existingUnits or [ ];
  groups = builtins.attrNames config.users.groups;
  inherit (config.users) mutableUsers;
  packages = map lib.getName config.environment.systemPackages;
  kernelParams = map plain config.boot.kernelParams;
  initrdModules = config.boot.initrd.availableKernelModules ++ config.boot.initrd.kernelModules;
  dhcp = {
    inherit (config.networking) useDHCP;
    interfaces = builtins.attrNames config.networking.interfaces;
  };
  networkd = lib.mapAttrs (_: one: plain one.text) config.systemd.network.units;
  variant = config.system.nixos.variant_id;
  etc = lib.mapAttrs (_: one: plain (toString (one.text or ""))) (
    lib.filterAttrs (_: one: one.enable && (one.text or null) != null) config.environment.etc
  );
  units = lib.mapAttrs (_: one: {
    text = plain one.text;
    inherit (one) wantedBy requiredBy;
  }) (lib.filterAttrs (_: one: one.enable && one.text != null) config.systemd.units);
}
// lib.optionalAttrs (node == "netboot-installer") {
  networkManagers = builtins.filter (name: config.systemd.units."${name}.service".enable or false) [
    "NetworkManager"
    "dhcpcd"
    "systemd-networkd"
  ];
  # What others are told to build: once for a fleet, since it is all nodes.
  outputs = {
    checks = lib.mapAttrs (_: lib.mapAttrs (_: one: plain one.outPath)) outputs.checks;
    jobs = lib.mapAttrs (_: lib.mapAttrs (_: one: plain one.outPath)) outputs.hydraJobs.checks;
    installer = lib.mapAttrs (_: one: lib.isDerivation one) outputs.hydraJobs.installer;
    packages = lib.mapAttrs (_: builtins.attrNames) (outputs.hydraJobs.packages or { });
    formatters = lib.mapAttrs (_: lib.getName) outputs.formatter;
  };
}
// lib.optionalAttrs (config ? disko) {
  diskPlan = config.imagegen.diskPlan or null;
  scripts = lib.genAttrs scripts (name: plain config.system.build.${name}.text);
  # The guard's script names disko's own; this is that one's text.
  format =
    let
      own = config.disko.devices._scripts {
        pkgs = evaluated.pkgs;
        checked = false;
      };
    in
    plain own.diskoScript.text;
}
