# A NixOS module that lints the system's units and mounts while the system is built. imagegen's own flake exports it and
# passes its packages. Generated flakes have no copy of it.
{ packages }:
{
  config,
  lib,
  options,
  pkgs,
  utils,
  modulesPath,
  ...
}:
let
  cfg = config.imagegen.lint;
  platform = pkgs.stdenv.buildPlatform.system;
  missingPackage = "imagegen's flake has no package for ${platform}; set imagegen.lint.package to a build of imagegen for that platform";

  definitions = import ./lint-definitions.nix {
    inherit
      config
      lib
      options
      utils
      modulesPath
      ;
  };

  lintedTargets = [
    "crypttab"
    "fstab"
    "systemd/system"
    "systemd/user"
  ];
  isLinted = entry: entry.enable && lib.elem entry.target lintedTargets;
  lintedEntries = lib.filter isLinted (lib.attrValues config.environment.etc);
  linkCommand = entry: "ln -s ${lib.escapeShellArg "${entry.source}"} nixos/etc/${entry.target}";

  variables = {
    # A name that mentions a store path is no reason to build that path.
    definitions = builtins.unsafeDiscardStringContext (
      builtins.toJSON {
        version = 1;
        inherit definitions;
      }
    );
    settings = builtins.toJSON { lint = cfg.settings; };
    passAsFile = [
      "definitions"
      "settings"
    ];
    nixosLabel = config.system.nixos.label;
    systemd = config.systemd.package;
    imagegen = lib.getExe' cfg.package "imagegen";
    inherit (cfg) failOn;
    preferLocalBuild = true;
    allowSubstitutes = false;
  };

  # The system depends on this check, so the check lays out the parts of the system that imagegen reads.
  check = pkgs.runCommand "imagegen-lint" variables ''
    mkdir -p nixos/etc/systemd
    printf %s "$nixosLabel" > nixos/nixos-version
    ln -s "$systemd" nixos/systemd
    ${lib.concatMapStringsSep "\n" linkCommand lintedEntries}
    cp "$definitionsPath" nixos/definitions.json
    cp "$settingsPath" nixos/.imagegen.yaml
    "$imagegen" lint --fail-on "$failOn" nixos
    touch "$out"
  '';
in
{
  options.imagegen.lint = {
    enable = lib.mkOption {
      type = lib.types.bool;
      default = true;
      description = "Whether to lint the system's units and mounts as a part of its build.";
    };

    failOn = lib.mkOption {
      type = lib.types.enum [
        "error"
        "cycle"
        "warning"
      ];
      default = "cycle";
      description = ''
        The least severe finding that fails the check. `cycle` means errors and ordering cycles.
        Only findings that involve your own definitions count.
      '';
    };

    settings = lib.mkOption {
      type = lib.types.attrsOf (pkgs.formats.json { }).type;
      default = { };
      example.ignore = [ "GR024" ];
      description = "The linter's settings, as under `lint` in {file}`.imagegen.yaml`.";
    };

    package = lib.mkOption {
      type = lib.types.package;
      default = packages.${platform}.default or (throw missingPackage);
      defaultText = lib.literalMD "the package of imagegen's flake for the build platform";
      description = "The imagegen that runs the check.";
    };

    check = lib.mkOption {
      type = lib.types.package;
      readOnly = true;
      description = "The derivation that runs the check. It is defined even if `enable` is false.";
    };
  };

  config = {
    imagegen.lint = { inherit check; };
    system.checks = lib.mkIf cfg.enable [ check ];
  };
}
