internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Keeps a removal from deleting a secret that the store lacks. Certificates of the fleet's CAs can be issued again.
struct LastCopyCheck {
  /// With its secrets read.
  let node: FleetNode
  let answer: NodeAnswer
  let fleet: ConnectedFleet

  /// - Parameter discarded: Names of the secrets that may be lost.
  func report(discarding discarded: [String]) -> Report {
    guard let history = node.secretHistory(from: answer) else {
      return node.secretHistoryFindings(for: answer)
    }
    var lacking: [String: SecretHistory.Mark] = [:]
    var declared: Set<String> = []
    for (path, file) in history.files {
      let known: DeliveredFile? = node.secrets.files(at: [path]).first
      if let known {
        guard known.declaration != nil, known.digest.map(history.mark(digest:)) != file.mark else { continue }
        lacking[known.name] = file.mark
        declared.insert(known.name)
      } else if let key = file.key, SecretFile(key)?.isPrivate ?? !path.hasSuffix(".crt") {
        lacking[SecretFile(key)?.name ?? path] = file.mark
      }
    }
    // The profiles may have dropped or renamed a secret that the store still has.
    let store: SecretFolder = fleet.secrets
    for file in lacking.isEmpty ? [] : (try? store.files()) ?? [] {
      guard let mark = (try? store.read(file)).map(history.mark(of:)) else { continue }
      lacking = lacking.filter { $0.value != mark }
    }
    let suggestions: CommandSuggestions = fleet.suggestions
    var report: Report = Report()
    for name in lacking.keys.sorted() where !discarded.contains(name) {
      let recovery: String =
        declared.contains(name)
        ? "run `\(suggestions.recoverCommand(forSecret: name))` to copy it into the secret store"
        : "declare it in fleet.yaml again, and copy it with `\(imagegen: .secretsRecover)`"
      report.merge(
        node.finding(
          DepartureRules.lastCopy, message: "has a value of \(name) that \(store.path) lacks",
          help:
            "\(recovery); if nothing needs it any more, run `\(suggestions.retry) --discard-secret \(shellWord(name))`"
        ))
    }
    for name in discarded where lacking[name] == nil {
      report.merge(
        node.finding(
          DepartureRules.lastCopy,
          message: "has no value of \(name) that the secret store lacks, so --discard-secret has no effect",
          help: "remove the option", severity: .warning))
    }
    return report
  }
}
