# Replaces pkgs/top-level/default.nix in a copy of nixpkgs that lacks Haskell's package list, and calls the original file.
# Every package set passes through here, including those that NixOS's test framework creates.
arguments:
let
  replaceHaskellPrograms =
    final: _:
    let
      placeholder =
        name: final.writeShellScriptBin name "exit 1" // { compiler.bootstrapAvailable = true; };
    in
    {
      shellcheck = placeholder "shellcheck";
      shellcheck-minimal = placeholder "shellcheck";
      nixfmt = placeholder "nixfmt";
    };
in
import ./original-default.nix (
  arguments // { overlays = [ replaceHaskellPrograms ] ++ arguments.overlays or [ ]; }
)
