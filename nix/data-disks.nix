# A node boots without the disks that hold no part of its system, and takes them whenever they come.
{
  config,
  lib,
  utils,
  ...
}:
let
  cfg = config.imagegen.dataDisks;
  # Another module may need one of them for the boot.
  isLate = place: config.fileSystems ? ${place} && !utils.fsNeededForBoot config.fileSystems.${place};
  places = builtins.filter isLate (builtins.attrNames cfg.mounts);
  eachPlace = make: builtins.listToAttrs (map (place: make (utils.escapeSystemdPath place)) places);
  encrypted = if places == builtins.attrNames cfg.mounts then cfg.encrypted else [ ];
  locked = config.boot.initrd.luks.devices;

  # For a device that the initrd has not found.
  crypttabLine =
    name:
    let
      one = locked.${name};
      key = if one.keyFile == null then "-" else one.keyFile;
      discard = lib.optionals (one.allowDiscards or false) [ "discard" ];
      options = builtins.concatStringsSep "," (one.crypttabExtraOpts ++ discard);
    in
    "${name} ${one.device} ${key} ${options},nofail,x-systemd.device-timeout=0\n";
in
{
  options = {
    imagegen.dataDisks = {
      mounts = lib.mkOption {
        type = lib.types.attrsOf (lib.types.listOf lib.types.str);
        default = { };
        description = "The mount points of data disks, with the options that each one gets in fstab.";
      };
      encrypted = lib.mkOption {
        type = lib.types.listOf lib.types.str;
        default = [ ];
        description = "The LUKS devices on data disks.";
      };
    };
  };

  config = lib.mkIf (cfg.mounts != { }) {
    fileSystems = builtins.mapAttrs (place: options: {
      options = lib.mkIf (isLate place) (lib.mkAfter options);
    }) cfg.mounts;

    systemd.services = eachPlace (stem: {
      name = "imagegen-disk@${stem}";
      value = {
        description = "Await the data disk of %f";
        wantedBy = [ "multi-user.target" ];
        wants = [ "${stem}.mount" ];
        after = [ "${stem}.mount" ];
        restartIfChanged = false;
        script = builtins.readFile ./await-disk.sh;
        scriptArgs = "%f";
        serviceConfig = {
          Type = "exec";
          RemainAfterExit = true;
        };
      };
    });

    # At its start limit, a mount takes its automount point away, and leaves the empty directory open.
    systemd.units = eachPlace (stem: {
      name = "${stem}.mount";
      value = {
        overrideStrategy = "asDropin";
        text = "[Unit]\nStartLimitIntervalSec=0\n";
      };
    });

    # The initrd asks for their passphrases with the others, and goes on without a device that is missing.
    boot.initrd.luks.devices = builtins.listToAttrs (
      map (name: {
        inherit name;
        value.crypttabExtraOpts = lib.mkIf (encrypted != [ ]) [ "x-systemd.device-timeout=45s" ];
      }) cfg.encrypted
    );
    environment.etc = lib.mkIf (encrypted != [ ]) {
      crypttab.text = builtins.concatStringsSep "" (map crypttabLine encrypted);
    };
  };
}
