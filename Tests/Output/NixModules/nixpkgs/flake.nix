# Stands in for nixpkgs. scripts/proofs/nix-evaluation runs the same tests with NixOS's own modules.
{
  outputs =
    _:
    let
      lib = import ./lib.nix;
      pkgs = {
        curl = "/nix/store/curl";
        stdenv.hostPlatform.isx86 = true;
        runCommand =
          name: variables: text:
          derivation (
            variables
            // {
              inherit name;
              system = "x86_64-linux";
              builder = "/bin/sh";
              PATH = "/usr/bin:/bin";
              args = [
                "-ec"
                text
              ];
            }
          );
      };
    in
    {
      legacyPackages.x86_64-linux = pkgs;
      lib = lib // {
        nixosSystem =
          {
            modules,
            specialArgs ? { },
          }:
          import ./modules.nix (specialArgs // { inherit lib pkgs; }) ([ ./nixos.nix ] ++ modules);
      };
    };
}
