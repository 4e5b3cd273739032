# A flake that knows nothing of imagegen. flakes.py fills in the input, and writes the changes.
{
  inputs.nixpkgs.url = "NIXPKGS";
  outputs =
    { nixpkgs, ... }:
    let
      addresses = { node01 = "10.77.0.11"; node02 = "10.77.0.12"; node03 = "10.77.0.13"; };
      machine =
        name: address:
        nixpkgs.lib.nixosSystem {
          system = "x86_64-linux";
          specialArgs = { inherit name address addresses; };
          modules = [ ./machine.nix ./change.nix ];
        };
    in
    {
      nixosConfigurations = builtins.mapAttrs machine addresses;
    };
}
