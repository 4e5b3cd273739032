{ fleet, node, pkgs, self, ... }:
{
  users.motd = "${fleet.name} ${node.addresses.lan} ${builtins.toJSON (self ? nixosModules && pkgs ? curl)}";
}
