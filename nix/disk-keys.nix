# Finds the keys that disko needs after it has wiped the disks, and those that the next boot would lack.
{
  config,
  lib,
  options,
  utils,
  ...
}:
let
  items = map (item: item.value) (import ./disk-contents.nix config.disko.devices);
  inherit (config.boot) initrd;
  inherit (import ./initrd-kind.nix { inherit config options; }) hasSystemd;

  zfsOptionsOf =
    item:
    if item.type or null == "zpool" then
      item.rootFsOptions
    else
      lib.optionalAttrs (lib.hasPrefix "zfs_" (toString (item.type or ""))) item.options;
  zfsKeyFilesOf =
    item:
    let
      location = (zfsOptionsOf item).keylocation or "";
    in
    lib.optional (lib.hasPrefix "file://" location) (lib.removePrefix "file://" location);
  # disko takes the first of these.
  mainKeyFileOf =
    item:
    lib.findFirst (file: file != null) null [
      (item.settings.keyFile or null)
      (item.passwordFile or null)
      (item.keyFile or null)
    ];
  keyFilesOf =
    item:
    map toString (lib.remove null [ (mainKeyFileOf item) ] ++ item.additionalKeyFiles or [ ])
    ++ zfsKeyFilesOf item;

  # A hook may create a key, but not for an item that has been formatted with it already.
  hooksBefore =
    file: item:
    [ (item.preCreateHook or "") ]
    ++ lib.optional (!builtins.elem file (keyFilesOf item)) (item.postCreateHook or "");
  isCreatedByHook =
    file: builtins.any (lib.hasInfix file) (builtins.concatMap (hooksBefore file) items);
  # disko creates devices and mounts, and its shell expands the names.
  isOrdinaryFile =
    file:
    builtins.match "[[:alnum:]/._+@-]+" file != null
    && !lib.hasPrefix "/dev/" file
    && !lib.hasPrefix "${config.disko.rootMountPoint}/" file
    && !lib.hasPrefix "${builtins.storeDir}/" file;

  asksForPassword =
    item:
    item.askPassword or false
    ||
      (zfsOptionsOf item).keyformat or "none" != "none"
      && (zfsOptionsOf item).keylocation or "prompt" == "prompt";

  isGoneAtBoot =
    file:
    (lib.hasPrefix "/tmp/" file || lib.hasPrefix "/run/" file)
    && !(initrd.secrets ? ${file} || initrd.systemd.contents ? ${file});
  # A unit or a command of the user's may fetch the key.
  bootCommands =
    map (service: service.script) (builtins.attrValues initrd.systemd.services)
    ++ lib.optionals (!hasSystemd) [
      initrd.preLVMCommands
      initrd.postDeviceCommands
    ];
  isLost = file: isGoneAtBoot file && !builtins.any (lib.hasInfix (baseNameOf file)) bootCommands;

  datasetOf = item: item._name or item.name;
  isNeededForBoot =
    item:
    builtins.any (
      fileSystem:
      fileSystem.fsType == "zfs"
      && utils.fsNeededForBoot fileSystem
      && lib.hasPrefix "${datasetOf item}/" "${toString fileSystem.device}/"
    ) (builtins.attrValues config.fileSystems);
  changesKeyLocation = builtins.any (
    item:
    builtins.match ".*(keylocation|change-key).*" (item.postCreateHook or "" + item.postMountHook or "")
    != null
  ) items;
  lostZFSKeys =
    item:
    map
      (
        file:
        "ZFS reads the key of ${datasetOf item} from ${file}, which does not exist at boot; add `postCreateHook = \"zfs set keylocation=prompt ${datasetOf item}\";` there"
      )
      (
        builtins.filter (file: isLost file && isNeededForBoot item && !changesKeyLocation) (
          zfsKeyFilesOf item
        )
      );

  # systemd asks for the passphrase if the file is missing, and the scripted initrd only if it is told to.
  lostLUKSKeys =
    name: device:
    lib.optional
      (
        !hasSystemd
        && device.keyFile != null
        && !device.fallbackToPassword
        && device.preOpenCommands == ""
        && isLost (toString device.keyFile)
      )
      "the initrd reads the key of ${name} from ${toString device.keyFile}, which does not exist at boot; use disko's `passwordFile` in place of `settings.keyFile`";

  supplied = config.imagegen.suppliedKeyFiles;
  unsupplied = lib.optionals (supplied != null) (
    lib.subtractLists supplied config.imagegen.installation.keyFiles
  );
in
{
  options.imagegen.suppliedKeyFiles = lib.mkOption {
    type = lib.types.nullOr (lib.types.listOf lib.types.str);
    default = null;
    description = "The key files that the installation brings, or null for a layout of the profile.";
  };

  config.warnings = map (
    file:
    "disko reads the key file ${file} of ${config.networking.hostName}, which the installation does not bring; name its secret in the profile's disk.key-files, or, if you supply it yourself, list it in imagegen.suppliedKeyFiles"
  ) unsupplied;

  config.imagegen.installation = {
    keyFiles = builtins.filter (file: isOrdinaryFile file && !isCreatedByHook file) (
      lib.unique (builtins.concatMap keyFilesOf items)
    );
    needsTerminal = lib.mkDefault (builtins.any asksForPassword items);
    problems = lib.mkIf config.disko.enableConfig (
      lib.unique (builtins.concatMap lostZFSKeys items)
      ++ builtins.concatLists (lib.mapAttrsToList lostLUKSKeys initrd.luks.devices)
    );
  };
}
