public import Diagnostics
public import Encodings
public import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import SecretGeneration
internal import SecretStore

/// The plan that copies secrets from the nodes into the store. After the loss of a store, it also makes the
/// nodes adopt the new one by trusting its release keys. No service restarts.
public struct StoreRecovery: Sendable {
  private let fleet: ConnectedFleet
  private let options: DeploymentOptions
  private let snapshot: FleetSnapshot
  private let keys: CheckoutKeys
  /// The reader for the secrets of the selected nodes.
  private let reader: NodeSecretReader
  /// The values that are written to the store.
  private var recoveredValues: NodeSecretReader.Values = [:]
  private var recoveredNames: [Name] = []
  /// The nodes that get the store's release keys.
  private var adoptingNodes: [FleetNode] = []
  /// The consequences that the operator sees before confirming.
  private var costs: [String] = []
  /// The findings of the plan's checks.
  public private(set) var report: Report

  private var releaseKeyIDs: [String] { keys.publishedKeys.map(\.key.identifier) }

  // MARK: Planning

  /// Queries the nodes and plans the recovery, without changing anything.
  public init(options: DeploymentOptions, fleet: ConnectedFleet) async throws {
    self.fleet = fleet
    self.options = options
    var nodes = fleet.nodes.filter { !options.excludedNodes.contains($0.name) }
    nodes.loadSecrets(from: nodes.readContents(of: fleet.secrets))
    keys = try CheckoutKeys(fleet.secrets)
    report = NodeStateCheck.placeholderFindings(of: nodes)
    snapshot = report.hasErrors ? FleetSnapshot() : await FleetSnapshot(querying: nodes, shell: fleet.shell)
    let selectedNodes = nodes.filter { options.nodes.contains($0.name) }
    reader = NodeSecretReader(nodes: selectedNodes, snapshot: snapshot, fleet: fleet)
    report.merge(reader.report)
    guard !report.hasErrors else { return }
    if options.secrets.adoptsNewStore {
      try await planAdoption(among: nodes)
    } else {
      try await planRecoveryOfNamedSecrets()
    }
  }

  /// Downloads the secrets that the operator has named, and plans to store them. Throws if no node has one.
  private mutating func planRecoveryOfNamedSecrets() async throws {
    for name in options.secrets.recovered.sorted() {
      let values = try await reader.fetchCurrentValues(
        of: reader.storeFiles(of: name),
        retryCommand: OfferedCommand(.secretsRecover, ["\(fleet.name)/\(name)"]))
      guard !values.isEmpty else {
        throw CommandFailure(
          status: .findings, message: "no node has a value of \(name)",
          help: "take it from git's history or a backup")
      }
      addRecoveredValues(values, of: name, store: try readStoredValues(of: [name]))
    }
  }

  /// Finds the selected nodes that do not trust this store yet, and plans to recover their secrets and to
  /// replace their release keys.
  private mutating func planAdoption(among nodes: [FleetNode]) async throws {
    if try fleet.secrets.isSecond() {
      throw CommandFailure(
        status: .findings,
        message:
          "\(fleet.secrets.path) is a second store, which cannot take nodes over from another secret store",
        help: "name the fleet's own store with --secrets")
    }
    let canSign = !keys.signingKeyIDs.isEmpty
    var trustingNodes: [FleetNode] = []
    var refusingNodes: [FleetNode] = []
    for node in nodes {
      guard let answer = snapshot[node.name] else { continue }
      let isSelected = options.nodes.contains(node.name)
      switch keys.distrust(of: node, answer: answer) {
      case nil where !answer.trust.keys.isEmpty:
        trustingNodes.append(node)
      case nil:
        if isSelected, answer.status?.release != nil, canSign { adoptingNodes.append(node) }
      case .otherKeys where canSign, .otherSecrets where canSign:
        if isSelected { adoptingNodes.append(node) }
      default:
        if isSelected { refusingNodes.append(node) }
      }
    }
    report.merge(keys.trustFindings(for: refusingNodes, snapshot: snapshot, suggestions: fleet.suggestions))
    guard !report.hasErrors, !adoptingNodes.isEmpty else { return }
    try await planRecoveryOfAllSecrets(trustingNodes: trustingNodes)
    costs += adoptionCosts
  }

  /// Downloads the declared secrets that the store lacks or has generated anew, and plans to store them.
  ///
  /// - Parameter trustingNodes: The nodes that have adopted this store already. The values that they use stay
  ///   in the store, so that a node which adopts it later undoes nothing.
  private mutating func planRecoveryOfAllSecrets(trustingNodes: [FleetNode]) async throws {
    let trustingReader = NodeSecretReader(nodes: trustingNodes, snapshot: snapshot, fleet: fleet)
    let declarations = fleet.model.secrets.sorted { $0.key < $1.key }
    let names = declarations.map(\.key)
    let store = try readStoredValues(of: names)
    let wantedFiles = declarations.flatMap { name, declaration in
      reader.storeFiles(of: name).filter { file in
        guard let value = store.values[file] else { return true }
        return !declaration.kind.value.isGiven && !trustingReader.isCurrentValue(value, of: file)
      }
    }
    let fetchedValues = try await reader.fetchCurrentValues(
      of: wantedFiles, retryCommand: OfferedCommand(.secretsAdopt, ["\(fleet.name)"]))
    let lostFiles = Set(wantedFiles).subtracting(fetchedValues.keys)
    for name in names {
      let files = reader.storeFiles(of: name)
      var values = NodeSecretReader.Values()
      for file in files { values[file] = fetchedValues[file] }
      addRecoveredValues(values, of: name, store: store)
      if !files.isEmpty, files.allSatisfy(lostFiles.contains) {
        costs.append("no node has \(name): its old value is lost, and a disk that it opened needs that value")
      }
    }
  }

