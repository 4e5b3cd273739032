# One NixOS configuration as NixOS and disko see it, as plain data.
evaluated:
let
  inherit (evaluated) config;
  inherit (evaluated.pkgs) lib;
  plain = builtins.unsafeDiscardStringContext;
  # The derivations of disko's scripts hide their texts, so these come from a writer that only returns the text.
  textsOfDisko = config.disko.devices._scripts {
    pkgs = lib.recursiveUpdate evaluated.pkgs {
      writers.makeScriptWriter =
        _: _: text:
        text;
    };
    checked = false;
  };

  scripts = [
    "destroyScript"
    "diskoScript"
    "formatScript"
    "mountScript"
  ];
  images = [
    "kexecInstallerTarball"
    "kexecTree"
    "netbootImage"
  ];
  hasDisks = config.disko.devices.disk or { } != { };
  fileSystem = one: {
    inherit (one) device fsType options;
  };
in
{
  failed = map (one: plain one.message) (builtins.filter (one: !one.assertion) config.assertions);
  warnings = map plain config.warnings;
  toplevel = plain config.system.build.toplevel.drvPath;
  fileSystems = lib.mapAttrs (_: fileSystem) config.fileSystems;
  fstab = plain config.environment.etc.fstab.text;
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
  networkManagers = builtins.filter (name: config.systemd.units."${name}.service".enable or false) [
    "NetworkManager"
    "dhcpcd"
    "systemd-networkd"
  ];
  # The scripts and images that an installation builds besides the system.
  derivations = lib.mapAttrs (_: one: plain one.drvPath) (
    lib.getAttrs (builtins.filter (name: config.system.build ? ${name}) images) config.system.build
    // lib.optionalAttrs hasDisks (lib.getAttrs scripts config.system.build)
  );
}
// lib.optionalAttrs hasDisks {
  diskPlan = config.imagegen.diskPlan or null;
  scripts = lib.genAttrs scripts (
    name: plain (config.system.build.${name}.text or textsOfDisko.${name})
  );
  # The guard's script names disko's own; this is that one's text.
  format = plain textsOfDisko.diskoScript;
}
