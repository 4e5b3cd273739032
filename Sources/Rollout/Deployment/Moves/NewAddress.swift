internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// A node's address that a rollout writes into releases that are not known to contain it yet.
struct NewAddress: Sendable {
  let address: IPAddress
  let owner: FleetNode
  /// The steps that give the address to nodes other than its owner.
  private(set) var peerSteps: [DeploymentStep] = []
  /// Whether the address replaces another address of its owner in any release.
  private(set) var replacesAnother: Bool = false

  /// Returns the addresses that these steps introduce, sorted by address.
  ///
  /// - Parameter records: The addresses in the new release of each node that installs one.
  static func all(
    in steps: [Name: DeploymentStep], records: [Name: [String: [String]]], of nodes: [FleetNode]
  )
    -> [NewAddress]
  {
    let nodesByName = nodes.reduce(into: [:]) { $0[$1.name.description] = $1 }
    var newAddresses: [IPAddress: NewAddress] = [:]
    for step in nodes.compactMap({ steps[$0.name] }) {
      guard let history = step.answer?.history else { continue }
      let currentRecord = history.addresses(of: step.currentRelease)
      for (name, nextAddresses) in records[step.node.name] ?? history.addresses(of: step.targetRelease) {
        guard let owner = nodesByName[name] else { continue }
        let knownAddresses = currentRecord[name] ?? []
        for address in nextAddresses.filter({ !knownAddresses.contains($0) }).compactMap({ IPAddress($0) }) {
          // Removing the entry lets `peerSteps` grow without being copied.
          var entry = newAddresses.removeValue(forKey: address) ?? NewAddress(address: address, owner: owner)
          if owner.name != step.node.name { entry.peerSteps.append(step) }
          if !knownAddresses.allSatisfy(nextAddresses.contains) { entry.replacesAnother = true }
          newAddresses[address] = entry
        }
      }
    }
    return newAddresses.values.sorted { $0.address < $1.address }
  }

  /// Whether the address may change the services or the hosts file of a peer that already has a release.
  ///
  /// If nothing changes on a peer, it already had the address, even if its history has no record of that.
  var affectsRunningPeer: Bool {
    peerSteps.contains { step in
      !step.isFirstRelease
        && (step.affectedServices != [] || step.effect?.changed.contains("etc/hosts") == true)
    }
  }
}
