# systemd-tmpfiles links the files of programs into their directories, and never removes a link. This
# removes those of other systems before it runs.
{ lib, pkgs, ... }:
let
  tools = [
    pkgs.coreutils
    pkgs.findutils
    pkgs.gawk
    pkgs.gnused
  ];
  prune = system: ''
    (
      PATH=${lib.makeBinPath tools}
      . ${./prune-links.sh}
      prune_links ${system}
    )
  '';
in
{
  # At a boot, activation comes before most file systems are mounted, so the unit does it then.
  system.activationScripts.imagegen-links = ''
    [ ! -e /run/booted-system ] || ${prune "$systemConfig"}
  '';

  systemd.services.imagegen-links = {
    description = "Remove the links to programs of other systems";
    wantedBy = [ "sysinit.target" ];
    after = [ "local-fs.target" ];
    before = [ "systemd-tmpfiles-setup.service" ];
    unitConfig.DefaultDependencies = false;
    restartIfChanged = false;
    script = prune "/run/current-system";
    serviceConfig = {
      Type = "oneshot";
      RemainAfterExit = true;
    };
  };
}
