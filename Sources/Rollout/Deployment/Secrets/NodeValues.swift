internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import SecretGeneration
internal import SecretStore

/// The values of declared secrets that nodes run or keep.
struct NodeSecretReader: Sendable {
  typealias Values = [SecretFile: [UInt8]]

  private struct Holder {
    let node: FleetNode
    let answer: NodeAnswer
    let history: SecretHistory
  }

  private var holders: [Name: Holder] = [:]
  @Indirect private var fleet: ConnectedFleet
  /// Why some of the nodes cannot tell.
  private(set) var report = Report()

  init(nodes: [FleetNode], snapshot: FleetSnapshot, fleet: ConnectedFleet) {
    self.fleet = fleet
    for node in nodes {
      switch snapshot.answers[node.name] {
      case nil: break
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case .success(let answer):
        var found = node.identityFindings(for: answer)
        found.merge(node.secretHistoryFindings(for: answer))
        report.merge(found)
        guard !found.hasErrors, let history = node.secretHistory(from: answer) else { continue }
        holders[node.name] = Holder(node: node, answer: answer, history: history)
      }
    }
  }

  /// Whether a node has a value, running or kept.
  func isOnAnyNode(_ value: [UInt8]) -> Bool {
    holders.values.contains { $0.answer.path(of: $0.history.mark(of: value), in: $0.history) != nil }
  }

  /// Whether a value is the last one that a node had of a file.
  func isCurrentValue(_ value: [UInt8], of file: SecretFile) -> Bool {
    holders.values.contains { $0.history.entries[file.path]?.value == $0.history.mark(of: value) }
  }

  private func hasLeft(_ value: [UInt8], of file: SecretFile) -> Bool {
    holders.values.contains { $0.history.hasReplaced(value, of: file.path) }
  }

  /// The files that the store has of a secret for these nodes.
  func storeFiles(of name: Name) -> [SecretFile] {
    Set(holders.keys.flatMap { files(of: name, on: $0) }).sorted()
  }

  private func files(of name: Name, on node: Name) -> [SecretFile] {
    guard let secret = fleet.model.secrets[name] else { return [] }
    return DeclaredSecret(
      secret, of: secret.scope.value == .node ? node : nil, in: fleet.name
    ).files
  }

  /// What the nodes run, or ran last. Where a rollout has reached only some of them, that is its value.
  func fetchCurrentValues(of files: [SecretFile], retryCommand again: OfferedCommand) async throws -> Values {
    var offers = try await fetch { holder in
      files.reduce(into: [:]) { $0[$1] = holder.history.entries[$1.path]?.value }
    }
    for (file, values) in offers {
      let latest = values.filter { !hasLeft($0.key, of: file) }
      if !latest.isEmpty { offers[file] = latest }
    }
    return try agreed(offers, again: again)
  }

  /// The value that a secret had before: the store's if a node has left that, or else the one that the nodes keep.
  func fetchPreviousValues(of name: Name, store: StoreContents) async throws -> Values {
    let own = storeFiles(of: name).reduce(into: Values()) { $0[$1] = store.values[$1] }
    if own.contains(where: { hasLeft($0.value, of: $0.key) }) { return own }
    let offers = try await fetch { holder in
      let history = holder.history
      let entries = files(of: name, on: holder.node.name).reduce(into: [SecretFile: SecretHistory.Entry]()) {
        $0[$1] = history.entries[$1.path]
      }
      guard holder.node.secrets.files.contains(where: { $0.declaration?.name == name }),
        entries.allSatisfy({ own[$0.key].map(history.mark(of:)) ?? $0.value.value == $0.value.value }),
        let last = entries.values.filter({ $0.previous != nil }).map(\.generation).max()
      else { return [:] }
      // A certificate may have been renewed with the key that it had.
      return entries.compactMapValues { $0.generation == last ? $0.previous : $0.value }
    }
    guard offers.isEmpty else {
      return try agreed(
        offers, again: OfferedCommand(.secretsRestore, ["\(fleet.name)/\(name)"]))
    }
    let isCurrent = !own.isEmpty && own.allSatisfy { isCurrentValue($0.value, of: $0.key) }
    throw CommandFailure(
      status: .findings,
      message: isCurrent
        ? "no node keeps an earlier value of \(name)"
        : "no node runs a value of \(name) that is in this secret store",
      help: isCurrent
        ? "take it from git's history or a backup, and deploy that"
        : "run `\(fleet.suggestions.recoverCommand(forSecret: "\(name)"))` to get the value that they have"
    )
  }

  /// For each file, its values and the nodes that have them.
  private typealias Offers = [SecretFile: [[UInt8]: [Name]]]

  private func fetch(_ choose: (Holder) -> [SecretFile: SecretHistory.Mark]) async throws
    -> Offers
  {
    let wanted = holders.mapValues { holder in
      choose(holder).compactMap { file, mark in
        holder.answer.path(of: mark, in: holder.history).map { (file: file, mark: mark, path: $0) }
      }
    }.filter { !$0.value.isEmpty }
    let contents = await wanted.keys.compactMap { holders[$0]?.node }.mapConcurrently { node in
      (try? await fleet.shell.contents(of: wanted[node.name]?.map(\.path) ?? [], on: node.host)) ?? []
    }
    var offers = Offers()
    for (name, holder) in holders.sorted(by: { $0.key < $1.key }) {
      let values = Dictionary(grouping: contents[name] ?? [], by: holder.history.mark(of:))
      for (file, mark, path) in wanted[name] ?? [] {
        guard let value = values[mark]?.first else {
          throw CommandFailure(
            status: .environment, message: "\(name) did not send \(file) as it has recorded it in \(path)",
            help: "run `\(fleet.suggestions.retry)`; if the file is damaged, add --without \(name)")
        }
        offers[file, default: [:]][value, default: []].append(name)
      }
    }
    return offers
  }

  private func agreed(_ offers: Offers, again: OfferedCommand) throws -> Values {
    if let (file, values) = offers.sorted(by: { $0.key < $1.key }).first(where: { $0.value.count > 1 }) {
      throw CommandFailure(
        status: .findings,
        message: "the nodes have different values of \(file.name): "
          + values.values.map { "one on \($0.abridged)" }.sorted().joined(separator: "; "),
        help:
          "name a node with the right one: `\(again) --node NODE`")
    }
    return offers.compactMapValues(\.keys.first)
  }
}
