{ inputs, ... }:
{
  imports = [ inputs.disko.nixosModules.disko ./greeting.nix ];
}
