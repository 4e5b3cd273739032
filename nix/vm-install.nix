# Makes disko's installation test, which `nixos-anywhere --vm-test` builds, fit a generated node.
disko:
{
  config,
  diskoLib,
  extendModules,
  lib,
  modulesPath,
  options,
  pkgs,
  ...
}:
let
  inherit (config.disko) tests;

  # disko 1.13 calls this file with `stdenv`, and before NixOS 26.05 it takes `pkgs`.
  qemu = import "${modulesPath}/../lib/qemu-common.nix";
  library = import (disko.outPath + "/lib");
  adapted = library (
    builtins.intersectAttrs (builtins.functionArgs library) {
      inherit lib;
      makeTest = import "${modulesPath}/../tests/make-test-python.nix";
      eval-config = import "${modulesPath}/../lib/eval-config.nix";
      qemu-common = _: qemu { inherit lib pkgs; };
    }
  );
  inherit (if builtins.functionArgs qemu ? stdenv then diskoLib else adapted) testLib;

  disks = lib.filterAttrs (_: disk: disk.content != null) config.disko.devices.disk;
  layout = {
    disko.devices = config.disko.devices // {
      disk = disks;
    };
    networking = { inherit (config.networking) hostId; };
  };
  # The machine that installs has a disk of its own before these.
  slots = lib.tail testLib.devices;
  renamed = testLib.prepareDiskoConfig layout slots;

  # The images are sparse. Without a size in the profile, 1 TiB is left for partitions that take the rest.
  mebibytes =
    name:
    let
      said = config.imagegen.disks.${name}.bytes or 0;
      least = config.imagegen.diskPlan.disks.${name}.leastBytes;
    in
    if said > 0 then (said + 1048575) / 1048576 else least / 1048576 + 1048576;

  # What `imagegen install` and udev provide on a real machine.
  keys =
    lib.concatLists (
      lib.filter lib.isList (
        builtins.split "(/run/imagegen/disk-keys/[a-z0-9-]+)" config.disko.devices._create
      )
    )
    ++ lib.subtractLists keysOfDisko config.imagegen.installation.keyFiles;
  # disko's test creates these itself.
  keysOfDisko = [
    "/tmp/secret.key"
    "/tmp/additionalSecret.key"
  ];
  prepare = name: disk: ''
    link=${lib.escapeShellArg disk.device}
    mkdir -p "''${link%/*}"
    [ -e "$link" ] || ln -s ${renamed.disko.devices.disk.${name}.device} "$link"
  '';
  preparation = ''
    ${lib.concatMapStrings (key: "mkdir -p ${dirOf key}; printf secretsecret >${key}\n") (
      lib.unique keys
    )}
    ${lib.concatStrings (lib.mapAttrsToList prepare disks)}
  '';
  testBoot = config.system.boot.loader.id != "" && (keys == [ ] || tests.bootCommands != "");

  # Other modules may mount what the test does not have, such as NFS.
  isOfDisko = one: lib.elem one.file options.disko.enableConfig.declarations;
  places = lib.concatMap (one: lib.attrNames one.value) (
    lib.filter isOfDisko options.fileSystems.definitionsWithLocations
  );
  isAutomatic = place: !lib.elem "noauto" config.fileSystems.${place}.options or [ ];
  # A data disk is mounted when it is used.
  find = place: "cd ${lib.escapeShellArg place} && findmnt --types noautofs --mountpoint \"$PWD\"";
  checks = lib.concatMapStrings (place: "machine.succeed(${builtins.toJSON (find place)})\n") (
    lib.filter isAutomatic places
  );

  # Wins over the node's modules, and yields to mkForce in `disko.tests.extraConfig`.
  inTest = lib.mkOverride 55;
  isMirrored = lib.length config.boot.loader.grub.mirroredBoots > 1;

  test = testLib.makeDiskoTest {
    inherit extendModules pkgs testBoot;
    inherit (tests) efi;
    enableOCR = tests.enableOCR or false;
    name = config.networking.hostName;
    disko-config = layout;
    # The mode "direct" stops the arrays and mounts again, and disko does not assemble them then.
    testMode = "module";
    extraInstallerConfig = {
      virtualisation.emptyDiskImages = lib.mkForce (map mebibytes (lib.attrNames disks));
      system.activationScripts.imagegen-test = lib.stringAfter [ "specialfs" ] preparation;
    };
    extraSystemConfig = {
      imports = [
        ./vm-guest.nix
        tests.extraConfig
      ];
      # The test renames the disks, and they have no serial numbers.
      imagegen.disks = lib.mkForce { };
      imagegen.armedDevices = lib.mkForce null;
      boot.zfs.devNodes = inTest "/dev";
      # The framework has a default of its own.
      system.stateVersion = inTest config.system.stateVersion;
      # Another machine boots the disk, without the EFI variables of the one that installs.
      boot.loader = {
        efi.canTouchEfiVariables = inTest false;
        grub.efiInstallAsRemovable = inTest tests.efi;
        grub.devices = inTest (if isMirrored then [ ] else renamed.boot.loader.grub.devices);
      };
    };
    bootCommands = ''
      # Newer drivers compute `machines`, and would leave this one running.
      if machine not in driver.machines:
          getattr(driver, "machines_qemu").append(machine)
      ${tests.bootCommands}
    '';
    extraTestScript =
      if testBoot then
        checks + tests.extraChecks
      else
        ''print("Not booted: that needs a boot loader, and disko.tests.bootCommands for a passphrase.")'';
  };
  count = lib.length (lib.attrNames disks);
in
{
  _file = ./vm-install.nix;
  # A test of the user's, with mkForce, wins.
  system.build.installTest = lib.mkOverride 55 (
    if count == 0 || count > lib.length slots then
      throw "disko's test takes 1 to ${toString (lib.length slots)} disks, and this node has ${toString count}"
    else if lib.any (disk: disk.keep != [ ]) (lib.attrValues config.imagegen.disks) then
      throw "disko's test renames the disks, so it cannot try a layout with a kept disk"
    else
      test
  );
}
