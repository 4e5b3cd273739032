# What lies above an encrypted device appears only once an operator has typed the passphrase. systemd
# waits without limit for that device itself, but only 90 seconds for a volume or an array on it.
{
  config,
  lib,
  options,
  utils,
  ...
}:
let
  unlimited = "x-systemd.device-timeout=infinity";
  locked = config.boot.initrd.luks.devices;
  pools = config.disko.devices.zpool or { };
  # The initrd without systemd asks for all passphrases before it waits for anything.
  hasLimits = (import ./initrd-kind.nix { inherit config options; }).hasSystemd;

  # Disks and their partitions keep the limit: if one is missing, no passphrase brings it back.
  partitions =
    disk:
    if disk.content.type or null == "gpt" then builtins.attrValues disk.content.partitions else [ ];
  disks = builtins.attrValues (config.disko.devices.disk or { });
  bare = map (one: one.device) (disks ++ builtins.concatMap partitions disks);
  # A ZFS volume also waits for the passphrase of its pool.
  mayBeLate =
    device:
    hasLimits
    && device != null
    && lib.hasPrefix (if locked == { } then "/dev/zvol/" else "/dev/") device
    && !builtins.elem device bare;

  # In front, so that a limit of the user's counts.
  waiting =
    option: applies:
    lib.types.submodule (
      { config, ... }:
      {
        config.${option} = lib.mkIf (applies config && mayBeLate config.device) (
          lib.mkBefore [ unlimited ]
        );
      }
    );

  # NixOS tries for a minute to import a pool, whether or not its devices are unlocked.
  early = builtins.filter utils.fsNeededForBoot (builtins.attrValues config.fileSystems);
  isEarly =
    pool: builtins.any (one: one.fsType == "zfs" && lib.hasPrefix "${pool}/" "${one.device}/") early;
  importOf =
    pool:
    let
      hasVolumes = builtins.any (one: one.type == "zfs_volume") (
        builtins.attrValues pools.${pool}.datasets
      );
      # Not for a device that may be in the pool itself, or whose key may be.
      isBelow =
        name:
        (!hasVolumes || builtins.elem locked.${name}.device bare)
        && !lib.hasPrefix "/sysroot/" (toString locked.${name}.keyFile);
      unit = name: "systemd-cryptsetup@${utils.escapeSystemdPath name}.service";
    in
    {
      name = "zfs-import-${pool}";
      value.after = map unit (builtins.filter isBelow (builtins.attrNames locked));
    };
in
{
  options = {
    # Firmware reads the ESP, so it is never encrypted.
    fileSystems = lib.mkOption {
      type = lib.types.attrsOf (waiting "options" (one: one.fsType != "vfat"));
    };
    swapDevices = lib.mkOption { type = lib.types.listOf (waiting "options" (_: true)); };
    boot.initrd.luks.devices = lib.mkOption {
      type = lib.types.attrsOf (
        waiting "crypttabExtraOpts" (_: builtins.length (builtins.attrNames locked) > 1)
      );
    };
  };

  config.boot = {
    kernelParams = lib.mkIf (mayBeLate config.boot.resumeDevice) [ "resumeflags=${unlimited}" ];
    initrd.systemd.services = lib.mkIf (hasLimits && locked != { }) (
      builtins.listToAttrs (map importOf (builtins.filter isEarly (builtins.attrNames pools)))
    );
  };
}
