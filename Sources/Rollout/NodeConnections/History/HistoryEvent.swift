internal import Encodings

/// A line of a node's history. Lines are only added, so a run that is killed leaves how far it got.
public enum HistoryEvent: Hashable, Sendable {
  case planned(NodeChange)
  case reached(NodeChange.Result, run: String, reason: String? = nil)
  /// The tasks that follow a rollout have run.
  case tasksDone

  var json: JSONValue {
    switch self {
    case .planned(let change): .object(["planned": change.planned])
    case .reached(let result, let run, let reason):
      .object(["run": .string(run), "result": .string(result.rawValue), "reason": reason.map { .string($0) }])
    case .tasksDone: .object(["tasksDone": .bool(true)])
    }
  }

  /// `nil` for a line that was cut off, or that only a later version understands.
  init?(line: String) {
    let words = line.split(separator: " ", maxSplits: 1)
    guard words.count == 2, let time = UInt32(words[0]),
      let json = try? JSONReader.parse(Array(words[1].utf8))
    else { return nil }
    if let change = json["planned"].flatMap({ NodeChange(planned: $0, time: Int(time)) }) {
      self = .planned(change)
    } else if let run = json["run"]?.text, let result = json["result"]?.text.flatMap(NodeChange.Result.init) {
      self = .reached(result, run: run, reason: json["reason"]?.text)
    } else if json["tasksDone"] != nil {
      self = .tasksDone
    } else {
      return nil
    }
  }
}

extension NodeShell {
  static let historyFile = "/var/lib/imagegen/history"
}

extension NodeCommand {
  /// Adds an event to a node's history. A node that cannot do so still changes.
  public static func record(_ event: HistoryEvent) -> NodeCommand {
    NodeCommand(
      script: Resource.useReserve + Resource.addHistory,
      arguments: [NodeShell.historyFile, String(decoding: event.json.compact, as: UTF8.self)],
      isOptional: true)
  }
}
