internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Checks that removing a node does not delete the last copy of a secret. Certificates of the fleet's CAs do
/// not count, because they can be issued again.
struct LastCopyCheck {
  /// The node, with its secrets loaded.
  let node: FleetNode
  let answer: NodeAnswer
  let fleet: ConnectedFleet

  /// Reports each secret of the node whose value the store lacks, and warns of each unneeded `--discard-secret`.
  ///
  /// - Parameter discardedNames: The names of the secrets that the operator accepts losing.
  func report(discarding discardedNames: [String]) -> Report {
    guard let history = node.secretHistory(from: answer) else {
      return node.secretHistoryFindings(for: answer)
    }
    let missing = Self.findSecretsMissingFromStore(
      in: history, expectedFiles: node.secrets.files, readStoredValues: readStoredValues)
    var report = Report()
    for name in missing.all.subtracting(discardedNames).sorted() {
      report.merge(lastCopyError(for: name, isDeclared: missing.declared.contains(name)))
    }
    for name in discardedNames where !missing.all.contains(name) {
      report.merge(
        node.finding(
          DepartureRules.lastCopy,
          message: "has no value of \(name) that the secret store lacks, so --discard-secret has no effect",
          help: "remove the option", severity: .warning))
    }
    return report
  }

  /// Returns the names of the node's secrets whose values are nowhere in the store, and the subset that the
  /// profiles still declare.
  ///
  /// A secret may have several files, such as a certificate and its key. It is missing if any of them is.
  static func findSecretsMissingFromStore(
    in history: SecretHistory, expectedFiles: [DeliveredFile], readStoredValues: () -> [[UInt8]]
  ) -> (all: Set<String>, declared: Set<String>) {
    var marksByName: [String: Set<SecretHistory.Mark>] = [:]
    var declaredNames: Set<String> = []
    for (path, file) in history.files {
      if let expected = expectedFiles.first(where: { $0.path == path }) {
        guard expected.declaration != nil, expected.digest.map(history.mark(digest:)) != file.mark else {
          continue
        }
        marksByName[expected.name, default: []].insert(file.mark)
        declaredNames.insert(expected.name)
      } else if let key = file.key, SecretFile(key)?.isPrivate ?? !path.hasSuffix(".crt") {
        marksByName[SecretFile(key)?.name ?? path, default: []].insert(file.mark)
      }
    }
    guard !marksByName.isEmpty else { return ([], []) }
    // The profiles may have dropped or renamed a secret that the store still has.
    let storedMarks = Set(readStoredValues().map(history.mark(of:)))
    let missingNames = Set(marksByName.filter { !$0.value.isSubset(of: storedMarks) }.keys)
    return (missingNames, declaredNames.intersection(missingNames))
  }

  /// Returns the contents of the store's files. A file that cannot be read does not count as a copy.
  private func readStoredValues() -> [[UInt8]] {
    let files = (try? fleet.secrets.files()) ?? []
    return files.compactMap { try? fleet.secrets.read($0) }
  }

  /// Returns the error that the store lacks the node's value of a secret, with help to recover or discard it.
  private func lastCopyError(for secret: String, isDeclared: Bool) -> Report {
    let suggestions = fleet.suggestions
    let recoveryHelp =
      isDeclared
      ? "run `\(suggestions.recoverCommand(forSecret: secret))` to copy it into the secret store"
      : "declare it in fleet.yaml again, and copy it with `\(imagegen: .secretsRecover)`"
    return node.finding(
      DepartureRules.lastCopy, message: "has a value of \(secret) that \(fleet.secrets.path) lacks",
      help:
        "\(recoveryHelp); if nothing needs it any more, run `\(suggestions.retry) --discard-secret \(shellWord(secret))`"
    )
  }
}
