# systemd rejects the value of RestartSec=.
{
  systemd.services.worker = {
    wantedBy = [ "multi-user.target" ];
    script = "sleep infinity";
    serviceConfig.RestartSec = "soon";
  };
}
