# What a node's modules can say to vm-fleet.nix.
{ lib, ... }:
{
  options.imagegen.vmTest.leaveOut = lib.mkOption {
    type = lib.types.either lib.types.bool (lib.types.listOf lib.types.str);
    default = false;
    example = [ "backup" ];
    description = "The services that the fleet's test does not start on this node, or true for the whole node.";
  };
}
