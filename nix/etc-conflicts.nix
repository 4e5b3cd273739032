# NixOS makes some directories of /etc a single link into the store. A file below one evaluates, and then fails the build
# with "Permission denied". `imagegen check` knows those of a plain system, and this finds those that other modules add.
{ config, lib, ... }:
let
  entries = builtins.filter (entry: entry.enable) (builtins.attrValues config.environment.etc);
  # A source with a wildcard becomes a directory of links.
  contains =
    file: entry:
    lib.hasPrefix "${entry.target}/" file.target && !lib.hasInfix "*" (toString entry.source);
  conflictsOf =
    file:
    map (entry: {
      assertion = false;
      message = "/etc/${file.target} cannot be created, because a module makes /etc/${entry.target} a link into the store; remove the file, and use that module's options";
    }) (builtins.filter (contains file) entries);
in
{
  assertions = builtins.concatMap conflictsOf (builtins.filter (entry: entry.text != null) entries);
}
