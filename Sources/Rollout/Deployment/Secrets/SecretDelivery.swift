internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// What a step does to the secrets of its node.
struct SecretDelivery: Sendable {
  private enum Change: String, CaseIterable {
    case adds, replaces, restores, renames, drops
  }

  let step: DeploymentStep
  /// What the node gets, changed or not.
  let files: [DeliveredFile]
  /// `nil` if the node was not asked, or its record cannot be read.
  let history: SecretHistory?
  /// See `FleetNode.predecessors`.
  private let predecessors: [String: Set<SecretHistory.Key>]
  private var node: FleetNode { step.node }

  init(_ step: DeploymentStep) {
    self.step = step
    let changed = Set(step.changedSecrets)
    files = step.node.secrets.expectedFiles(given: step.answer).filter {
      step.sendsSecrets && (changed.contains($0.path) || step.answer?.secrets[$0.path] != nil)
    }
    history = step.answer.flatMap(step.node.secretHistory)
    predecessors = step.action == .install ? step.node.replacedSecretKeys(given: step.answer) : [:]
  }

  /// The files at their paths.
  var archive: [UInt8] {
    var archive = TarArchive()
    for file in files {
      if let bytes = file.bytes { archive.add(bytes, as: "." + file.path, mode: file.mode) }
    }
    return step.sendsSecrets ? archive.bytes : []
  }

  func isRestored(_ file: DeliveredFile) -> Bool {
    file.stored.flatMap { node.secrets.store?.restored.contains($0) } == true
  }

  private func hasNewValue(_ file: DeliveredFile) -> Bool { replacesValue(of: file) && !isRestored(file) }

  /// Whether the node has another value at the file's path, or last had another one of its secret.
  func replacesValue(of file: DeliveredFile) -> Bool {
    guard let digest = file.digest else { return false }
    let last = file.historyKey.flatMap { history?.entries[$0]?.value }
    return step.answer?.secrets[file.path] ?? digest != digest
      || last != nil && last != history?.mark(digest: digest)
  }

  /// Whether a rollout has replaced the value of a file on the node, under its name or another one that its readers had.
  func isStale(_ file: DeliveredFile) -> Bool {
    guard let history, let bytes = file.bytes else { return false }
    return history.hasReplacedValue(of: file)
      || predecessors[file.path]?.contains { history.hasReplaced(bytes, of: $0) } == true
  }

  /// Files with which a service would read another key than the one that may have encrypted its data, each with the other
  /// secret that has that key, if it is one.
  var replacedDataKeys: [(file: DeliveredFile, former: SecretHistory.Key?)] {
    files.compactMap { file in
      guard let kind = file.declaration?.kind, let digest = file.digest else { return nil }
      let isKey = { (keys: [SecretHistory.Key?]) -> Bool in
        kind == .key32 || history?.dataKeys.isDisjoint(with: keys.compactMap(\.self)) == false
      }
      if replacesValue(of: file), isKey([file.historyKey, history?.files[file.path]?.key]) {
        return (file, nil)
      }
      guard let history else { return nil }
      // Releases of earlier versions have no record of their readings, and a service may be renamed too.
      let isNewKey: Bool = kind == .key32 && file.historyKey.flatMap { history.entries[$0] } == nil
      let former: SecretHistory.Key? = (predecessors[file.path]?.sorted() ?? (isNewKey ? lostKeys : [])).first
      { key in
        isKey([key]) && history.entries[key].map { $0.value != history.mark(digest: digest) } == true
      }
      return former.map { (file, $0) }
    }
  }

  /// Secrets that the node runs with, and that the release lacks.
  private var dropped: [SecretHistory.Key] {
    guard step.action == .install, let history else { return [] }
    return history.activeKeys.subtracting(node.secrets.files.compactMap(\.historyKey) + node.secrets.paths)
      .sorted()
  }

  /// The data keys among them that nobody has removed, and whose values go on under no other name.
  private var lostKeys: [SecretHistory.Key] {
    guard let history else { return [] }
    let staying: Set<SecretHistory.Mark> = Set(files.compactMap(\.digest).map(history.mark(digest:)))
    return dropped.filter { key in
      history.dataKeys.contains(key) && !staying.contains(history.entries[key]?.value ?? "")
        && node.secrets.store?.directory.hasRemoved(key) != true
    }
  }

  /// Those of them that `secrets rename` has given another name, with that name's file.
  private var renamed: [(key: SecretHistory.Key, file: DeliveredFile)] {
    dropped.compactMap { key in
      node.renamedKey(for: key).flatMap { new in files.first { $0.historyKey == new } }.map { (key, $0) }
    }
  }

