# The end of the boot splash and the login screen each wait for the other.
# Reported by hedning in https://github.com/NixOS/nixpkgs/pull/71115.
{ isFixed, lib, ... }:
{
  systemd.services.end-splash = {
    wantedBy = [ "multi-user.target" ];
    after = lib.optional (!isFixed) "login-screen.service";
    serviceConfig.Type = "oneshot";
    script = "echo ended";
  };
  systemd.services.login-screen = {
    wantedBy = [ "multi-user.target" ];
    after = [ "end-splash.service" ];
    script = "sleep infinity";
  };
}
