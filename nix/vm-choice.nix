# Chooses the nodes that the fleet's test starts: one of each kind, with the nodes that it needs.
#
# `facts` has the test.json of each node. `isLeftOut` evaluates a node's modules, so it is asked of only a few.
facts: isLeftOut:
let
  inherit (builtins) attrNames attrValues concatMap;
  inherit (builtins) elem filter head;

  kindOf = name: toString ([ facts.${name}.mode ] ++ attrNames facts.${name}.services);
  kinds = attrValues (builtins.groupBy kindOf (attrNames facts));
  firstThree =
    list: if builtins.length list > 3 then builtins.genList (builtins.elemAt list) 3 else list;
  isFit = name: facts ? ${name} && !(facts.${name} ? obstacle);
  candidates = map (names: firstThree (filter isFit names)) kinds;

  reaches =
    name: other:
    name == other || builtins.any (one: elem one facts.${other}.segments) facts.${name}.segments;
  offers = name: builtins.mapAttrs (_: _: name) facts.${name}.services;
  providers = builtins.zipAttrsWith (_: names: names) (concatMap (map offers) candidates);
  # For each need, the nodes of which one has to run.
  needs = builtins.mapAttrs (
    name: node:
    map (voter: {
      what = "the voter ${voter}";
      nodes = filter (one: isFit one && reaches name one) [ voter ];
    }) node.voters
    ++ map (service: {
      what = "a node with ${service}";
      nodes = filter (reaches name) providers.${service} or [ ];
    }) node.needs
  ) facts;

  # These nodes, those that `pick` takes for each of their needs, and so on.
  closure =
    pick: names:
    let
      keys = map (key: {
        inherit key;
      });
      found = builtins.genericClosure {
        startSet = keys names;
        operator = { key }: keys (concatMap (need: pick need.nodes) needs.${key});
      };
    in
    builtins.catAttrs "key" found;

  unmet = among: name: filter (need: !builtins.any (one: among ? ${one}) need.nodes) needs.${name};
  # Drops nodes until the rest have what they need, and returns those as the names of a set.
  settle =
    names:
    let
      among = builtins.groupBy (name: name) names;
      rest = filter (name: unmet among name == [ ]) names;
    in
    if rest == names then among else settle rest;
  able = settle (
    filter (name: !isLeftOut name) (closure (all: all) (builtins.concatLists candidates))
  );
  firstAble =
    names:
    let
      found = filter (name: able ? ${name}) names;
    in
    if found == [ ] then [ ] else [ (head found) ];

  reason =
    name:
    if !isFit name then
      facts.${name}.obstacle
    else if isLeftOut name then
      "it has imagegen.vmTest.leaveOut"
    else
      "it cannot reach ${(head (unmet able name)).what} in the test";
  untested = map head (filter (names: firstAble names == [ ]) kinds);
in
{
  machines = closure firstAble (concatMap firstAble kinds);
  omissions = map (name: "${name} is left out: ${reason name}") untested;
}
