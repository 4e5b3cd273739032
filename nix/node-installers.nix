# A netboot installer for each node that the common one cannot reach: it has the node's own network and drivers.
{ fleet, inputs }:
let
  fileOf = name: ../nodes + "/${name}/installer.nix";
  installerOf = name: {
    name = "${name}-installer";
    value = inputs.nixpkgs.lib.nixosSystem {
      modules = [
        ./netboot-base.nix
        inputs.self.nixosModules."${name}-network"
        (fileOf name)
        { imagegen.installerUsesDHCP = false; }
      ];
    };
  };
in
builtins.listToAttrs (
  map installerOf (
    builtins.filter (name: builtins.pathExists (fileOf name)) (builtins.attrNames fleet.nodes)
  )
)
