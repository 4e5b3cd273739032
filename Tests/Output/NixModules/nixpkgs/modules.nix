# A module system without types. Like the real one, it fails for an argument that nothing provides, an option that is
# declared twice, and different values of one priority; and it repeats the lists of a module that comes under two keys.
with builtins;
let
  evaluate = special: roots:
    let
      load = place: one:
        let
          written = if isPath one then import one else one;
          # Not from `config`, which would need this module's imports first.
          missing = mapAttrs (name: _: throw "attribute '${name}' missing") (functionArgs written);
          module = if isFunction written then written (missing // special // { inherit config options; }) else written;
        in
        { key = if isPath one then toString one else place; } // module;
      loadAll = parent: list: genList (index: load "${parent}:${toString index}" (elemAt list index)) (length list);
      modules = genericClosure { startSet = loadAll "" roots; operator = one: loadAll one.key (one.imports or [ ]); };
      definitions = map (one: { value = one.config or (removeAttrs one [ "_file" "imports" "key" "options" ]); }) modules;
      declarations = catAttrs "options" modules;
      config = merge special "config" declarations definitions;
      options = describe declarations definitions;
    in
    { inherit config; };

  unwrap = concatMap (one:
    if one.value ? merged then unwrap (map (value: one // { inherit value; }) one.value.merged)
    else if one.value ? mark then
      unwrap [ (one // one.value.mark // {
        value = one.value.content;
        condition = one.condition or true && one.value.mark.condition or true;
      }) ]
    else [ one ]);
  below = name: all: map (one: one // { value = one.value.${name}; }) (filter (one: one.value ? ${name}) (unwrap all));
  active = all: filter (one: one.condition or true) (unwrap (filter (one: one.condition or true) all));

  describe = declarations: all:
    if any (one: one ? declared) declarations then
      intersectAttrs { default = null; } (head (catAttrs "declared" declarations)) // { definitions = catAttrs "value" (active all); }
    else zipAttrsWith (name: inner: describe inner (below name all)) declarations;

  merge = special: path: declarations: all:
    let
      declared = catAttrs "declared" declarations;
      defaults = catAttrs "default" declared;
      given = active all;
      best = head (sort lessThan (map (one: one.priority or 100) given));
      parted = partition (one: one ? isFirst) (filter (one: one.priority or 100 == best) given);
      values = catAttrs "value" (parted.right ++ parted.wrong);
      set = inner: some: zipAttrsWith
        (name: _: merge special "${path}.${name}" (catAttrs name inner) (below name some))
        (inner ++ catAttrs "value" some);
      submodules = catAttrs "module" (catAttrs "each" (catAttrs "type" declared));
      element = one: if submodules == [ ] then one else (evaluate special (submodules ++ [ { config = one; } ])).config;
      value =
        if given == [ ] then head defaults
        else if isList (head values) then map element (concatLists values)
        else if isAttrs (head values) && !(head values ? outPath) then mapAttrs (_: element) (set [ ] given)
        else if any (one: one != head values) values then throw "${path} has conflicting definition values"
        else head values;
    in
    if declared == [ ] && declarations != [ ] then set declarations (unwrap all)
    else if length defaults > 1 then throw "${path} is already declared"
    else foldl' (result: apply: apply result) value (catAttrs "apply" declared);

  utils = {
    fsNeededForBoot = one: one.neededForBoot or false || elem one.mountPoint [ "/" "/nix" "/var" "/var/lib" ];
    escapeSystemdPath = path: replaceStrings [ "-" "/" ] [ "\\x2d" "-" ] (head (match "/?(.*)" path));
  };
in
special: evaluate (special // { inherit utils; })
