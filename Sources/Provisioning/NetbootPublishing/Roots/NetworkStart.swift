public import Diagnostics
public import DiskGuard
internal import Encodings
public import FleetModel
internal import NetbootEmission

/// What a root does with a node's machine that starts from the network now.
public struct NetworkStart: Sendable {
  /// As `boot list` says it.
  public let state: String
  /// The disks of its order to wipe; empty without one.
  public let disks: [OrderedDisk]
  /// Tells one order from the next.
  public let nonce: String?
}

extension RootView {
  /// `nil` for a node that is not published.
  public func start(of node: Node, in root: RootLocation) throws(CommandFailure) -> NetworkStart? {
    let cards: Set<MACAddress> = Set(node.macAddresses.map(\.value))
    let own: BootMachine? = plan.machines.first { $0.identity == node.identity }
    // The disks are shown from the profile, so an order has to be this node's, and about these disks.
    let other: BootMachine? = plan.machines.first { machine in
      guard machine.order != nil else { return false }
      return machine.identity == node.identity
        ? !machine.hasDisks(of: node) : machine.cards.contains { cards.contains($0.mac) }
    }
    if let other {
      throw CommandFailure(
        status: .findings,
        message:
          "the machine of \(node.name.value) is armed as \(other.identity), with another profile than this one",
        help:
          "cancel that installation with `\(imagegen: .bootDisarm, other.identity, "--to", shellWord(root.text))`"
      )
    }
    return own.map {
      NetworkStart(
        state: $0.state.rawValue, disks: $0.order?.terms.disks(of: node) ?? [], nonce: $0.order?.nonce)
    }
  }
}

extension BootMachine {
  /// The earliest roots do not know the disks.
  fileprivate func hasDisks(of node: Node) -> Bool {
    disks.isEmpty || disks == Self.disks(of: node)
  }
}
