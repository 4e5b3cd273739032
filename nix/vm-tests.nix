# Adds the tests in virtual machines to the packages of one system. They are not checks, as they need KVM.
#
# Nodes take their programs from the same set, so the names of the tests must not depend on a node's configuration.
{ fleet, inputs }:
system: programs:
let
  inherit (inputs) self;
  file = name: ../nodes + "/${name}/test.json";
  # A node that an earlier version has built lacks the file.
  isDescribed = name: fleet.nodes.${name}.system == system && builtins.pathExists (file name);
  names = builtins.filter isDescribed (builtins.attrNames fleet.nodes);
  facts = inputs.nixpkgs.lib.genAttrs names (name: builtins.fromJSON (builtins.readFile (file name)));
  choose = import ./vm-choice.nix facts;

  # A module of the user's may contradict the test framework. That must fail the test, and not `nix flake check`.
  offer = name: test: {
    inherit name;
    value =
      if (builtins.tryEval test.drvPath).success then
        test
      else
        inputs.nixpkgs.legacyPackages.${system}.runCommand name { passthru.cause = test.drvPath; } ''
          echo "${name} does not evaluate; to see why, run: nix eval FLAKE#packages.${system}.${name}.cause" >&2
          exit 1
        '';
  };

  ofFleet = offer "vm_fleet" (import ./vm-fleet.nix { inherit fleet inputs system; } facts);
  ofLayout =
    name: offer "vm_install_${name}" self.nixosConfigurations.${name}.config.system.build.installTest;
  layouts = builtins.groupBy (name: facts.${name}.layout) (
    builtins.filter (name: facts.${name} ? layout) names
  );
  tests =
    map ofLayout (map builtins.head (builtins.attrValues layouts))
    ++ (if (choose (_: false)).machines == [ ] then [ ] else [ ofFleet ]);
in
builtins.listToAttrs tests // programs
