internal import Diagnostics

/// What is checked where the user's own configuration brings units or whole systems.
enum OwnSystemRules {
  /// All of them, in order of code.
  static let all = [noFlake, generatedService, existingUnitWithoutNixOS]

  static let noFlake = Rule(
    "PR120", "flake-not-found",
    finds: "A `flake` that is not a directory with a flake.nix.",
    why:
      "imagegen takes the nodes' systems from a checkout on this machine. The path starts at the directory of fleet.yaml.",
    example: "flake: github:me/machines", instead: "flake: ../..")
  static let generatedService = Rule(
    "PR121", "service-needs-existing-unit",
    finds: "A service with `program` and `command` in a fleet with `flake`.",
    why: "imagegen adds nothing to the systems of your flake, so no node would get the unit.",
    example: "command: [{program: etcd}]",
    instead: "existing-unit: etcd.service  # and services.etcd in the flake")
  static let existingUnitWithoutNixOS = Rule(
    "PR122", "existing-unit-needs-nixos",
    finds: "A service with `existing-unit` on a node that does not run NixOS.",
    why:
      "A bundle only checks the units that it brings, so a rollout would not notice that this one is down.",
    example: "existing-unit: etcd.service  # on Debian",
    instead: "program: {etcd: {path: /usr/bin/etcd}}\ncommand: [{program: etcd}]")
}
