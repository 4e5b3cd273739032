public import Diagnostics
internal import FleetModel
internal import Profiles

extension FleetSelection {
  /// What a command works on, and a fleet with its own flake does not have.
  public enum Generated: String, Sendable {
    case files, units, secrets
    case inputs = "flake inputs"
    case bootFiles = "boot files"
    case startOrder = "first-boot steps"

    /// Returns whether a fleet lacks it. With its own flake, a fleet has boot files only if a node has a `mac`.
    fileprivate func isMissing(in fleet: Fleet) -> Bool {
      fleet.hasOwnFlake && (self != .bootFiles || fleet.roster.allSatisfy(\.macs.isEmpty))
    }

    fileprivate func help(_ fleet: Name) -> String {
      switch self {
      case .files:
        "run `\(imagegen: .deploy, fleet)` to see what would change; without --yes it activates nothing"
      case .units:
        "build the system with Nix and name it in place of the node, as in `imagegen lint result`; "
          + "`imagegen check` checks the profiles"
      case .secrets:
        "keep them in your flake, for example with sops-nix or agenix; `\(imagegen: .deploy, fleet)` needs none"
      case .inputs: "run `nix flake update` in your flake"
      case .bootFiles: "give the node its `mac`, and add your ssh key to `authorized-keys` under `access`"
      case .startOrder: "run `\(imagegen: .deploy, fleet, "--offline")` to see the order of a rollout"
      }
    }
  }

  /// The fleets that imagegen generates. One with its own flake is refused if it was asked for, or if no other is left.
  public func having(_ subject: Generated) throws(CommandFailure) -> FleetSelection {
    guard let own = parts.map(\.context.fleet).first(where: subject.isMissing)?.name.value else {
      return self
    }
    var others = self
    others.parts.removeAll { subject.isMissing(in: $0.context.fleet) }
    if isEverything, !others.parts.isEmpty { return others }
    let object = subject == .bootFiles ? "a node without `mac`" : "it"
    throw CommandFailure(
      status: .findings,
      message: "\(own) has its own `flake`, so imagegen has no \(subject.rawValue) for \(object)",
      help: subject.help(own))
  }
}
