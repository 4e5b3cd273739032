# Finds what the installation would write to a file system in memory, where it is gone at the first boot.
{ config, lib, ... }:
let
  # The installation sees only disko's mounts, so another module's bind mount does not help.
  isMountedByInstallation =
    path:
    config.fileSystems ? ${path}
    && (
      !builtins.elem "bind" config.fileSystems.${path}.options
      || builtins.any (mount: mount.mountpoint == path) (builtins.attrValues config.disko.devices.nodev)
    );
  fileSystemOf =
    path: if path == "/" || isMountedByInstallation path then path else fileSystemOf (dirOf path);
  isInMemory =
    path:
    builtins.elem (config.fileSystems.${fileSystemOf path}.fsType or null) [
      "ramfs"
      "tmpfs"
    ];
  lostDirectories = builtins.filter isInMemory config.imagegen.secretDirectories;
in
{
  options.imagegen.secretDirectories = lib.mkOption {
    type = lib.types.listOf lib.types.str;
    default = [ ];
    description = "The directories into which the installation copies the host key and the secrets.";
  };

  config.imagegen.installation.problems = lib.mkIf config.disko.enableConfig (
    lib.optional (lostDirectories != [ ])
      "the host key or secrets go to ${lib.concatStringsSep " and " lostDirectories}, in memory; set the node's `secrets-directory` to a directory on a disk, such as /nix/persist/secrets, and `access.host-key-directory` to `secrets`"
    ++ lib.optional (isInMemory builtins.storeDir) "the Nix store is in memory; mount a disk at /nix"
  );
}