  // MARK: In the plan

  private func names(_ change: Change) -> [String] {
    // The secrets in a service's variables are named by their own files.
    let own = files.filter { $0.stored != nil || $0.source == nil }
    switch change {
    case .adds:
      let renamed: [String] = renamed.map(\.file.path)
      return own.filter {
        !replacesValue(of: $0) && step.answer?.secrets[$0.path] == nil && !renamed.contains($0.path)
      }.names
    case .replaces: return own.filter(hasNewValue).names
    case .restores: return own.filter { replacesValue(of: $0) && isRestored($0) }.names
    case .renames:
      return Set(renamed.map { "\(SecretFile($0.key)?.secret?.description ?? $0.key) to \($0.file.name)" })
        .sorted()
    case .drops:
      // The profiles no longer have a name for them.
      return Set(dropped).subtracting(renamed.map(\.key)).map { SecretFile($0)?.name ?? $0 }.sorted()
    }
  }

  private var keepsHostKey: Bool { step.sendsSecrets && node.secrets.keepsHostKey(given: step.answer) }

  /// For the node's line.
  var planCells: [String] {
    Change.allCases.compactMap { change in
      let names = names(change)
      return names.isEmpty ? nil : "\(change.rawValue) \(names.joined(separator: ", "))"
    } + (keepsHostKey ? ["keeps its own host key"] : [])
  }

  var json: JSONValue {
    .object(
      Change.allCases.map { JSONValue.Member($0.rawValue, .strings(names($0))) }
        + [JSONValue.Member("keepsHostKey", .bool(keepsHostKey))])
  }

  // MARK: In the run

  /// The end of a help after a failure. A new value stays in the store, and would fail every later release too.
  func recoveryHelp(suggestions: CommandSuggestions) -> String {
    let replaced: [Name] = files.filter(hasNewValue).compactMap(\.declaration?.name)
    return Set(replaced).sorted().prefix(3).map {
      "; if the new value of \($0) is the cause, `\(suggestions.recoverCommand(forSecret: $0.description))` brings the old one back"
    }.joined()
  }

  /// Has the node keep the values that it has, and note those that it is about to get.
  func backUpSecrets(context: ExecutionContext) async throws(ConnectionFailure) -> Report {
    guard step.needsSwitch, !node.secrets.files.isEmpty || history?.files.isEmpty == false else {
      return Report()
    }
    let answer = try await context.shell.ask(node.host, node.fullQuery)
    // Other secrets do not show in the name of a NixOS system, which the lease has compared.
    guard answer.kept.record == step.answer?.kept.record, var history = node.secretHistory(from: answer)
    else {
      return node.finding(
        RolloutRules.held, message: "has got other secrets since the plan was made",
        help: "run `\(context.suggestions.retry)`")
    }
    if step.sendsSecrets {
      var nextFiles = step.action == .install ? [:] : history.files
      for file in files {
        nextFiles[file.path] = file.digest.map { .init(mark: history.mark(digest: $0), key: file.historyKey) }
        if file.declaration?.kind == .key32, let key = file.historyKey { history.dataKeys.insert(key) }
      }
      history.announced = nextFiles == history.files ? [:] : nextFiles
      if nextFiles.isEmpty { history.files = [:] }
    }
    var change: KeptSecrets.Change = .init()
    for file in files
    where file.stored?.isPrivate == true && file.role != .hostKey && step.changedSecrets.contains(file.path) {
      if let bytes = file.bytes { change.tried[history.mark(of: bytes)] = bytes }
    }
    let report: Report = try await SecretHistoryWriter(node: node, answer: answer, context: context).write(
      history, applying: change)
    // A rollback replaces no value, and a full disk must not prevent it.
    guard report.hasErrors, step.rollbackTarget != nil, step.changedSecrets.isEmpty else { return report }
    context.log("cannot update the record of its secrets; the next rollout does that", on: node)
    return Report()
  }

  /// Has the node note what has arrived, and delete the values of two generations ago. If this fails, the next rollout does it.
  func recordCompletion(context: ExecutionContext) async {
    guard !step.changedSecrets.isEmpty, let answer = try? await context.shell.ask(node.host, node.fullQuery),
      let history = node.secretHistory(from: answer)
    else { return }
    var change: KeptSecrets.Change = .init()
    change.dropsTried = true
    _ = try? await SecretHistoryWriter(node: node, answer: answer, context: context).write(
      history, applying: change)
  }
}
