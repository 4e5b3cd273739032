internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import SecretStore

/// What a whole plan does to secrets.
extension DeploymentPlan {
  /// In order of node. Another node's machine has another node's secrets.
  var secretDeliveries: [SecretDelivery] {
    nodes.compactMap { steps[$0.name] }.filter { $0.answer.map($0.node.identityFindings)?.hasErrors != true }
      .map(SecretDelivery.init)
  }

  /// What the operator's choices about secrets cost.
  var secretCosts: [String] {
    let chosen = options.secrets.restored.union(options.secrets.replacedKeys)
    guard !chosen.isEmpty else { return [] }
    let restored = options.secrets.restored.sorted().map {
      "\($0) gets a replaced value back, in the secret store too: whoever knew it can use it again, and clients with "
        + "today's value are refused"
    }
    let keys = secretDeliveries.fileGroups { $0.replacedDataKeys.map(\.file) }.compactMap(
      \.file.declaration?.name
    )
    .filter(
      chosen.contains)
    return restored
      + keys.map {
        "services cannot read what they have encrypted with today's \($0); the nodes keep that key until it "
          + "changes again, in place of any earlier one"
      }
  }

  /// Writes restored values to the store. The nodes have those that they replace.
  func storeRestoredSecrets() throws(SecretError) {
    guard let store = nodes.first?.secrets.store else { return }
    try store.directory.writeRecoveredValues(store.values.filter { store.restored.contains($0.key) }) {
      value in
      secretDeliveries.compactMap(\.history).contains { $0.retainedMarks.contains($0.mark(of: value)) }
    }
  }
}

extension [SecretDelivery] {
  /// Some files of each delivery: one for each name, with the nodes that it concerns.
  func fileGroups(selecting choose: (SecretDelivery) -> [DeliveredFile]) -> [(
    file: DeliveredFile, nodes: [FleetNode]
  )] {
    var groups: [String: (file: DeliveredFile, nodes: [FleetNode])] = [:]
    for delivery in self {
      for (name, files) in Dictionary(grouping: choose(delivery), by: \.name) {
        // A key says more than its certificate.
        let file = files.first { $0.stored?.isPrivate == true } ?? files[0]
        groups[name, default: (file, [])].nodes.append(delivery.step.node)
      }
    }
    return groups.sorted { $0.key < $1.key }.map(\.value)
  }
}
