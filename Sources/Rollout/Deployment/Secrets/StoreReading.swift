internal import Diagnostics
internal import FleetModel
internal import SecretStore

extension [DeploymentNode] {
  /// What the store has for these nodes.
  func contents(of store: SecretFolder, opens: Bool = true) -> StoreContents {
    StoreContents(Set(flatMap(\.secrets.sources)), of: store, opens: opens)
  }

  /// Gives each node its secrets; the result says why one that is there cannot be used.
  @discardableResult mutating func read(_ store: StoreContents) -> SecretError? {
    var failure = store.failure
    for index in indices {
      if let found = self[index].secrets.read(store) { failure = failure ?? found }
    }
    return failure
  }
}

extension FleetDeployment {
  func checkoutKeys() throws(CommandFailure) -> CheckoutKeys {
    do throws(SecretError) { return try CheckoutKeys(secrets) } catch { throw error.failure }
  }

  /// Reads the secrets of the nodes of a plan. If the result has errors, this checkout may not change them in any way.
  ///
  /// - Parameter survey: Without one there is nothing to compare, and the store stays closed.
  func admit(_ nodes: inout [DeploymentNode], _ survey: FleetSurvey?, _ choices: DeploymentChoices)
    async throws(CommandFailure) -> Report
  {
    var store = nodes.contents(of: secrets, opens: survey != nil)
    // One damaged secret must not stand in the way of a rollback.
    if let failure = nodes.read(store), choices.sendsSecrets { throw failure.failure }
    guard let survey else { return Report() }
    var keys: CheckoutKeys = try checkoutKeys()
    keys.isDowngrade = choices.allowsDowngrade
    var report: Report = keys.findings(nodes, survey, next)
    if choices.sendsSecrets, !choices.allowsDowngrade { report.merge(UncommittedFiles(of: secrets).report) }
    guard !report.hasErrors, !choices.secrets.restored.isEmpty else { return report }
    let chosen = nodes.filter { choices.nodes.contains($0.name) }
    let values = NodeValues(chosen, survey, of: self)
    guard !values.report.hasErrors else { return values.report }
    for name in choices.secrets.restored.sorted() { store.restore(try await values.replaced(name, store)) }
    if let failure = nodes.read(store) { throw failure.failure }
    return report
  }
}
