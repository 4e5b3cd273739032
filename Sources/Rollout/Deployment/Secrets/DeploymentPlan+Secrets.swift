internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import SecretStore

extension DeploymentPlan {
  /// The delivery of each step, in order of node. A machine with the wrong identity is left out, because it
  /// has another node's secrets.
  var secretDeliveries: [SecretDelivery] {
    orderedSteps.filter { step in step.answer.map(step.node.identityFindings)?.hasErrors != true }
      .map(SecretDelivery.init)
  }

  /// The consequences of restoring secrets and replacing encryption keys, as lines for the plan.
  var secretCosts: [String] {
    let namedSecrets = options.secrets.restored.union(options.secrets.replacedKeys)
    guard !namedSecrets.isEmpty else { return [] }
    let restoreCosts = options.secrets.restored.sorted().map { name in
      "\(name) gets a replaced value back, in the secret store too: whoever knew it can use it again, and clients with "
        + "today's value are refused"
    }
    let keyGroups = secretDeliveries.fileGroups { $0.replacedDataKeys.map(\.file) }
    let keyCosts = keyGroups.compactMap(\.file.declaration?.name).filter(namedSecrets.contains).map { name in
      "services cannot read what they have encrypted with today's \(name); the nodes keep that key until it "
        + "changes again, in place of any earlier one"
    }
    return restoreCosts + keyCosts
  }

  /// Writes the restored values to the secret store. The nodes keep the values that these replace.
  func storeRestoredSecrets() throws(SecretError) {
    guard let store = nodes.first?.secrets.store else { return }
    let restoredValues = store.values.filter { store.restored.contains($0.key) }
    try store.directory.writeRecoveredValues(restoredValues) { value in
      secretDeliveries.compactMap(\.history).contains { $0.retainedMarks.contains($0.mark(of: value)) }
    }
  }
}
