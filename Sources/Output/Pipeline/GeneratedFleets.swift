public import Diagnostics
internal import FleetModel
internal import Profiles

extension FleetSelection {
  /// What a command works on, and a fleet with its own flake does not have.
  public enum Generated: String, Sendable {
    case files, units, secrets
    case inputs = "flake inputs"
    case installation = "installer"
    case bootFiles = "boot files"
    case startOrder = "first-boot steps"

    fileprivate func help(_ fleet: Name) -> String {
      switch self {
      case .files:
        "run `\(imagegen: .deploy, fleet)` to see what would change; without --yes it activates nothing"
      case .units: "build the system with Nix, and name its directory etc/systemd/system in place of the node"
      case .secrets:
        "keep them in your flake, for example with sops-nix or agenix; `\(imagegen: .deploy, fleet)` needs none"
      case .inputs: "run `nix flake update` in your flake"
      case .installation, .bootFiles:
        "install the machine from your flake, for example with nixos-anywhere, then run `\(imagegen: .deploy, fleet)`"
      case .startOrder: "run `\(imagegen: .deploy, fleet, "--offline")` to see the order of a rollout"
      }
    }
  }

  /// The fleets that imagegen generates. One with its own flake is refused if it was asked for, or if no other is left.
  public func having(_ subject: Generated) throws(CommandFailure) -> FleetSelection {
    guard let own = parts.first(where: \.context.fleet.hasOwnFlake)?.context.fleet.name.value else {
      return self
    }
    var others = self
    others.parts.removeAll(where: \.context.fleet.hasOwnFlake)
    if isEverything, !others.parts.isEmpty { return others }
    throw CommandFailure(
      status: .findings, message: "\(own) has its own `flake`, so imagegen has no \(subject.rawValue) for it",
      help: subject.help(own))
  }
}
