# A module of nixpkgs has a cycle and an error, and the user changes other parts of its units.
{ modulesPath, ... }:
{
  imports = [
    {
      _file = "${modulesPath}/services/misc/faulty.nix";
      systemd.services.first = {
        wantedBy = [ "multi-user.target" ];
        after = [ "second.service" ];
        script = "sleep infinity";
        serviceConfig.RestartSec = "soon";
      };
      systemd.services.second = {
        wantedBy = [ "multi-user.target" ];
        after = [ "first.service" ];
        script = "sleep infinity";
      };
    }
  ];

  systemd.services.first = {
    after = [ "network.target" ];
    serviceConfig.Nice = 5;
  };
}
