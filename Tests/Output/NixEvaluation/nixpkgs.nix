# What nixpkgs' flake offers, made of NixOS's own modules and of packages.nix. evaluate.nix describes the arguments.
{ nixpkgs, words }:
let
  lib = import (nixpkgs + "/lib");
  packages = import ./packages.nix {
    inherit lib;
    # nixpkgs has had the formatter of flakes since 25.05; its modules do not speak of it.
    words = builtins.fromJSON (builtins.readFile words) ++ [ "nixfmt-tree" ];
    folder = nixpkgs;
  };
  system =
    arguments:
    import (nixpkgs + "/nixos/lib/eval-config.nix") (
      {
        inherit lib;
        system = null;
      }
      // arguments
      // {
        modules = arguments.modules ++ [
          (
            { config, ... }:
            {
              _file = "packages";
              nixpkgs.pkgs = lib.mkForce (packages {
                inherit (config.nixpkgs.hostPlatform) system;
              });
              # The manual is made of every module's text.
              documentation.enable = lib.mkForce false;
            }
          )
        ];
      }
    );
in
{
  lib = lib // {
    nixosSystem = system;
    nixos = import (nixpkgs + "/nixos/lib") { inherit lib; };
  };
  legacyPackages = lib.genAttrs lib.systems.flakeExposed (name: packages { system = name; });
}
