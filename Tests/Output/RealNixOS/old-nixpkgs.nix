# The flake.nix of a nixpkgs that has old NixOS modules in nixos/, and today's library and packages.
{
  outputs =
    _:
    let
      lib = (import ./lib).extend (final: _: { mkAliasOptionModuleMD = final.mkAliasOptionModule; });

      # The old modules still use these names, which nixpkgs has removed or changed since.
      withFormerNames =
        pkgs:
        pkgs
        // {
          makeDBusConf = pkgs.makeDBusConf.override;
          substituteAll =
            arguments: pkgs.runCommand (baseNameOf arguments.src) arguments "substituteAll $src $out";
        };
      legacyPackages = lib.genAttrs lib.systems.flakeExposed (
        system:
        import ./. {
          inherit system;
          config = { };
          overlays = [ (final: _: { xorg = { inherit (final) lndir xauth; }; }) ];
        }
      );

      todaysPackages =
        { config, ... }:
        {
          _module.args.pkgs = lib.mkForce (
            withFormerNames legacyPackages.${config.nixpkgs.hostPlatform.system}
          );
          # The default comes from an attribute that platforms no longer have.
          system.boot.loader.kernelFile = "bzImage";
          # Today's tools cannot make the old manual.
          documentation.enable = false;
        };
    in
    {
      inherit legacyPackages;
      lib = lib // {
        nixosSystem =
          arguments:
          import ./nixos/lib/eval-config.nix (
            arguments
            // {
              inherit lib;
              system = null;
              modules = arguments.modules ++ [ todaysPackages ];
            }
          );
      };
    };
}
