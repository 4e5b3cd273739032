# The outputs of a generated flake. evaluate.nix describes the arguments.
{
  nixpkgs,
  disko,
  words,
  flake ? null,
  ...
}:
let
  flakeOfNixpkgs = import ./nixpkgs.nix { inherit nixpkgs words; };
  inherit (flakeOfNixpkgs) lib;
  packages = flakeOfNixpkgs.legacyPackages.x86_64-linux;
  diskoModule = {
    _file = "disko";
    imports = [ (disko + "/module.nix") ];
  };

  inputs = {
    self = outputs // {
      outPath = flake;
      inherit inputs;
    };
    nixpkgs = flakeOfNixpkgs // {
      outPath = nixpkgs;
    };
    disko = {
      outPath = disko;
      nixosModules.disko = diskoModule;
    };
  }
  # Another input is known by name alone: every package of it is a program.
  //
    lib.genAttrs
      (builtins.filter (
        name:
        !builtins.elem name [
          "nixpkgs"
          "disko"
          "self"
        ]
      ) (builtins.attrNames (file.inputs or { })))
      (name: {
        outPath = "/${name}";
        packages = lib.genAttrs lib.systems.flakeExposed (
          _:
          lib.genAttrs (builtins.fromJSON (builtins.readFile words)) (one: packages.${one} or packages.hello)
        );
      });
  file = import (flake + "/flake.nix");
  outputs = file.outputs inputs;
in
{
  inherit diskoModule lib outputs;
}
