# imagegen for NixOS. The flake does not compile imagegen, but takes the program from the tarball of a release:
#   nix run --override-input package file://$PWD/dist/imagegen-0.7.0-linux-x86_64.tar.gz . -- lint units
{
  description = "imagegen turns a short YAML profile into everything a Linux server needs to boot and run.";

  inputs = {
    nixpkgs.url = "github:NixOS/nixpkgs/nixos-26.11";
    # FOR THE OWNER: replace `follows` with the `url` of a published tarball. Nix needs some value until then.
    package.follows = "nixpkgs";
    package.flake = false;
  };

  outputs =
    {
      self,
      nixpkgs,
      package,
    }:
    let
      pkgs = nixpkgs.legacyPackages.x86_64-linux;
      missingPackage = ''
        the input `package` is not a tarball of imagegen, which this flake needs.
        Download one from a release, or write one with `scripts/package` on Debian 12, and add this option:
          --override-input package file:///PATH/TO/imagegen-VERSION-linux-x86_64.tar.gz
        If imagegen is an input of your flake, set `inputs.imagegen.inputs.package.url` to that address instead.
      '';
    in
    {
      packages.x86_64-linux.default = pkgs.stdenv.mkDerivation {
        name = "imagegen";
        src = if builtins.pathExists "${package}/bin/imagegen" then package else throw missingPackage;
        # Programs of other distributions look for their libraries where NixOS has none.
        nativeBuildInputs = [ pkgs.autoPatchelfHook ];
        buildInputs = [
          pkgs.stdenv.cc.cc.lib
          pkgs.zstd
        ];
        installPhase = "cp -r . $out";
        # The installers and the examples' scripts are sent to servers, so they must not change.
        dontStrip = true;
        dontPatchShebangs = true;
        # FOR THE OWNER: `meta.license`.
        meta.mainProgram = "imagegen";
      };

      nixosModules.lint = {
        # The key lets a configuration import the module more than once.
        key = "imagegen-lint";
        _file = ./nix/lint.nix;
        imports = [ (import ./nix/lint.nix { inherit (self) packages; }) ];
      };

      # Returns the module's check for a NixOS configuration, whether or not that imports the module.
      lib.lintCheck =
        configuration:
        (configuration.extendModules { modules = [ self.nixosModules.lint ]; }).config.imagegen.lint.check;
    };
}
