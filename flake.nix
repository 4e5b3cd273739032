# imagegen for NixOS. Nixpkgs has no compiler that is new enough, so the program comes from the tarball of scripts/package:
#   nix run --override-input package file://$PWD/dist/imagegen-0.5.0-linux-x86_64.tar.gz . -- lint units
{
  description = "imagegen turns a short YAML profile into everything a Linux server needs to boot and run.";

  inputs = {
    nixpkgs.url = "github:NixOS/nixpkgs/nixos-25.11";
    # FOR THE OWNER: `package.url`, the address of a published tarball; until then --override-input names one.
    package.flake = false;
  };

  outputs = { self, nixpkgs, package }:
    let
      pkgs = nixpkgs.legacyPackages.x86_64-linux;
    in
    {
      packages.x86_64-linux.default = pkgs.stdenv.mkDerivation {
        name = "imagegen";
        src = package;
        # Programs of other distributions look for their libraries where NixOS has none.
        nativeBuildInputs = [ pkgs.autoPatchelfHook ];
        buildInputs = [ pkgs.stdenv.cc.cc.lib ];
        installPhase = "cp -r . $out";
        # FOR THE OWNER: `meta.license`.
        meta.mainProgram = "imagegen";
      };
    };
}
