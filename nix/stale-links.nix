# systemd-tmpfiles links the files of programs into their directories, and never removes a link. This
# removes those of other systems before it runs, at a boot and at a switch.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  tools = [
    pkgs.coreutils
    pkgs.findutils
    pkgs.gawk
    pkgs.gnused
  ];
in
{
  systemd.services.imagegen-links = {
    description = "Remove the links to programs of other systems";
    wantedBy = [ "sysinit.target" ];
    requiredBy = [ "sysinit-reactivation.target" ];
    after = [ "local-fs.target" ];
    before = [
      "sysinit-reactivation.target"
      "systemd-tmpfiles-resetup.service"
      "systemd-tmpfiles-setup.service"
    ];
    unitConfig.DefaultDependencies = false;
    restartTriggers = [ config.environment.etc."tmpfiles.d".source ];
    script = ''
      PATH=${lib.makeBinPath tools}
      . ${./prune-links.sh}
      prune_links /run/current-system
    '';
    serviceConfig = {
      Type = "oneshot";
      RemainAfterExit = true;
    };
  };
}
