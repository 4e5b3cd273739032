# Finds layouts on which the boot loader cannot be installed, or from which the firmware cannot start it. NixOS accepts them,
# and the installation would fail only after the wipe.
{ config, lib, ... }:
let
  items = import ./disk-contents.nix config.disko.devices;
  inherit (config.boot.loader) efi grub systemd-boot;

  mountedAt = path: builtins.filter (item: item.value.mountpoint or null == path) items;
  typeOf = value: lib.toUpper (toString (value.type or ""));
  isArray = value: typeOf value == "MDADM";
  isESP =
    partition:
    builtins.elem (typeOf partition) [
      "EF00"
      "C12A7328-F81F-11D2-BA4B-00A0C93EC93B"
    ];
  containerOf = item: if item.parents == [ ] then { } else builtins.head item.parents;
  # disko's deprecated tables do not say which type a partition has.
  isInOldTable = item: builtins.any (parent: typeOf parent == "TABLE") item.parents;

  useGRUB = "use GRUB, with `boot.loader = { systemd-boot.enable = lib.mkForce false; efi.canTouchEfiVariables = lib.mkForce false; grub = { enable = true; efiSupport = true; efiInstallAsRemovable = true; device = \"nodev\"; }; };` in a module";
  systemdBootProblems =
    item:
    if isArray (containerOf item) then
      [ "systemd-boot cannot be installed on the array at ${efi.efiSysMountPoint}; ${useGRUB}" ]
    else
      lib.optional (!isESP (containerOf item) && !isInOldTable item)
        "systemd-boot needs an EFI system partition at ${efi.efiSysMountPoint}; put that file system directly on a partition with `type = \"EF00\";`";

  grubESPs = lib.unique (
    map (
      boot: if boot.efiSysMountPoint == null then boot.path else boot.efiSysMountPoint
    ) grub.mirroredBoots
  );
  grubESPProblems =
    path:
    lib.optional
      (
        config.fileSystems.${path}.fsType or null != "vfat"
        && config.fileSystems.${path}.fsType or null != "auto"
      )
      "GRUB needs a vfat file system at ${path}; mount the ESP there, or set boot.loader.efi.efiSysMountPoint";

  # Firmware knows no arrays, so each member must look like a plain file system.
  arrayProblems =
    path:
    map
      (_: "the firmware cannot read the array at ${path}; give it `level = 1;` and `metadata = \"1.0\";`")
      (
        builtins.filter (
          array:
          isArray array
          && !(
            toString array.level == "1"
            && builtins.elem array.metadata [
              "1.0"
              "0.90"
            ]
          )
        ) (map containerOf (mountedAt path))
      );

  # An array, a volume group or a pool is encrypted if one of its members is.
  membersOf =
    root:
    builtins.filter (
      { value, ... }:
      {
        LVM_VG = typeOf value == "LVM_PV" && value.vg == root.name;
        MDADM = typeOf value == "MDRAID" && value.name == root.name;
        ZPOOL = typeOf value == "ZFS" && value.pool == root.name;
      }
      .${typeOf root} or false
    ) items;
  isEncrypted =
    item:
    builtins.any (parent: typeOf parent == "LUKS") item.parents
    || builtins.any isEncrypted (membersOf (lib.last ([ item.value ] ++ item.parents)));
  fileSystemOf =
    path: if path == "/" || config.fileSystems ? ${path} then path else fileSystemOf (dirOf path);
  encryptionProblems =
    boot:
    lib.optional
      (!grub.enableCryptodisk && builtins.any isEncrypted (mountedAt (fileSystemOf boot.path)))
      "GRUB cannot be installed, because ${boot.path} is encrypted; give it a partition outside LUKS, or set boot.loader.grub.enableCryptodisk";

  esps =
    lib.optional systemd-boot.enable efi.efiSysMountPoint
    ++ lib.optionals (grub.enable && grub.efiSupport) grubESPs;
in
{
  imagegen.installation.problems = lib.mkIf config.disko.enableConfig (
    lib.optionals systemd-boot.enable (
      builtins.concatMap systemdBootProblems (mountedAt efi.efiSysMountPoint)
    )
    ++ lib.optionals (grub.enable && grub.efiSupport) (builtins.concatMap grubESPProblems grubESPs)
    ++ lib.optionals grub.enable (builtins.concatMap encryptionProblems grub.mirroredBoots)
    ++ builtins.concatMap arrayProblems esps
  );
}
