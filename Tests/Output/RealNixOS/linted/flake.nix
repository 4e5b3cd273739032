# The systems that linting.py checks.
{
  outputs =
    { nixpkgs, imagegen, ... }:
    let
      inherit (nixpkgs) lib;

      # Nix would have copied a flake to the store, which the tests do not have.
      inStore =
        name:
        lib.setDefaultModuleLocation "${builtins.storeDir}/${lib.strings.replicate 32 "0"}-source/${name}" (
          import (./. + "/${name}")
        );

      makeSystem =
        isFixed: modules:
        lib.nixosSystem {
          specialArgs = { inherit isFixed; };
          modules = [ (inStore "machine.nix") ] ++ modules;
        };
      lintedSystem = modules: makeSystem false ([ imagegen.nixosModules.lint ] ++ modules);

      cycles = lib.mapAttrs' (
        file: _: lib.nameValuePair (lib.removeSuffix ".nix" file) (inStore "cycles/${file}")
      ) (builtins.readDir ./cycles);
    in
    {
      nixosConfigurations = lib.mapAttrs (_: cycle: lintedSystem [ cycle ]) cycles // {
        fixed-cycles = makeSystem true ([ imagegen.nixosModules.lint ] ++ lib.attrValues cycles);
        server = lintedSystem [ (inStore "server.nix") ];
        plain = lintedSystem [ ];
        without-module = makeSystem false [ ];
        disabled = lintedSystem [ { imagegen.lint.enable = false; } ];
        own-error = lintedSystem [ (inStore "own-error.nix") ];
        own-warning = lintedSystem [ (inStore "own-warning.nix") ];
        faulty-nixpkgs = lintedSystem [ (inStore "faulty-nixpkgs.nix") ];
        definitions = lintedSystem [
          (inStore "definitions.nix")
          { systemd.targets.inline.wants = [ "network.target" ]; }
        ];
        tolerated-cycle = lintedSystem [
          cycles.boot-splash
          {
            imagegen.lint.failOn = "error";
            imagegen.lint.settings.severity.GR002 = "warning";
          }
        ];
        refused-warning = lintedSystem [
          (inStore "own-warning.nix")
          { imagegen.lint.failOn = "warning"; }
        ];
        ignored-error = lintedSystem [
          (inStore "own-error.nix")
          { imagegen.lint.settings.ignore = [ "SY" ]; }
        ];
      };
    };
}
