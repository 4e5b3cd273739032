public import FleetAccess
public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import SecretGeneration
internal import SecretStore

/// The plan that copies secrets from the nodes into the store and, after the loss of a store, has the nodes trust the new
/// one. No service restarts.
public struct StoreRecovery: Sendable {
  private let fleet: ConnectedFleet
  private let options: DeploymentOptions
  private let snapshot: FleetSnapshot
  private let keys: CheckoutKeys
  /// What the chosen nodes have.
  private let source: NodeSecretReader
  /// What the store gets, and the names of those secrets.
  private var values = NodeSecretReader.Values()
  private var names: [Name] = []
  /// Nodes that get the store's release keys.
  private var converted: [FleetNode] = []
  private var costs: [String] = []
  /// What speaks against it.
  public private(set) var report: Report

  /// Asks the nodes, and plans.
  public init(options: DeploymentOptions, fleet: ConnectedFleet) async throws {
    (self.fleet, self.options) = (fleet, options)
    var nodes = fleet.nodes.filter { !options.excludedNodes.contains($0.name) }
    nodes.loadSecrets(from: nodes.readContents(of: fleet.secrets))
    keys = try CheckoutKeys(fleet.secrets)
    report = NodeCheck.placeholderFindings(of: nodes)
    snapshot = report.hasErrors ? FleetSnapshot() : await FleetSnapshot(querying: nodes, shell: fleet.shell)
    source = NodeSecretReader(
      nodes: nodes.filter { options.nodes.contains($0.name) }, snapshot: snapshot, fleet: fleet)
    report.merge(source.report)
    guard !report.hasErrors else { return }
    if options.secrets.adoptsNewStore { try await startAnew(nodes) } else { try await recover() }
  }

  private mutating func recover() async throws {
    for name in options.secrets.recovered.sorted() {
      let found = try await source.fetchCurrentValues(
        of: source.storeFiles(of: name),
        retryCommand: OfferedCommand(.secretsRecover, ["\(fleet.name)/\(name)"]))
      guard !found.isEmpty else {
        throw CommandFailure(
          status: .findings, message: "no node has a value of \(name)",
          help: "take it from git's history or a backup")
      }
      take(found, as: name, store: try contents(of: [name]))
    }
  }

  private mutating func startAnew(_ nodes: [FleetNode]) async throws {
    let isSecond = try fleet.secrets.isSecond()
    guard !isSecond else {
      throw CommandFailure(
        status: .findings,
        message:
          "\(fleet.secrets.path) is a second store, which cannot take nodes over from another secret store",
        help: "name the fleet's own store with --secrets")
    }
    var trusting: [FleetNode] = []
    var refusing: [FleetNode] = []
    for node in nodes {
      guard let answer = snapshot[node.name] else { continue }
      let isChosen = options.nodes.contains(node.name)
      switch keys.distrust(of: node, answer: answer) {
      case nil where !answer.trust.keys.isEmpty: trusting.append(node)
      case nil:
        if isChosen, answer.status?.release != nil, !keys.signingKeyIDs.isEmpty { converted.append(node) }
      case .otherKeys where !keys.signingKeyIDs.isEmpty, .otherSecrets where !keys.signingKeyIDs.isEmpty:
        if isChosen { converted.append(node) }
      default: if isChosen { refusing.append(node) }
      }
    }
    report.merge(keys.trustFindings(for: refusing, snapshot: snapshot, suggestions: fleet.suggestions))
    guard !report.hasErrors, !converted.isEmpty else { return }
    try await rescue(unlessOn: NodeSecretReader(nodes: trusting, snapshot: snapshot, fleet: fleet))
    costs += trustCosts
  }

  /// - Parameter trusting: Nodes that have taken this store already. What they run stays, so a late node undoes nothing.
  private mutating func rescue(unlessOn trusting: NodeSecretReader) async throws {
    let declared = fleet.model.secrets.sorted { $0.key < $1.key }
    let store = try contents(of: declared.map(\.key))
    let wanted = declared.flatMap { name, secret in
      source.storeFiles(of: name).filter { file in
        store.values[file].map { !secret.kind.value.isGiven && !trusting.isCurrentValue($0, of: file) }
          ?? true
      }
    }
    let found = try await source.fetchCurrentValues(
      of: wanted, retryCommand: OfferedCommand(.secretsAdopt, ["\(fleet.name)"]))
    let lost = Set(wanted).subtracting(found.keys)
    for (name, _) in declared {
      let files = source.storeFiles(of: name)
      take(files.reduce(into: [:]) { $0[$1] = found[$1] }, as: name, store: store)
      if !files.isEmpty, files.allSatisfy(lost.contains) {
        costs.append("no node has \(name): its old value is lost, and a disk that it opened needs that value")
      }
    }
  }

