# A daemon is ordered before sysinit.target, but keeps its default dependencies.
# Reported by calbrecht in https://github.com/NixOS/nixpkgs/pull/27577.
{ isFixed, ... }:
{
  systemd.services.recorder = {
    wantedBy = [ "basic.target" ];
    before = [ "systemd-update-utmp.service" ];
    unitConfig.DefaultDependencies = !isFixed;
    script = "sleep infinity";
  };
}
