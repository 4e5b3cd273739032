# Stands in for nixpkgs. The job real-nixos-modules runs the same tests with the real one.
{
  outputs =
    _:
    let
      lib = import ./lib.nix;
      # As in nixpkgs, a script gets its interpreter only from `buildInputs`.
      hooks = ''
        patchShebangs() {
          shift
          for input in $buildInputs; do sed -Ei "1s,^#!.*[/ ](''${input##*/})\b,#!$input/bin/\1," "$@"; done
        }
        autoPatchelf() { echo "$nativeBuildInputs $buildInputs ignores [$autoPatchelfIgnoreMissingDeps]" >$1/patched; }
      '';
      pkgs = lib.genAttrs [ "autoPatchelfHook" "bash" "consul" "nodejs" "nodejs_22" "perl" "python3" ] (name: "/nix/store/${name}") // {
        stdenv.cc.cc.lib = "/nix/store/libraries";
        curl = "/nix/store/curl";
        stdenv.hostPlatform.isx86 = true;
        runCommand =
          name: variables: text:
          { meta = variables.meta or { }; }
          // derivation (
            removeAttrs variables [ "meta" ]
            // {
              inherit name;
              system = "x86_64-linux";
              builder = "/bin/sh";
              PATH = "/usr/bin:/bin";
              args = [
                "-ec"
                (hooks + text)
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
          import ./modules.nix ({ inherit lib pkgs; } // specialArgs) ([ ./nixos.nix ] ++ modules);
      };
    };
}
