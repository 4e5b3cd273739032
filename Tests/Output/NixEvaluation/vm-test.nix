# The test that `pick` takes from a flake's outputs, evaluated in full. Without `pick`: SYSTEM.NAME of all that are offered.
{
  pick ? null,
  ...
}@given:
let
  inherit (import ./outputs.nix given) lib outputs;
  names =
    system: packages:
    map (name: "${system}.${name}") (lib.filter (lib.hasPrefix "vm_") (lib.attrNames packages));
  test = pick outputs;
in
if pick == null then
  lib.concatLists (lib.mapAttrsToList names outputs.packages)
else
  builtins.seq (test.cause or test.drvPath) {
    script = test.config.testScriptString;
    machines = lib.mapAttrsToList (_: one: one.system.name) test.nodes;
  }
