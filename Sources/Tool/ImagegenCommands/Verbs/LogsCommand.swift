internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Pipeline
internal import RemoteCommands
internal import Synchronization

/// `imagegen logs`: the journals of running nodes.
enum LogsCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws -> ExitStatus {
    let options = try LogsOptions(session)
    let (choice, registry) = (options.choice, options.selection.registry)
    // A document needs an end, so `--follow` gives a line for each entry, and its findings as text.
    let isDocument = session.format == .json && !choice.follows
    let isText = session.format == .text
    let collected = Mutex<[JSONValue]>([])
    let report = try await session.withChosenNodes(of: options.selection, words: options.words) { nodes in
      let width = nodes.map(\.label.count).max() ?? 0
      let journal = try FleetJournal(of: nodes, options: choice) { entries throws in
        if isDocument {
          collected.withLock { $0 += entries.map(\.json) }
        } else {
          try Console.print(
            entries.flatMap { isText ? Array($0.text(nameWidth: width).utf8) : $0.json.compact + [10] })
        }
      }
      return try await journal.read { report in
        guard choice.follows else { return }
        for finding in report.diagnostics {
          Console.say(DiagnosticRenderer.harmless("imagegen: " + finding.message) + "\n")
        }
      }
    }
    let entries = JSONValue.Member("entries", .array(collected.withLock { $0 }))
    try session.show(report, sources: registry, members: [entries], as: isDocument ? nil : .text)
    return report.rolloutStatus
  }
}