  private func contents(of names: [Name]) throws -> StoreContents {
    let store = StoreContents(reading: Set(names.flatMap(source.storeFiles)), from: fleet.secrets)
    if let failure = store.failure { throw failure }
    return store
  }

  private mutating func take(_ found: NodeSecretReader.Values, as name: Name, store: StoreContents) {
    let new = found.filter { store.values[$0.key] != $0.value }
    guard !new.isEmpty else { return }
    values.merge(new) { $1 }
    names.append(name)
    let replaced = new.keys.sorted().filter { store.values[$0] != nil }
    if let file = replaced.first(where: { store.values[$0].map(source.isOnAnyNode) == false }) {
      costs.append(
        "the value that the secret store has of \(name) is set aside as \(file.folder)/replaced-TIME.\(file.name)"
      )
    } else if !replaced.isEmpty {
      costs.append(
        "the value that the secret store has of \(name) remains only on the nodes, until its next change")
    }
  }

  private func keepsThreshold(_ trust: NodeTrust) -> Bool {
    trust.threshold <= Set(keys.publishedKeys.map(\.key.identifier)).subtracting(trust.revoked).count
  }

  private var trustCosts: [String] {
    let trusts = converted.compactMap { snapshot[$0.name]?.trust }
    let old = Set(trusts.flatMap(\.trusted)).subtracting(keys.publishedKeys.map(\.key.identifier)).sorted()
    var costs = [
      "checkouts and CI jobs with the old store can no longer deploy"
        + (old.isEmpty ? "" : ", and bundles signed by \(old.joined(separator: ", ")) are refused")
    ]
    if !trusts.allSatisfy(keepsThreshold) {
      costs.append(
        "one signature is enough from now on: the secret store has too few keys for the nodes' threshold")
    }
    let changed = converted.flatMap { node in
      node.secrets.files(at: snapshot[node.name].map(node.secrets.changedPaths) ?? [])
    }
    for name in changed.filter({ if case .authority = $0.role { true } else { false } }).names {
      costs.append(
        "no node has the key of \(name): the next release replaces it and its certificates, which interrupts "
          + "quorum groups, and clients need the new one")
    }
    return costs + ["whoever finds the old store knows the nodes' secrets, until you replace them"]
  }

  /// Whether there is nothing to do.
  public var isEmpty: Bool { values.isEmpty && converted.isEmpty }

  /// The plan for people, after the fleet's name.
  public var text: String {
    let isAnew = options.secrets.adoptsNewStore
    guard !report.hasErrors else {
      return isAnew ? "cannot adopt the new secret store now\n" : "nothing can be recovered now\n"
    }
    guard !isEmpty else {
      return "nothing to do: "
        + (isAnew ? "the nodes trust this secret store\n" : "the secret store has what the nodes run\n")
    }
    var steps = names.isEmpty ? [] : ["copy \(names.listed) from the nodes to \(fleet.secrets.path)"]
    if !converted.isEmpty {
      let trusted = keys.publishedKeys.map(\.key.identifier).joined(separator: ", ")
      steps.append("have \(converted.map(\.name).listed) trust no release key but \(trusted)")
    }
    return
      (isAnew ? "adopts the new secret store; no service restarts\n" : "recovers secrets; no node changes\n")
      + steps.enumerated().map { "\($0 + 1). \($1)\n" }.joined() + costs.map { "cost: \($0)\n" }.joined()
  }

  /// The plan for programs.
  public var json: JSONValue {
    .object([
      "recovers": .strings(names.map(\.description)), "trusting": .strings(converted.map(\.name.description)),
      "costs": .strings(costs),
    ])
  }

  /// Writes the store first: once a node trusts it, a rollout could replace what was not rescued.
  public func execute(with deployer: Deployer, progress: ProgressLog) async throws -> Report {
    try fleet.secrets.writeRecoveredValues(values, isKept: source.isOnAnyNode)
    guard !converted.isEmpty else { return Report() }
    let leases = try Leases(changing: converted, among: converted, snapshot: snapshot, store: fleet.secrets)
    let context = try deployer.beginRun(options: options, progress: progress)
    let archive = keys.publishedKeys.reduce(into: TarArchive()) {
      $0.add($1.key.line, as: $1.name, mode: 0o644)
    }
    return await leases.whileHeld(context: context) {
      await context.runOnEach(converted) { node throws(ConnectionFailure) in
        context.log("gets the release keys", on: node)
        let keeps = snapshot[node.name].map { keepsThreshold($0.trust) } ?? true
        let outcome = try await context.shell.trust(only: archive, keepsThreshold: keeps, on: node.host)
        return context.findings(for: outcome, on: node, message: "cannot replace its release keys")
      }
    }
  }
}
