import Diagnostics
import FleetModel
import NodeUnits

/// Describes who can connect to a port, judging by what imagegen generates for the node.
struct PortReach {
  private let port: Port
  private let enforcement: PortEnforcement
  private let openings: [PortAccess.Opening]
  private let unmanagedAddresses: [LinkAddress]

  init(of port: Port, on node: Node) {
    self.port = port
    unmanagedAddresses = node.unmanagedAddresses
    enforcement = node.enforcement(of: port)
    openings = enforcement == .firewall ? PortAccess.openings(for: port, on: node) : []
  }

  var includesOtherMachines: Bool { [.unenforced, .modules].contains(enforcement) || !openings.isEmpty }

  /// The text of the column "Open to".
  var callers: String {
    guard enforcement != .modules else { return "whom the node's modules admit" }
    guard includesOtherMachines else { return "this node" }
    guard !includesEveryone else { return "everyone" }
    let descriptions = openings.map { opening in
      (opening.callers?.description ?? "everyone")
        + (unmanagedNetwork(of: opening).map { " through \($0)" } ?? "")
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
    enforcement == .unenforced || openings.contains { $0.callers == nil && unmanagedNetwork(of: $0) == nil }
  }

  private func unmanagedNetwork(of opening: PortAccess.Opening) -> Name? {
    unmanagedAddresses.first { $0.address.value == opening.destination }?.network.name.value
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
