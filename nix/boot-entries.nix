# Adds the node's disks to the firmware's boot order when the boot loader is installed. NixOS would either put them before the
# network, or add no entry, and some firmware starts only what it lists.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  inherit (config.boot.loader) efi grub;
  position = config.imagegen.bootEntries;
  loader = "EFI/BOOT/BOOT${lib.toUpper pkgs.stdenv.hostPlatform.efiArch}.EFI";
  tools = [
    pkgs.coreutils
    pkgs.efibootmgr
    pkgs.gnused
    pkgs.util-linux
  ];

  # An update leaves the order alone. Firmware that keeps no entries finds the loader by its path.
  addEntries =
    mountPoints:
    lib.mkIf (position != null) ''
      if [ "''${NIXOS_INSTALL_BOOTLOADER:-}" = 1 ] && [ -d /sys/firmware/efi ]; then
        PATH=${lib.makeBinPath tools} ${pkgs.runtimeShell} ${./add-boot-entries.sh} ${position} ${loader} ${lib.escapeShellArgs mountPoints} ||
          echo "imagegen: the firmware has no boot entry for this disk; if it does not start, add ${loader} in its setup" >&2
      fi
    '';
  mountPointOf = boot: if boot.efiSysMountPoint == null then boot.path else boot.efiSysMountPoint;
in
{
  options.imagegen.bootEntries = lib.mkOption {
    type = lib.types.nullOr (
      lib.types.enum [
        "after-network"
        "first"
      ]
    );
    default = null;
    description = "Where the installation puts the disks in the UEFI boot order, or null to add no entry.";
  };

  config.boot.loader = {
    systemd-boot.extraInstallCommands = addEntries [ efi.efiSysMountPoint ];
    grub.extraInstallCommands = addEntries (lib.unique (map mountPointOf grub.mirroredBoots));
  };
}
