# A local mount waits for an ordinary service. The report has mount units where this has `fileSystems`.
# Reported by vinylen in https://github.com/devusb/sentinelone-nix/pull/20.
{ isFixed, lib, ... }:
{
  fileSystems."/opt/agent" = {
    device = "/var/lib/agent";
    fsType = "none";
    options = [
      "bind"
      "x-systemd.requires=prepare-agent.service"
    ]
    ++ lib.optional isFixed "nofail";
  };
  systemd.services.prepare-agent = {
    serviceConfig.Type = "oneshot";
    script = "mkdir -p /var/lib/agent";
  };
}
