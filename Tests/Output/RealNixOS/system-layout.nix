# Describes the files that an evaluated system has once it is activated. system_root.py lays them out.
lib: config:
let
  enabled = lib.filterAttrs (_: entry: entry.enable);
  # Python's main program has its minor version in its name, and is also linked under the package's name.
  programsOf =
    package:
    let
      main = package.meta.mainProgram or null;
      name = lib.getName package;
    in
    lib.optionals (main != null) ([ main ] ++ lib.optional (lib.hasPrefix "${name}." main) name);
  settingsOf =
    path:
    lib.mapAttrsToList (
      type: line: with line; [
        type
        path
        mode
        user
        group
        age
        argument
      ]
    );
in
{
  toplevel = "${config.system.build.toplevel}";
  profile = "${config.system.path}";
  etcDirectory = "${config.system.build.etc}/etc";
  etc = map (entry: {
    inherit (entry) target mode text;
    source = "${entry.source}";
  }) (lib.attrValues (enabled config.environment.etc));
  units = lib.mapAttrs (_: unit: {
    inherit (unit) enable text overrideStrategy;
    directory = "${unit.unit}";
  }) config.systemd.units;
  packages = map (package: {
    path = "${package}";
    name = lib.getName package;
    programs = programsOf package;
    buildCommand = package.buildCommand or null;
  }) config.environment.systemPackages;
  users = lib.mapAttrs (_: user: user.uid) (enabled config.users.users);
  tmpfiles =
    map (rule: lib.filter (word: word != "") (lib.splitString " " rule)) config.systemd.tmpfiles.rules
    ++ lib.concatMap (file: lib.concatLists (lib.mapAttrsToList settingsOf file)) (
      lib.attrValues config.systemd.tmpfiles.settings
    );
  links = {
    "/bin/sh" = config.environment.binsh;
    "/usr/bin/env" = config.environment.usrbinenv;
  };
}
