# A unit of nixpkgs sets the address of a guest's interface after the guest, which waits for the network.
# Reported by ncaq in https://github.com/ncaq/dotfiles/issues/604.
{ isFixed, lib, ... }:
{
  networking.interfaces.guest0.ipv4.addresses = [
    {
      address = "192.0.2.1";
      prefixLength = 24;
    }
  ];
  systemd.services.network-addresses-guest0 = {
    after = lib.mkIf (!isFixed) [ "guest.service" ];
    # The nixpkgs of the report had these two dependencies itself.
    wantedBy = [ "network.target" ];
    before = [ "network.target" ];
  };
  systemd.services.guest = {
    wantedBy = [ "multi-user.target" ];
    wants = [ "network.target" ];
    after = [ "network.target" ];
    script = "sleep infinity";
  };
}
