internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import SecretGeneration
internal import SecretStore

/// Reads the current and previous values of declared secrets from the nodes.
struct NodeSecretReader: Sendable {
  /// The contents of files of the secret store.
  typealias Values = [SecretFile: [UInt8]]
  /// The distinct values of each file, each with the nodes that have it.
  private typealias Candidates = [SecretFile: [[UInt8]: [Name]]]

  /// A node whose secrets can be read.
  private struct Source {
    let node: FleetNode
    let answer: NodeAnswer
    let history: SecretHistory
  }

  /// A value of a file of the store, and its path on a node.
  private struct RemoteValue {
    let file: SecretFile
    let mark: SecretHistory.Mark
    let path: String
  }

  private var sources: [Name: Source] = [:]
  @Indirect private var fleet: ConnectedFleet
  /// The findings about nodes whose secrets cannot be read.
  private(set) var report: Report = .init()

  /// Creates a reader for the nodes that have answered with the right identity and a readable history.
  init(nodes: [FleetNode], snapshot: FleetSnapshot, fleet: ConnectedFleet) {
    self.fleet = fleet
    for node in nodes {
      switch snapshot.answers[node.name] {
      case nil: break
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case .success(let answer):
        var findings = node.identityFindings(for: answer)
        findings.merge(node.secretHistoryFindings(for: answer))
        report.merge(findings)
        guard !findings.hasErrors, let history = node.secretHistory(from: answer) else { continue }
        sources[node.name] = Source(node: node, answer: answer, history: history)
      }
    }
  }

  /// Returns whether any node has the value, in use or as a kept copy.
  func isOnAnyNode(_ value: [UInt8]) -> Bool {
    sources.values.contains { source in
      source.answer.path(of: source.history.mark(of: value), in: source.history) != nil
    }
  }

  /// Returns whether the value is the latest one of `file` on any node.
  func isCurrentValue(_ value: [UInt8], of file: SecretFile) -> Bool {
    sources.values.contains { $0.history.entries[file.path]?.value == $0.history.mark(of: value) }
  }

  /// Returns whether a rollout has replaced this value of `file` on any node.
  private func isReplacedValue(_ value: [UInt8], of file: SecretFile) -> Bool {
    sources.values.contains { $0.history.hasReplaced(value, of: file.path) }
  }

  /// Returns the files in which the store keeps a secret for the reader's nodes.
  func storeFiles(of secret: Name) -> [SecretFile] {
    Set(sources.keys.flatMap { storeFiles(of: secret, for: $0) }).sorted()
  }

  /// Returns the files in which the store keeps a secret for one node. An undeclared secret has none.
  private func storeFiles(of secret: Name, for node: Name) -> [SecretFile] {
    guard let declaration = fleet.model.secrets[secret] else { return [] }
    let owner = declaration.scope.value == .node ? node : nil
    return DeclaredSecret(declaration, of: owner, in: fleet.name).files
  }

  /// Downloads the values that the nodes use, or used last.
  ///
  /// If a rollout has reached only some nodes, its value wins. Throws if the nodes still disagree.
  func fetchCurrentValues(of files: [SecretFile], retryCommand: OfferedCommand) async throws -> Values {
    var candidates = try await fetchCandidates { source in
      files.reduce(into: [:]) { marks, file in marks[file] = source.history.entries[file.path]?.value }
    }
    for (file, values) in candidates {
      let latestValues = values.filter { !isReplacedValue($0.key, of: file) }
      if !latestValues.isEmpty { candidates[file] = latestValues }
    }
    return try uniqueValues(in: candidates, retryCommand: retryCommand)
  }

