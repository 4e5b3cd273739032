# A module merged with those that it imports, without nixpkgs. Lists add up; it fails if two of them set another value.
file: arguments:
let
  call =
    given: path:
    let
      written = import path;
    in
    if builtins.isFunction written then written given else written;
  module = call arguments file;
  imported = map (call (arguments // module._module.args or { })) module.imports or [ ];
  own = removeAttrs module [
    "_module"
    "imports"
  ];
  merge = builtins.zipAttrsWith (
    _: values:
    if builtins.length values == 1 then
      builtins.head values
    else if builtins.all builtins.isList values then
      builtins.concatLists values
    else
      merge values
  );
in
merge ([ own ] ++ imported)
