# The functions that the generated modules call.
with builtins;
rec {
  inherit attrNames;
  mkIf = condition: content: { mark = { inherit condition; }; inherit content; };
  mkOverride = priority: content: { mark = { inherit priority; }; inherit content; };
  mkBefore = content: { mark.isFirst = true; inherit content; };
  mkAfter = content: content;
  mkOrder = _: mkAfter;
  lowPrio = package: package;
  mkMerge = merged: { inherit merged; };
  mkOptionDefault = mkOverride 1500;
  mkDefault = mkOverride 1000;
  mkForce = mkOverride 50;
  mkOption = declared: { inherit declared; };
  mkEnableOption = _: mkOption { default = false; };
  types = genAttrs [ "anything" "attrs" "bool" "int" "lines" "package" "port" "str" ] (_: { }) // {
    either = _: _: { };
    nullOr = type: type;
    submodule = module: { inherit module; };
    attrsOf = each: { inherit each; };
    listOf = each: { inherit each; };
  };

  genAttrs = names: value: listToAttrs (map (name: { inherit name; value = value name; }) names);
  mapAttrs = builtins.mapAttrs;
  mapAttrsToList = change: set: attrValues (mapAttrs change set);
  filterAttrs = keeps: set: removeAttrs set (filter (name: !keeps name set.${name}) (attrNames set));
  hasPrefix = start: text: substring 0 (stringLength start) text == start;
  optional = condition: one: if condition then [ one ] else [ ];
  escapeShellArgs = words: toString (map (word: "'${replaceStrings [ "'" ] [ "'\\''" ] word}'") words);
  makeBinPath = packages: concatStringsSep ":" (map (package: "${package}/bin") packages);
  optionalAttrs = condition: set: if condition then set else { };
  optionalString = condition: text: if condition then text else "";
  optionals = condition: list: if condition then list else [ ];
  intersectLists = others: filter (one: elem one others);
  subtractLists = others: filter (one: !elem one others);
}
