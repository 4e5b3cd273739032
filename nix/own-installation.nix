# Describes a configuration of the user's own flake for `imagegen install`, and puts the disk guard in front of its disko
# script. Only that script gets our modules, so the installed system is exactly the flake's.
#
# `profile` has the guard's options from the node's profile, and `node` is one of the flake's nixosConfigurations.
profile: node:
let
  inherit (node) config;
  inherit (node.pkgs) lib;
  inherit (config.boot.loader) grub systemd-boot;
  disks = config.disko.devices.disk or { };

  # A disk's content may name another device than the disk does.
  wiped = builtins.concatMap (
    name:
    map (device: { inherit name device; }) (
      [ disks.${name}.device ]
      ++ builtins.filter (device: device != disks.${name}.device) [
        (disks.${name}.content.device or disks.${name}.device)
      ]
    )
  ) (builtins.attrNames disks);
  sortedDevices = list: builtins.sort builtins.lessThan (builtins.catAttrs "device" list);
  hasProfileDisks = sortedDevices wiped == sortedDevices (builtins.attrValues profile.disks);
  hasSSHD = config.services.openssh.enable or false;

  nameInProfile =
    disk:
    lib.findFirst (name: profile.disks.${name}.device == disk.device) null (
      builtins.attrNames profile.disks
    );
  settings.imagegen = profile // {
    diskNames = lib.mapAttrs (_: nameInProfile) disks;
  };
  extended = node.extendModules {
    modules = [
      ./disk-checks.nix
      settings
    ];
  };
  guarded = extended.config;
  # All the other assertions would take as long as a second system.
  guardAssertions = builtins.concatMap (
    definition:
    lib.optionals (toString definition.file == toString ./disk-guard.nix) definition.value
  ) extended.options.assertions.definitionsWithLocations;

  # The installation mounts only disko's file systems, so it must write a file where a bind mount or impermanence gets it.
  fileSystems = lib.partition (one: builtins.elem "bind" one.options) (
    builtins.attrValues config.fileSystems
  );
  redirectsOf =
    storage:
    map
      (path: {
        mountPoint = path;
        device = storage.persistentStoragePath + path;
      })
      (
        map (one: one.filePath or one.file) storage.files
        ++ map (one: one.dirPath or one.directory) storage.directories
      );
  redirects =
    builtins.concatMap redirectsOf (
      builtins.filter (storage: storage.enable or true) (
        builtins.attrValues (config.environment.persistence or { })
      )
    )
    ++ fileSystems.right;
  placeOf =
    path:
    let
      redirect = lib.findFirst (one: lib.hasPrefix "${one.mountPoint}/" "${path}/") null redirects;
    in
    if redirect == null then path else redirect.device + lib.removePrefix redirect.mountPoint path;

  result = derivation: {
    path = derivation.outPath;
    derivation = derivation.drvPath;
  };
  inherit (config.boot.initrd) network;
  details = {
    system = result config.system.build.toplevel;
    diskoScript = result guarded.system.build.diskoScript;
    platform = node.pkgs.stdenv.hostPlatform.system;
    inherit (guarded.imagegen.installation) keyFiles needsTerminal;
    problems =
      guarded.imagegen.installation.problems
      ++ map (one: one.message) (builtins.filter (one: !one.assertion) guardAssertions);
    # The list is empty for a boot loader that we do not know.
    firmware =
      lib.optional (
        systemd-boot.enable || config.boot.lanzaboote.enable or false || grub.enable && grub.efiSupport
      ) "uefi"
      ++ lib.optional (
        grub.enable && builtins.any (boot: lib.remove "nodev" boot.devices != [ ]) grub.mirroredBoots
      ) "bios";
    mounts = map (one: { inherit (one) mountPoint fsType; }) fileSystems.wrong;
    sshPorts = config.services.openssh.ports;
    hostKeys = map (key: {
      inherit (key) type;
      path = toString key.path;
      place = placeOf (toString key.path);
    }) config.services.openssh.hostKeys;
    # Nix copies a key that is written as a path, and the system itself fills /run.
    initrdHostKeys = lib.optionals (network.ssh.enable && (network.enable || config.boot.initrd.systemd.network.enable)) (
      map placeOf (
        builtins.filter (
          key: builtins.isString key && !lib.hasPrefix builtins.storeDir key && !lib.hasPrefix "/run/" key
        ) network.ssh.hostKeys
      )
    );
    decryptionKeys = map (path: placeOf (toString path)) (
      lib.optionals (config.sops.secrets or { } != { }) (
        config.sops.age.sshKeyPaths
        ++ config.sops.gnupg.sshKeyPaths
        ++ lib.optional (config.sops.age.keyFile != null) config.sops.age.keyFile
      )
      ++ lib.optionals (config.age.secrets or { } != { }) config.age.identityPaths
    );
  };
  hasGuard = config ? imagegen.diskPlan;
in
{
  inherit wiped hasGuard hasSSHD;
  details = if hasProfileDisks && hasSSHD && !hasGuard then details else null;
}
