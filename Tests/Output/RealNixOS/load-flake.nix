# Returns a flake's outputs without copying anything to a store. `sources` has the directory of each input, by its name.
{ sources }:
let
  load =
    name: directory:
    let
      flake = import (directory + "/flake.nix");
      names = builtins.attrNames (flake.inputs or { } // builtins.functionArgs flake.outputs);
      inputs = builtins.listToAttrs (
        map (input: {
          name = input;
          value = if input == "self" then self else loaded.${input} or (throw "${name} needs the input ${input}");
        }) (names ++ [ "self" ])
      );
      outputs = flake.outputs inputs;
      self = outputs // {
        inherit inputs outputs;
        outPath = directory;
        _type = "flake";
      };
    in
    self;

  loaded = builtins.mapAttrs load sources // {
    nixpkgs = withoutHaskell (load "nixpkgs" sources.nixpkgs);
  };

  # A copy of nixpkgs may lack Haskell's package list, which is its largest file.
  hasHaskell = builtins.pathExists (sources.nixpkgs + "/pkgs/development/haskell-modules/hackage-packages.nix");
  replaceHaskellPrograms =
    final: _:
    let
      placeholder = name: final.writeShellScriptBin name "exit 1" // { compiler.bootstrapAvailable = true; };
    in
    {
      shellcheck = placeholder "shellcheck";
      shellcheck-minimal = placeholder "shellcheck";
      nixfmt = placeholder "nixfmt";
    };
  withoutHaskell =
    nixpkgs:
    if hasHaskell then
      nixpkgs
    else
      nixpkgs
      // {
        legacyPackages = builtins.mapAttrs (_: pkgs: pkgs.extend replaceHaskellPrograms) nixpkgs.legacyPackages;
        lib = nixpkgs.lib // {
          nixosSystem =
            arguments:
            nixpkgs.lib.nixosSystem (
              arguments // { modules = arguments.modules ++ [ { nixpkgs.overlays = [ replaceHaskellPrograms ]; } ]; }
            );
        };
      };
in
directory: load directory directory
