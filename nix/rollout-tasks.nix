# Puts migrations and restore tasks into the system. `imagegen deploy` runs them from there, and a
# migration even before the node switches to that system.
{ config, lib, ... }:
let
  task.options = {
    script = lib.mkOption {
      type = lib.types.str;
      description = "The POSIX shell script.";
    };
    path = lib.mkOption {
      type = lib.types.listOf (lib.types.either lib.types.package lib.types.str);
      default = [ ];
      description = "The packages in the script's PATH. Without any, the script keeps the PATH that it gets.";
    };
    inputs = lib.mkOption {
      type = lib.types.listOf lib.types.str;
      default = [ ];
      description = "A migration runs again when one of these texts changes.";
    };
    oneWay = lib.mkOption {
      type = lib.types.bool;
      default = false;
      description = "Whether earlier systems cannot work with the migration's result.";
    };
  };

  searchPath = path: "${lib.makeBinPath path}:${lib.makeSearchPathOutput "bin" "sbin" path}";
  filesOf = name: task: {
    # The PATH shares the first line, so that errors have the line numbers of the profile's script.
    "imagegen/tasks/${name}.sh".text =
      lib.optionalString (task.path != [ ]) "PATH=${lib.escapeShellArg (searchPath task.path)}; "
      + task.script;
    "imagegen/tasks/${name}.inputs" = lib.mkIf (task.inputs != [ ]) {
      text = lib.concatLines task.inputs;
    };
    "imagegen/tasks/${name}.one-way" = lib.mkIf task.oneWay { text = ""; };
  };
in
{
  options.imagegen.tasks = lib.mkOption {
    type = lib.types.attrsOf (lib.types.submodule task);
    default = { };
    description = "The tasks that a rollout runs from this system, as SERVICE.TASK.";
  };

  config.environment.etc = lib.concatMapAttrs filesOf config.imagegen.tasks;
}
