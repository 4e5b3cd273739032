# Lists the parts of a NixOS system's units and mounts that are defined outside nixpkgs, for `imagegen lint`.
#
# Each item names a manager, a unit, an option and a file. Its `directives` are those that the option sets, and an empty list
# stands for the whole unit. Its `words` narrow a directive to some of its values. No other value is listed.
{
  config,
  lib,
  options,
  utils,
  modulesPath,
}:
let
  # Files

  nixpkgs = dirOf (dirOf (toString modulesPath));

  # NixOS attributes a module without a file to the caller of eval-config.nix, which is usually a part of nixpkgs.
  inlineLocations = [
    "<unknown-file>"
    "${nixpkgs}/flake.nix"
    "${nixpkgs}/nixos/default.nix"
    "${nixpkgs}/pkgs/top-level/all-packages.nix"
  ];

  # A configuration may import single modules from another revision of nixpkgs.
  isInOtherNixpkgs =
    file:
    let
      match = builtins.match "(/.*/nixos/modules)/.*" file;
    in
    match != null && builtins.pathExists "${lib.head match}/module-list.nix";

  # This replaces the file of a definition from nixpkgs, to tell it from those that a submodule derives from its options.
  nixpkgsMarker = "<nixpkgs>";

  isOwn =
    definition:
    let
      file = toString definition.file;
      isInNixpkgs = file == nixpkgsMarker || lib.hasPrefix "${nixpkgs}/" file || isInOtherNixpkgs file;
    in
    lib.elem file inlineLocations || !isInNixpkgs;

  # Returns a file's path within its flake, if it is in the store.
  displayName =
    file:
    let
      match = builtins.match "${lib.escapeRegex builtins.storeDir}/[^-/]+-([^/]+/)?(.+)" file;
    in
    if lib.elem file inlineLocations then
      "an inline module"
    else if match == null then
      file
    else
      lib.last match;

  # Definitions

  # Applies mkIf, mkMerge and priorities, and returns the definitions that remain.
  resolve = definitions: (lib.mergeDefinitions [ ] lib.types.raw definitions).defsFinal;

  # Turns definitions of an attribute set into the remaining definitions of each attribute.
  resolveAttributes =
    definitions:
    lib.zipAttrsWith (_: resolve) (
      map ({ file, value, ... }: lib.mapAttrs (_: value: { inherit file value; }) value) definitions
    );

  # An entry is one submodule of an option, such as a service. Its `options` know which file has set each of them.
  makeEntry =
    option: key: definitions:
    let
      toModule = definition: {
        _file = if isOwn definition then definition.file else nixpkgsMarker;
        imports = [
          (if lib.isAttrs definition.value then { config = definition.value; } else definition.value)
        ];
      };
      path = option.loc ++ [ key ];
      submodule = lib.evalModules {
        prefix = path;
        modules = option.type.getSubModules ++ [ { _module.args.name = key; } ] ++ map toModule definitions;
      };
    in
    {
      inherit key path definitions;
      inherit (submodule) config options;
    };

  attributeEntries =
    option:
    lib.mapAttrsToList (makeEntry option) (
      lib.filterAttrs (_: lib.any isOwn) (resolveAttributes option.definitionsWithLocations)
    );

  listEntries =
    option:
    let
      elementsOf = { file, value, ... }: map (value: resolve [ { inherit file value; } ]) value;
      elements = lib.concatMap elementsOf option.definitionsWithLocations;
    in
    map (makeEntry option "*") (lib.filter (lib.any isOwn) elements);

  definitionsOf = entry: name: entry.options.${name}.definitionsWithLocations or [ ];

  ownDefinitionsOf = entry: names: lib.filter isOwn (lib.concatMap (definitionsOf entry) names);

  makeItem = manager: unit: path: definition: {
    inherit manager unit;
    option = lib.showOption (lib.filter (key: key != "*") path);
    file = displayName (toString definition.file);
    directives = [ ];
  };

  # Directives

  # These directives list units or paths, so that nixpkgs and the user can each own a part of one line.
  listDirectives = {
    after = "After";
    aliases = "Alias";
    before = "Before";
    bindsTo = "BindsTo";
    conflicts = "Conflicts";
    onFailure = "OnFailure";
    onSuccess = "OnSuccess";
    partOf = "PartOf";
    requiredBy = "RequiredBy";
    requires = "Requires";
    requisite = "Requisite";
    upheldBy = "UpheldBy";
    upholds = "Upholds";
    wantedBy = "WantedBy";
    wants = "Wants";
  };
  directivesWithWords = lib.attrValues listDirectives ++ [
    "RequiresMountsFor"
    "WantsMountsFor"
  ];

  directivesByOption = listDirectives // {
    description = "Description";
    documentation = "Documentation";
    environment = "Environment";
    listenDatagrams = "ListenDatagram";
    listenStreams = "ListenStream";
    options = "Options";
    postStart = "ExecStartPost";
    postStop = "ExecStopPost";
    preStart = "ExecStartPre";
    preStop = "ExecStop";
    reload = "ExecReload";
    script = "ExecStart";
    startLimitBurst = "StartLimitBurst";
    startLimitIntervalSec = "StartLimitIntervalSec";
    type = "Type";
    what = "What";
    where = "Where";
  };

  sectionOptions = [
    "automountConfig"
    "mountConfig"
    "pathConfig"
    "serviceConfig"
    "sliceConfig"
    "socketConfig"
    "timerConfig"
    "unitConfig"
  ];

  splitWords =
    value:
    lib.filter (word: lib.isString word && word != "") (builtins.split "[[:space:]]+" (toString value));

  # Returns an assignment for each definition that sets a directive of the entry's unit.
  assignmentsOf =
    entry:
    let
      fromOption =
        name: directive:
        map (definition: {
          inherit (definition) file;
          inherit directive;
          path = entry.path ++ [ name ];
          # The option's type applies mkIf to the elements of a list.
          words = splitWords (lib.mergeDefinitions [ ] entry.options.${name}.type [ definition ]).mergedValue;
        }) (definitionsOf entry name);
      fromSectionAttribute =
        section: directive:
        map (definition: {
          inherit (definition) file;
          inherit directive;
          path = entry.path ++ [
            section
            directive
          ];
          words = splitWords definition.value;
        });
      fromSection =
        section:
        lib.mapAttrsToList (fromSectionAttribute section) (resolveAttributes (definitionsOf entry section));
    in
    lib.concatLists (
      lib.mapAttrsToList fromOption directivesByOption ++ lib.concatMap fromSection sectionOptions
    );

  # What nixpkgs sets as well is left out, because a finding there must not block an update.
  directiveItems =
    manager: unit: entry:
    let
      assignments = assignmentsOf entry;
      itemsOf =
        assignment:
        let
          isRival = other: other.file == nixpkgsMarker && other.directive == assignment.directive;
          rivals = lib.filter isRival assignments;
          words = lib.subtractLists (lib.concatMap (rival: rival.words) rivals) assignment.words;
          item = makeItem manager unit assignment.path assignment // {
            directives = [ assignment.directive ];
          };
        in
        if lib.elem assignment.directive directivesWithWords then
          lib.optional (words != [ ]) (item // { inherit words; })
        else
          lib.optional (rivals == [ ]) item;
    in
    lib.concatMap itemsOf (lib.filter isOwn assignments);

  # Units

  suffixesByOption = {
    paths = "path";
    services = "service";
    slices = "slice";
    sockets = "socket";
    targets = "target";
    timers = "timer";
  };

  managerItems =
    {
      manager,
      managerOptions,
      units,
    }:
    let
      isEnabled = unit: units.${unit}.enable or false;

      # The module that declares `units` also fills it from the other options, which does not count.
      isDerived = definition: lib.elem definition.file managerOptions.units.declarations;
      isFromNixpkgs = definition: !isOwn definition && !isDerived definition;
      plainUnitsOfNixpkgs = resolveAttributes (
        lib.filter isFromNixpkgs managerOptions.units.definitionsWithLocations
      );

      unitItems =
        unit: entry:
        let
          isWhollyOwn = lib.all isOwn entry.definitions && plainUnitsOfNixpkgs.${unit} or [ ] == [ ];
          wholeItems = map (makeItem manager unit entry.path) entry.definitions;
          # NixOS turns `startAt` into a timer.
          timer = "${entry.key}.timer";
          startAt = entry.path ++ [ "startAt" ];
          toTimerItem =
            definition: makeItem manager timer startAt definition // { directives = [ "OnCalendar" ]; };
        in
        lib.optionals (isEnabled unit) (
          directiveItems manager unit entry
          ++ lib.optionals isWhollyOwn wholeItems
          ++ lib.optionals (isEnabled timer) (map toTimerItem (ownDefinitionsOf entry [ "startAt" ]))
        );

      namedItems =
        name: suffix:
        let
          # Only the system's units take their name from the option `name`.
          unitOf =
            entry:
            if manager == "system" && entry.config ? name then entry.config.name else "${entry.key}.${suffix}";
        in
        lib.concatMap (entry: unitItems (unitOf entry) entry) (attributeEntries managerOptions.${name});

      mountItems =
        suffix:
        let
          unitOf = entry: "${utils.escapeSystemdPath entry.config.where}.${suffix}";
        in
        lib.concatMap (entry: unitItems (unitOf entry) entry) (listEntries managerOptions."${suffix}s");

      plainItems =
        entry:
        let
          content = if ownDefinitionsOf entry [ "unit" ] == [ ] then "text" else "unit";
          toItem = makeItem manager entry.key (entry.path ++ [ content ]);
        in
        lib.optionals (isEnabled entry.key) (
          directiveItems manager entry.key entry ++ map toItem (ownDefinitionsOf entry [ content ])
        );
    in
    lib.concatLists (lib.mapAttrsToList namedItems suffixesByOption)
    ++ lib.optionals (manager == "system") (mountItems "mount" ++ mountItems "automount")
    ++ lib.concatMap plainItems (attributeEntries managerOptions.units);

  # fstab and crypttab

  fileSystemItems =
    entry:
    let
      fileSystem = config.fileSystems.${entry.key};
      name = utils.escapeSystemdPath fileSystem.mountPoint;
      hasAutomount = lib.elem "x-systemd.automount" fileSystem.options;
      units = [ "${name}.mount" ] ++ lib.optional hasAutomount "${name}.automount";
      # The options come first, because they are the likeliest cause of a finding.
      definitions =
        ownDefinitionsOf entry [
          "options"
          "depends"
        ]
        ++ lib.optionals (lib.all isOwn entry.definitions) entry.definitions;
      itemsOf = unit: map (makeItem "system" unit entry.path) definitions;
    in
    lib.optionals (config.fileSystems ? ${entry.key}) (lib.concatMap itemsOf units);

  swapItems =
    entry:
    let
      unit = "${utils.escapeSystemdPath entry.config.realDevice}.swap";
    in
    map (makeItem "system" unit entry.path) entry.definitions;

  tableItems =
    entry:
    let
      inherit (entry.config) enable target;
      isTable = enable && (target == "fstab" || target == "crypttab");
      definitions = ownDefinitionsOf entry [
        "source"
        "text"
      ];
    in
    lib.optionals isTable (map (makeItem "system" target entry.path) definitions);

  items =
    managerItems {
      manager = "system";
      managerOptions = options.systemd;
      units = removeAttrs config.systemd.units config.systemd.suppressedSystemUnits;
    }
    ++ managerItems {
      manager = "user";
      managerOptions = options.systemd.user;
      inherit (config.systemd.user) units;
    }
    ++ lib.concatMap fileSystemItems (attributeEntries options.fileSystems)
    ++ lib.concatMap swapItems (listEntries options.swapDevices)
    ++ lib.concatMap tableItems (attributeEntries options.environment.etc);

  # Grouping by unit keeps the search for duplicates short.
  itemsByUnit = builtins.groupBy (item: builtins.unsafeDiscardStringContext item.unit) items;
in
lib.concatMap lib.unique (lib.attrValues itemsByUnit)
