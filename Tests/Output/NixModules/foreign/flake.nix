# A user's flake. The tests fill in where its inputs are, and write question.nix.
{
  inputs = {
    nixpkgs.url = "path:@nixpkgs@";
    disko.url = "path:@disko@";
    fleet = {
      url = "path:@fleet@";
      inputs.nixpkgs.follows = "nixpkgs";
      inputs.disko.follows = "disko";
    };
  };

  outputs =
    { self, nixpkgs, disko, fleet }@inputs:
    let
      inherit (nixpkgs) lib;
      base = {
        nixpkgs.hostPlatform = lib.mkDefault "x86_64-linux";
        system.stateVersion = lib.mkDefault "24.05";
        boot.loader.systemd-boot.enable = lib.mkDefault true;
      };
      systemWith = specialArgs: modules: (lib.nixosSystem { inherit specialArgs; modules = [ base ] ++ modules; }).config;
    in
    {
      answer = import ./question.nix (inputs // fleet.nixosModules // {
        inherit inputs lib systemWith;
        system = systemWith { };
        root.fileSystems."/" = { device = "/dev/own"; fsType = "ext4"; };
      });
    };
}
