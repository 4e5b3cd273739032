internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The changes that one step of a plan makes to the secrets of its node.
struct SecretDelivery: Sendable {
  /// A file that gives a service another key than the one that may have encrypted its data.
  struct DataKeyReplacement {
    let file: DeliveredFile
    /// The other secret that holds the old key, or `nil` if the file itself gets a new value.
    let previousSecret: SecretHistory.Key?
  }

  /// A kind of change to a secret. The raw values appear in the text and the JSON of a plan.
  private enum Change: String, CaseIterable {
    case adds, replaces, restores, renames, drops
  }

  /// The number of secrets that the help of a failure names.
  private static let recoveryHelpLimit: Int = 3

  let step: DeploymentStep
  /// The files that the node gets, whether or not they have changed.
  let files: [DeliveredFile]
  /// The node's history of its secrets, or `nil` if it was not queried or its record is unreadable.
  let history: SecretHistory?
  /// The other secrets that services have so far read in place of a file, by the file's path.
  private let predecessors: [String: Set<SecretHistory.Key>]

  private var node: FleetNode { step.node }

  init(_ step: DeploymentStep) {
    self.step = step
    let changedPaths = Set(step.changedSecrets)
    files = step.node.secrets.expectedFiles(given: step.answer).filter { file in
      step.sendsSecrets && (changedPaths.contains(file.path) || step.answer?.secrets[file.path] != nil)
    }
    history = step.answer.flatMap(step.node.secretHistory)
    predecessors = step.action == .install ? step.node.replacedSecretKeys(given: step.answer) : [:]
  }

  /// A tar archive with the files at their paths, or no bytes if the step sends no secrets.
  var archive: [UInt8] {
    guard step.sendsSecrets else { return [] }
    var archive = TarArchive()
    for file in files {
      if let bytes = file.bytes { archive.add(bytes, as: "." + file.path, mode: file.mode) }
    }
    return archive.bytes
  }

  // MARK: Comparing values

  /// Returns whether the operator has asked to give the file its previous value back.
  func isRestored(_ file: DeliveredFile) -> Bool {
    guard let stored = file.stored, let store = node.secrets.store else { return false }
    return store.restored.contains(stored)
  }

  /// Returns whether the node has another value at the file's path, or last had another value of its secret.
  func replacesValue(of file: DeliveredFile) -> Bool {
    guard let digest = file.digest else { return false }
    if let currentDigest = step.answer?.secrets[file.path], currentDigest != digest { return true }
    guard let history, let key = file.historyKey, let entry = history.entries[key] else { return false }
    return entry.value != history.mark(digest: digest)
  }

  /// Returns whether an earlier rollout has already replaced the file's value on the node, under this name or
  /// another one that its services have read.
  func isStale(_ file: DeliveredFile) -> Bool {
    guard let history, let bytes = file.bytes else { return false }
    return history.hasReplacedValue(of: file)
      || predecessors[file.path]?.contains { history.hasReplaced(bytes, of: $0) } == true
  }

  /// Returns whether the file replaces the node's value with a new one, rather than a restored one.
  private func hasNewValue(_ file: DeliveredFile) -> Bool { replacesValue(of: file) && !isRestored(file) }

  /// The files that replace a key with which data may be encrypted.
  var replacedDataKeys: [DataKeyReplacement] { files.compactMap(dataKeyReplacement(by:)) }

  /// Returns which encryption key the file replaces on the node, or `nil` if it replaces none.
  private func dataKeyReplacement(by file: DeliveredFile) -> DataKeyReplacement? {
    guard let kind = file.declaration?.kind, let digest = file.digest else { return nil }
    let isDataKey = kind == .key32
    let ownKeys = [file.historyKey, history?.files[file.path]?.key].compactMap(\.self)
    let wasDataKey = history?.dataKeys.isDisjoint(with: ownKeys) == false
    if replacesValue(of: file), isDataKey || wasDataKey {
      return DataKeyReplacement(file: file, previousSecret: nil)
    }
    guard let history else { return nil }
    // Releases of earlier versions do not record which secrets they read, and a service may be renamed too.
    let isNewDataKey = isDataKey && file.historyKey.flatMap { history.entries[$0] } == nil
    let candidates = predecessors[file.path]?.sorted() ?? (isNewDataKey ? lostDataKeys : [])
    let previousSecret = candidates.first { key in
      guard isDataKey || history.dataKeys.contains(key), let entry = history.entries[key] else {
        return false
      }
      return entry.value != history.mark(digest: digest)
    }
    return previousSecret.map { DataKeyReplacement(file: file, previousSecret: $0) }
  }

  /// The secrets that the node uses and that the new release lacks.
  private var droppedSecrets: [SecretHistory.Key] {
    guard step.action == .install, let history else { return [] }
    let remainingKeys = node.secrets.files.compactMap(\.historyKey) + node.secrets.paths
    return history.activeKeys.subtracting(remainingKeys).sorted()
  }

  /// The dropped encryption keys that nobody has removed on purpose, and whose values no other secret has.
  private var lostDataKeys: [SecretHistory.Key] {
    guard let history else { return [] }
    let remainingMarks = Set(files.compactMap(\.digest).map(history.mark(digest:)))
    return droppedSecrets.filter { key in
      history.dataKeys.contains(key) && !remainingMarks.contains(history.entries[key]?.value ?? "")
        && node.secrets.store?.directory.hasRemoved(key) != true
    }
  }

  /// The dropped secrets that `secrets rename` has renamed, each with the file of its new name.
  private var renamedSecrets: [(oldKey: SecretHistory.Key, file: DeliveredFile)] {
    droppedSecrets.compactMap { oldKey in
      guard let newKey = node.renamedKey(for: oldKey),
        let file = files.first(where: { $0.historyKey == newKey })
      else { return nil }
      return (oldKey, file)
    }
  }

