internal import Diagnostics

/// What is checked where the user's own configuration brings units or whole systems.
enum OwnSystemRules {
  /// All of them, in order of code.
  static let all = [noFlake, generatedService, notOnNixOS]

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
  static let notOnNixOS = Rule(
    "PR123", "not-on-nixos",
    finds: "A key that needs a bundle's installer, in a service of a node that runs NixOS.",
    why: "The node would run the service without the file, the check or the step that the profile promises.",
    example: "tasks: {migrate: {when: before-rollout, script: ./migrate}}  # on NixOS",
    instead: "start: {type: oneshot}  # in a service `migrate` that the app requires")
}
