{ lib, ... }:
{
  services.openssh.settings.PasswordAuthentication = true;
  services.openssh.settings.PermitRootLogin = "no";
  time.timeZone = lib.mkForce "Europe/Berlin";
}
