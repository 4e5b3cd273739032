# An ordinary service of a user is ordered before a socket.
# Reported by dixslyf in https://github.com/nix-community/home-manager/issues/9432.
{ isFixed, ... }:
{
  systemd.user.sockets.key-agent = {
    wantedBy = [ "sockets.target" ];
    listenStreams = [ "%t/key-agent" ];
  };
  systemd.user.services.key-agent.script = "sleep infinity";
  systemd.user.services.announce-agent = {
    wantedBy = [ "default.target" ];
    before = [ "key-agent.socket" ];
    unitConfig.DefaultDependencies = !isFixed;
    serviceConfig.Type = "oneshot";
    script = "echo announced";
  };
}
