# A module merged with the plain ones that it imports, without nixpkgs. It fails if two of them set the same value.
file: arguments:
let
  module = import file arguments;
  merge = builtins.zipAttrsWith (
    _: values: if builtins.length values == 1 then builtins.head values else merge values
  );
in
merge ([ (removeAttrs module [ "imports" ]) ] ++ map import module.imports)