  /// Reads the values that the local store has of these secrets.
  private func readStoredValues(of secrets: [Name]) throws -> StoreContents {
    let store = StoreContents(reading: Set(secrets.flatMap(reader.storeFiles(of:))), from: fleet.secrets)
    if let failure = store.failure { throw failure }
    return store
  }

  /// Plans to write the values that differ from the secret store's, with a warning if they replace a stored value.
  private mutating func addRecoveredValues(
    _ values: NodeSecretReader.Values, of secret: Name, store: StoreContents
  ) {
    let changedValues = values.filter { store.values[$0.key] != $0.value }
    guard !changedValues.isEmpty else { return }
    recoveredValues.merge(changedValues) { _, new in new }
    recoveredNames.append(secret)
    let replacedFiles = changedValues.keys.sorted().filter { store.values[$0] != nil }
    if let file = replacedFiles.first(where: { store.values[$0].map(reader.isOnAnyNode) == false }) {
      costs.append(
        "the value that the secret store has of \(secret) is set aside as \(file.folder)/replaced-TIME.\(file.name)"
      )
    } else if !replacedFiles.isEmpty {
      costs.append(
        "the value that the secret store has of \(secret) remains only on the nodes, until its next change")
    }
  }

  /// Returns whether the store has enough unrevoked release keys for the signatures that a node requires.
  private func meetsThreshold(of trust: NodeTrust) -> Bool {
    trust.threshold <= Set(releaseKeyIDs).subtracting(trust.revoked).count
  }

  /// The consequences of replacing the release keys on the adopting nodes.
  private var adoptionCosts: [String] {
    let trusts = adoptingNodes.compactMap { snapshot[$0.name]?.trust }
    let oldKeyIDs = Set(trusts.flatMap(\.trusted)).subtracting(releaseKeyIDs).sorted()
    var costs = [
      "checkouts and CI jobs with the old store can no longer deploy"
        + (oldKeyIDs.isEmpty
          ? "" : ", and bundles signed by \(oldKeyIDs.joined(separator: ", ")) are refused")
    ]
    if !trusts.allSatisfy(meetsThreshold) {
      costs.append(
        "one signature is enough from now on: the secret store has too few keys for the nodes' threshold")
    }
    let changedFiles = adoptingNodes.flatMap { node in
      node.secrets.files(at: snapshot[node.name].map(node.secrets.changedPaths) ?? [])
    }
    let changedAuthorities = changedFiles.filter { file in
      if case .authority = file.role { true } else { false }
    }
    for name in changedAuthorities.names {
      costs.append(
        "no node has the key of \(name): the next release replaces it and its certificates, which interrupts "
          + "quorum groups, and clients need the new one")
    }
    return costs + ["whoever finds the old store knows the nodes' secrets, until you replace them"]
  }

  // MARK: Describing the plan

  /// Whether there is nothing to do.
  public var isEmpty: Bool { recoveredValues.isEmpty && adoptingNodes.isEmpty }

  /// The plan as text, which follows the fleet's name.
  public var text: String {
    let isAdoption = options.secrets.adoptsNewStore
    guard !report.hasErrors else {
      return isAdoption ? "cannot adopt the new secret store now\n" : "nothing can be recovered now\n"
    }
    guard !isEmpty else {
      return "nothing to do: "
        + (isAdoption ? "the nodes trust this secret store\n" : "the secret store has what the nodes run\n")
    }
    var steps: [String] = []
    if !recoveredNames.isEmpty {
      steps.append("copy \(recoveredNames.listed) from the nodes to \(fleet.secrets.path)")
    }
    if !adoptingNodes.isEmpty {
      let keyList = releaseKeyIDs.joined(separator: ", ")
      steps.append("have \(adoptingNodes.map(\.name).listed) trust no release key but \(keyList)")
    }
    let heading =
      isAdoption
      ? "adopts the new secret store; no service restarts\n" : "recovers secrets; no node changes\n"
    let stepLines = steps.enumerated().map { index, step in "\(index + 1). \(step)\n" }
    let costLines = costs.map { "cost: \($0)\n" }
    return heading + stepLines.joined() + costLines.joined()
  }

  /// The plan as JSON.
  public var json: JSONValue {
    .object([
      "recovers": .strings(recoveredNames.map(\.description)),
      "trusting": .strings(adoptingNodes.map(\.name.description)),
      "costs": .strings(costs),
    ])
  }

  // MARK: Executing the plan

  /// Writes the recovered values to the store, and then replaces the release keys on the adopting nodes.
  ///
  /// The store comes first: once a node trusts it, a rollout could replace values that were not recovered.
  public func execute(with deployer: Deployer, progress: ProgressLog) async throws -> Report {
    try fleet.secrets.writeRecoveredValues(recoveredValues, isKept: reader.isOnAnyNode)
    guard !adoptingNodes.isEmpty else { return Report() }
    let leases = try Leases(
      changing: adoptingNodes, among: adoptingNodes, snapshot: snapshot, store: fleet.secrets)
    let context = try deployer.beginRun(options: options, progress: progress)
    let keyArchive = keys.publishedKeys.reduce(into: TarArchive()) { archive, file in
      archive.add(file.key.line, as: file.name, mode: 0o644)
    }
    return await leases.whileHeld(context: context) {
      await context.runOnEach(adoptingNodes) { node throws(ConnectionFailure) in
        context.log("gets the release keys", on: node)
        let keepsThreshold = snapshot[node.name].map { meetsThreshold(of: $0.trust) } ?? true
        let outcome = try await context.shell.trust(
          only: keyArchive, keepsThreshold: keepsThreshold, on: node.host)
        return context.findings(for: outcome, on: node, message: "cannot replace its release keys")
      }
    }
  }
}