  /// Returns the values that a secret's files had before its last change. Throws if there are none.
  ///
  /// These are the store's values if a node has replaced them. Otherwise, they are downloaded from the nodes.
  func fetchPreviousValues(of secret: Name, store: StoreContents) async throws -> Values {
    var storedValues = Values()
    for file in storeFiles(of: secret) { storedValues[file] = store.values[file] }
    if storedValues.contains(where: { isReplacedValue($0.value, of: $0.key) }) { return storedValues }

    let candidates = try await fetchCandidates {
      previousMarks(of: secret, on: $0, storedValues: storedValues)
    }
    if !candidates.isEmpty {
      let retryCommand = OfferedCommand(.secretsRestore, ["\(fleet.name)/\(secret)"])
      return try uniqueValues(in: candidates, retryCommand: retryCommand)
    }
    if !storedValues.isEmpty, storedValues.allSatisfy({ isCurrentValue($0.value, of: $0.key) }) {
      throw CommandFailure(
        status: .findings, message: "no node keeps an earlier value of \(secret)",
        help: "take it from git's history or a backup, and deploy that")
    }
    let recoverCommand = fleet.suggestions.recoverCommand(forSecret: secret.description)
    throw CommandFailure(
      status: .findings, message: "no node runs a value of \(secret) that is in this secret store",
      help: "run `\(recoverCommand)` to get the value that they have")
  }

  /// Returns the marks (salted digests) that a secret's files had on a node before its last change.
  ///
  /// The result is empty unless the node uses the secret, and its current values match `storedValues`.
  private func previousMarks(
    of secret: Name, on source: Source, storedValues: Values
  ) -> [SecretFile: SecretHistory.Mark] {
    let history = source.history
    var entries: [SecretFile: SecretHistory.Entry] = [:]
    for file in storeFiles(of: secret, for: source.node.name) { entries[file] = history.entries[file.path] }
    let usesSecret = source.node.secrets.files.contains { $0.declaration?.name == secret }
    let matchesStore = entries.allSatisfy { file, entry in
      guard let value = storedValues[file] else { return true }
      return history.mark(of: value) == entry.value
    }
    guard usesSecret, matchesStore,
      let lastGeneration = entries.values.filter({ $0.previous != nil }).map(\.generation).max()
    else { return [:] }
    // A certificate may have been renewed without a new key.
    return entries.compactMapValues { $0.generation == lastGeneration ? $0.previous : $0.value }
  }

  /// Downloads the secret values whose salted digests `selectMarks` returns, and lists the nodes that have each value.
  /// Throws if one does not arrive intact.
  private func fetchCandidates(
    selecting selectMarks: (Source) -> [SecretFile: SecretHistory.Mark]
  ) async throws -> Candidates {
    let requests = sources.mapValues { source in
      selectMarks(source).compactMap { file, mark in
        source.answer.path(of: mark, in: source.history).map { RemoteValue(file: file, mark: mark, path: $0) }
      }
    }.filter { !$0.value.isEmpty }
    let nodes = requests.keys.compactMap { sources[$0]?.node }
    let contents = await nodes.mapConcurrently { node in
      (try? await fleet.shell.contents(of: requests[node.name]?.map(\.path) ?? [], on: node.host)) ?? []
    }
    var candidates = Candidates()
    for (name, source) in sources.sorted(by: { $0.key < $1.key }) {
      let valuesByMark = Dictionary(grouping: contents[name] ?? [], by: source.history.mark(of:))
      for request in requests[name] ?? [] {
        guard let value = valuesByMark[request.mark]?.first else {
          throw CommandFailure(
            status: .environment,
            message: "\(name) did not send \(request.file) as it has recorded it in \(request.path)",
            help: "run `\(fleet.suggestions.retry)`; if the file is damaged, add --without \(name)")
        }
        candidates[request.file, default: [:]][value, default: []].append(name)
      }
    }
    return candidates
  }

  /// Returns the only value of each file. Throws if the nodes have different values of a file.
  private func uniqueValues(in candidates: Candidates, retryCommand: OfferedCommand) throws -> Values {
    for (file, nodesByValue) in candidates.sorted(by: { $0.key < $1.key }) where nodesByValue.count > 1 {
      let locations = nodesByValue.values.map { "one on \($0.abridged)" }.sorted().joined(separator: "; ")
      throw CommandFailure(
        status: .findings, message: "the nodes have different values of \(file.name): \(locations)",
        help: "name a node with the right one: `\(retryCommand) --node NODE`")
    }
    return candidates.compactMapValues(\.keys.first)
  }
}
