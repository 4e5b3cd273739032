# Describes the parts of an evaluated system that a lab host runs. evaluated_host.py lays them out.
lib: config: pattern:
let
  isWanted = name: builtins.match ".*(${pattern}).*" name != null;
  wanted = lib.filterAttrs (name: _: isWanted name);
  services = builtins.attrValues (wanted config.systemd.services);
  scriptsOf =
    service:
    lib.optional (service.script != "") {
      command = service.serviceConfig.ExecStart;
      text = service.script;
    }
    ++ lib.optional (service.preStart != "") {
      command = lib.head service.serviceConfig.ExecStartPre;
      text = service.preStart;
    };
  linksOf = path: types: lib.mapAttrsToList (type: line: "${type} ${path} - - - - ${line.argument}") types;
in
{
  units = lib.mapAttrs (_: unit: { inherit (unit) text wantedBy requiredBy; }) (wanted config.systemd.units);
  scripts = lib.concatMap scriptsOf services;
  etc = lib.mapAttrs (_: file: file.text) (wanted config.environment.etc);
  tmpfiles =
    builtins.filter isWanted config.systemd.tmpfiles.rules
    ++ lib.concatLists (lib.mapAttrsToList linksOf config.systemd.tmpfiles.settings.imagegen or { });
  users = builtins.attrNames (wanted config.users.users);
  hold = config.system.activationScripts.imagegen-restore-hold or "";
  postgresql = config.services.postgresql.settings;
  profile = map toString config.environment.systemPackages;
  packages =
    map
      (package: {
        path = "${package}";
        programs = "${lib.getBin package}";
        name = lib.getName package;
        buildCommand = package.buildCommand or null;
      })
      (
        config.environment.systemPackages
        ++ builtins.filter lib.isDerivation (lib.concatMap (service: service.path) services)
      );
}
