# systemd passes the redirection to the program as an argument.
{ pkgs, ... }:
{
  systemd.services.worker = {
    wantedBy = [ "multi-user.target" ];
    serviceConfig.ExecStart = "${pkgs.coreutils}/bin/date > /var/log/started";
  };
}
