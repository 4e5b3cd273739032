# The ways in which a user can define a unit or a mount, or a part of one.
{ lib, modulesPath, ... }:
let
  unused = throw "NixOS does not evaluate this value";
in
{
  imports = [
    {
      _file = "${modulesPath}/services/misc/stock.nix";
      systemd.services.shared = {
        after = [ "stock.service" ];
        before = [ "stock.target" ];
        serviceConfig = {
          Nice = 1;
          ReadWritePaths = [ "/stock" ];
          User = "stock";
        };
      };
      systemd.services.replaced.script = unused;
      systemd.units."extended.service".wantedBy = [ "multi-user.target" ];
      fileSystems."/stock" = {
        device = "none";
        fsType = "tmpfs";
      };
    }
    {
      # The tests evaluate a copy, so the original counts as another revision of nixpkgs.
      _file = "${builtins.getEnv "NIXOS_SOURCE"}/nixos/modules/services/misc/newer.nix";
      systemd.services.newer.script = "true";
    }
  ];

  systemd.services = {
    shared = lib.mkMerge [
      {
        after = [
          "own.service"
          "stock.service"
          (lib.mkIf false unused)
        ];
        before = lib.mkForce [ "own.target" ];
        serviceConfig = {
          Nice = lib.mkDefault unused;
          ReadWritePaths = [ "/own" ];
          User = lib.mkForce "own";
          Group = lib.mkIf false unused;
        };
      }
      (lib.mkIf true { unitConfig.Wants = "one.service two.service"; })
      (lib.mkIf false unused)
    ];
    replaced = lib.mkForce { environment.PASSWORD = "hunter2"; };
    extended.script = "true";
    function =
      { name, ... }:
      {
        before = lib.mkAfter [ "${name}.target" ];
      };
    absent = lib.mkIf false unused;
    disabled = {
      enable = false;
      script = unused;
    };
    suppressed.description = "Suppressed";
    nightly.startAt = "daily";
    systemd-remount-fs.after = [ "own.service" ];
  };
  systemd.suppressedSystemUnits = [ "suppressed.service" ];
  systemd.units."plain.service".text = "[Service]";
  systemd.user.targets.session.description = "It's \"$(quoted)\"";
  systemd.mounts = [
    (lib.mkIf false unused)
    {
      what = "/dev/sdb";
      where = "/srv/my-disk";
    }
  ];
  systemd.automounts = [ { where = "/srv/my-disk"; } ];

  fileSystems = {
    share = {
      mountPoint = "/srv/it's $HOME";
      device = "/dev/sdc";
      fsType = "ext4";
      options = [ "x-systemd.automount" ];
    };
    "/disabled" = {
      enable = false;
      device = unused;
    };
    "/stock".noCheck = true;
  };
  swapDevices = [ { label = "swap"; } ];
  environment.etc.crypttab.text = "data /dev/sdd /root/data.key";
}
