import Diagnostics
import FleetModel
import NodeDescriptions
import NodeUnits

/// Says in the report's words who can connect to a port.
struct PortReach {
  private let enforcement: PortEnforcement
  private let admitted: Callers
  private let unmanagedAddresses: [LinkAddress]

  init(of port: Port, on node: Node) {
    unmanagedAddresses = node.unmanagedAddresses
    enforcement = node.enforcement(of: port)
    admitted = node.callers(of: port)
  }

  var includesOtherMachines: Bool { admitted != .nobody }

  /// The text of the column "Open to".
  var callers: String {
    guard !admitted.areChosenByModules else { return admitted.description }
    guard includesOtherMachines else { return "this node" }
    guard !includesEveryone else { return "everyone" }
    let descriptions = admitted.admissions.map { admission in
      (admission.source.prefix == 0 ? "everyone" : admission.source.description)
        + (unmanagedNetwork(of: admission).map { " through \($0)" } ?? "")
    }
    return Set(descriptions).sorted().abridged(to: RunbookFacts.listLimit)
  }

  /// The text of the column "Enforced by".
  var enforcer: String {
    switch enforcement {
    case .loopback: "loopback address"
    case .firewall: "firewall"
    case .modules: "the node's modules decide"
    case .unenforced: "nothing: no firewall"
    }
  }

  private var includesEveryone: Bool {
    admitted.admissions.contains { $0.source.prefix == 0 && unmanagedNetwork(of: $0) == nil }
  }

  private func unmanagedNetwork(of admission: Callers.Admission) -> Name? {
    unmanagedAddresses.first { $0.address.value == admission.destination }?.network.name.value
  }
}

extension Port {
  /// The port's `from` and `network`, as the profile states them.
  var intendedCallers: String {
    let callers = scopes.map(\.value.description).joined(separator: ", ")
    guard let network else { return callers }
    return "\(callers) in \(network.value)"
  }
}