  // MARK: Describing the plan

  /// The phrases for the node's line in the plan, such as "adds token".
  var planCells: [String] {
    var cells = Change.allCases.compactMap { change -> String? in
      let names = secretNames(for: change)
      return names.isEmpty ? nil : "\(change.rawValue) \(names.joined(separator: ", "))"
    }
    if keepsHostKey { cells.append("keeps its own host key") }
    if let path = step.hostKeyDestination { cells.append("copies its host key to \(terminalSafe(path))") }
    return cells
  }

  var json: JSONValue {
    let changes = Change.allCases.map { JSONValue.Member($0.rawValue, .strings(secretNames(for: $0))) }
    let hostKeyCopy = step.hostKeyDestination.map { [JSONValue.Member("copiesHostKeyTo", .string($0))] } ?? []
    return .object(changes + [JSONValue.Member("keepsHostKey", .bool(keepsHostKey))] + hostKeyCopy)
  }

  private var keepsHostKey: Bool { step.sendsSecrets && node.secrets.keepsHostKey(given: step.answer) }

  /// Returns the sorted names of the secrets with this kind of change. A rename reads "OLD to NEW".
  private func secretNames(for change: Change) -> [String] {
    // The secrets in a service's variables are named by their own files.
    var listedFiles = files.filter { $0.stored != nil || $0.source == nil }
    if step.hostKeyDestination != nil { listedFiles.removeAll { $0.role == .hostKey } }
    switch change {
    case .adds:
      let renamedPaths = renamedSecrets.map(\.file.path)
      return listedFiles.filter { file in
        !replacesValue(of: file) && step.answer?.secrets[file.path] == nil
          && !renamedPaths.contains(file.path)
      }.names
    case .replaces:
      return listedFiles.filter(hasNewValue).names
    case .restores:
      return listedFiles.filter { replacesValue(of: $0) && isRestored($0) }.names
    case .renames:
      let renames = renamedSecrets.map { oldKey, file in
        "\(SecretFile(oldKey)?.secret?.description ?? oldKey) to \(file.name)"
      }
      return Set(renames).sorted()
    case .drops:
      // The profiles no longer have a name for these secrets.
      let keys = Set(droppedSecrets).subtracting(renamedSecrets.map(\.oldKey))
      return keys.map { SecretFile($0)?.name ?? $0 }.sorted()
    }
  }

  // MARK: Executing the plan

  /// Returns a suffix for the help of a failure, which says how to get the old values of changed secrets back.
  ///
  /// A bad value stays in the store, and would make every later release fail too.
  func recoveryHelp(suggestions: CommandSuggestions) -> String {
    let replacedNames = Set(files.filter(hasNewValue).compactMap(\.declaration?.name))
    return replacedNames.sorted().prefix(Self.recoveryHelpLimit).map { name in
      let command = suggestions.recoverCommand(forSecret: name.description)
      return "; if the new value of \(name) is the cause, `\(command)` brings the old one back"
    }.joined()
  }

  /// Makes the node keep copies of its current secrets, and record the ones that it is about to get.
  func backUpSecrets(context: ExecutionContext) async throws(ConnectionFailure) -> Report {
    guard step.needsSwitch, !node.secrets.files.isEmpty || history?.files.isEmpty == false else {
      return Report()
    }
    let answer = try await context.shell.ask(node.host, node.fullQuery)
    // Taking the lease has compared the name of a NixOS system, but that name does not depend on the secrets.
    guard answer.kept.record == step.answer?.kept.record, var history = node.secretHistory(from: answer)
    else {
      return node.finding(
        RolloutRules.held, message: "has got other secrets since the plan was made",
        help: "run `\(context.suggestions.retry)`")
    }
    if step.sendsSecrets { announceFiles(in: &history) }
    var change = KeptSecrets.Change()
    for file in files
    where file.stored?.isPrivate == true && file.role != .hostKey && step.changedSecrets.contains(file.path) {
      if let bytes = file.bytes { change.tried[history.mark(of: bytes)] = bytes }
    }
    let writer = SecretHistoryWriter(node: node, answer: answer, context: context)
    let report = try await writer.write(history, applying: change)
    // A rollback replaces no value, and a full disk must not prevent it.
    guard report.hasErrors, step.rollbackTarget != nil, step.changedSecrets.isEmpty else { return report }
    context.log("cannot update the record of its secrets; the next rollout does that", on: node)
    return Report()
  }

  /// Records in `history` which files the node will have after the step, and which are encryption keys.
  private func announceFiles(in history: inout SecretHistory) {
    var nextFiles = step.action == .install ? [:] : history.files
    for file in files {
      nextFiles[file.path] = file.digest.map { .init(mark: history.mark(digest: $0), key: file.historyKey) }
      if file.declaration?.kind == .key32, let key = file.historyKey { history.dataKeys.insert(key) }
    }
    history.announced = nextFiles == history.files ? [:] : nextFiles
    if nextFiles.isEmpty { history.files = [:] }
  }

  /// Makes the node record the secrets that have arrived, and delete the values of two generations ago.
  ///
  /// Errors are ignored, because the next rollout does the same.
  func recordCompletion(context: ExecutionContext) async {
    guard !step.changedSecrets.isEmpty, let answer = try? await context.shell.ask(node.host, node.fullQuery),
      let history = node.secretHistory(from: answer)
    else { return }
    var change = KeptSecrets.Change()
    change.dropsTried = true
    let writer = SecretHistoryWriter(node: node, answer: answer, context: context)
    _ = try? await writer.write(history, applying: change)
  }
}
