# What a generated flake says about a node's programs: their packages, their links, and the PATH of their units.
flake: node:
with builtins;
let
  lib = {
    concatLines = lines: concatStringsSep "" (map (line: line + "\n") lines);
    concatMapAttrs = function: set: foldl' (all: name: all // function name set.${name}) { } (attrNames set);
    mkIf = condition: value: if condition then value else null;
    escapeShellArgs = words: toString (map (word: "'${word}'") words);
    genAttrs = names: value: listToAttrs (map (name: { inherit name; value = value name; }) names);
    lowPrio = package: package;
    makeBinPath = _: "/usr/bin";
    # Without the service's `packages`, which only nixpkgs has.
    mkMerge = parts: elemAt parts 1;
    mkOrder = _: list: list;
    optional = condition: one: if condition then [ one ] else [ ];
    optionalString = condition: text: if condition then text else "";
  };
  # The hosts have their interpreters and libraries where the programs look for them. Debian's busybox lacks `install`.
  tools = ''
    /bin/busybox --install -s /build
    patchShebangs() { :; }
    autoPatchelf() { :; }
    install() { [ "$1 $2 $4" = '-D -m -t' ]; mode=$3 place=$5; shift 5; mkdir -p $place; cp "$@" $place; chmod $mode $place/*; }
  '';
  runCommand = name: attributes: text: { meta = attributes.meta or { }; } // derivation {
    inherit name;
    system = "x86_64-linux";
    builder = "/bin/busybox";
    PATH = "/build";
    args = [ "sh" "-ec" (tools + text) ];
  };
  pkgs = { inherit runCommand; } // lib.genAttrs [ "bash" "nodejs" "perl" "python3" "ruby" ] (name:
    runCommand name { meta.priority = 10; } "mkdir -p $out/bin; ln -s /usr/bin/${name} $out/bin");
  nixpkgs = { inherit lib; legacyPackages.x86_64-linux = pkgs; };
  rules = concatStringsSep "" (map (rule: rule + "\n") (concatMap (one: one.systemd.tmpfiles.rules or [ ]) services));
  config = {
    environment.etc."tmpfiles.d".source = rules;
    # The hosts have the tasks' programs on the usual path.
    imagegen.tasks = mapAttrs (_: task: { inputs = [ ]; oneWay = false; } // task // { path = [ ]; })
      (foldl' (all: one: all // one.imagegen.tasks or { }) { } services);
    systemd.services = foldl' (all: one: all // one.systemd.services or { }) { } services;
  };
  self = (import (flake + "/flake.nix")).outputs { inherit self nixpkgs; };
  load = file: let one = import file; in if isFunction one then one (functionArgs one // { inherit config lib pkgs self; }) else one;
  services = map load (load (flake + "/nodes/${node}/services.nix")).imports or [ ];
  packages = concatMap (one: one.environment.systemPackages or [ ]);
  # An earlier version's flake lacks some.
  modules = names: map load (filter pathExists (map (name: flake + "/modules/${name}.nix") names));
  withoutNulls = set: removeAttrs set (filter (name: set.${name} == null) (attrNames set));
in
{
  imports = modules [ "one-way-holds" "stale-links" ]
    ++ map (module: { environment.etc = withoutNulls module.config.environment.etc; }) (modules [ "rollout-tasks" ]);
  environment.systemPackages = packages services ++ catAttrs "imagegen-install" [ self.packages.x86_64-linux or { } ];
  environment.etc."tmpfiles.d/00-nixos.conf".text = rules;
  # As in nixos/modules/system/boot/systemd/tmpfiles.nix. It does not fail for a link that it cannot make.
  systemd.services.systemd-tmpfiles-resetup = {
    requiredBy = [ "sysinit-reactivation.target" ];
    before = [ "sysinit-reactivation.target" ];
    restartTriggers = [ rules ];
    unitConfig.DefaultDependencies = false;
    serviceConfig = { Type = "oneshot"; RemainAfterExit = true; ExecStart = "-systemd-tmpfiles --create 00-nixos.conf"; };
  };
  systemd.units = listToAttrs (concatMap (one: map (name: {
    name = "${name}.service";
    value = { path = one.systemd.services.${name}.path or [ ]; packages = packages [ one ]; };
  }) (filter (name: one.systemd.services.${name} ? serviceConfig.ExecStart) (attrNames one.systemd.services or { }))) services);
}
