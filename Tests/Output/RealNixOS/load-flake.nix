# Returns a flake's outputs without copying anything to a store. `sources` has the directory of each input, by its name.
{ sources }:
let
  load =
    directory:
    let
      flake = import (directory + "/flake.nix");
      findInput =
        name: _:
        let
          relativePath = builtins.match "(path:)?\\.(/.*)" flake.inputs.${name}.url or "";
        in
        if loaded ? ${name} then
          loaded.${name}
        else if relativePath != null then
          load (directory + builtins.elemAt relativePath 1)
        else
          throw "${directory} needs the input ${name}, and the test has no source for it";
      declared = flake.inputs or { } // builtins.functionArgs flake.outputs;
      inputs = builtins.mapAttrs findInput declared // {
        inherit self;
      };
      outputs = flake.outputs inputs;
      self = outputs // {
        inherit inputs outputs;
        outPath = directory;
        _type = "flake";
      };
    in
    self;

  loaded = builtins.mapAttrs (_: load) sources;
in
load
