public import FleetAccess
public import Diagnostics
public import Encodings
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import Bundles

/// What the nodes of a fleet remember, merged.
public struct FleetHistory: Sendable {
  /// Nodes that cannot be asked.
  public private(set) var report = Report()
  private let fleet: Name
  private var nodes: [(name: Name, answer: NodeAnswer, kept: [NodeStatus.Release])] = []

  /// Asks these nodes.
  public init(querying names: [Name], in fleet: ConnectedFleet) async {
    self.fleet = fleet.name
    let chosen = Set(names)
    let asked = fleet.nodes.filter { chosen.contains($0.name) }
    let snapshot = await FleetSnapshot(querying: asked, shell: fleet.shell)
    let kept = await RollbackResolver(fleet: fleet, snapshot: snapshot).fetchKeptReleases(on: asked)
    for node in asked {
      switch snapshot.answers[node.name] {
      case nil: break
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case .success(let answer):
        let identity = node.identityFindings(for: answer)
        report.merge(identity)
        if !identity.hasErrors, answer.status?.release != nil, kept[node.name] == nil {
          report.merge(
            node.finding(
              HistoryRules.notKept, message: "cannot list the releases that it keeps",
              help: "run `imagegen-install releases` on the node to see why", severity: .warning))
        }
        let usable = (kept[node.name] ?? []).filter { $0.details?.problem == nil }.map(\.release)
        if !identity.hasErrors { nodes.append((node.name, answer, usable)) }
      }
    }
  }

  /// A line for the nodes that run and keep the same versions.
  public var text: String {
    let states = nodes.map { node in
      let active = node.answer.status?.release?.version ?? "no release"
      let kept = node.kept.map(node.answer.history.label).joined(separator: ", ")
      return (
        name: node.name, text: "\(active) is active" + (kept.isEmpty ? "" : "; kept for a rollback: \(kept)")
      )
    }
    let lines = states.grouped(by: \.text).map {
      terminalSafe("\($0.map(\.name).listed): \($0[0].text)")
    }
    let runs = Set(nodes.flatMap(\.answer.history.changes).map(\.run.id)).count
    return "\(fleet): \(countPhrase(runs, noun: "run")) recorded\n" + lines.map { "  \($0)\n" }.joined()
  }

  /// A heading, then a row for each run and result, the latest run first.
  public var rows: [[String]] {
    let changes = nodes.flatMap { node in
      node.answer.history.changes.reversed().map { (node: node.name, change: $0) }
    }
    let runs = changes.grouped(by: \.change.run.id).sorted { $0[0].change.time > $1[0].change.time }
    let rows = runs.flatMap { run in
      run.grouped { Self.cells(of: $0.change) }.map { same -> [String] in
        [run[0].change.date] + Self.cells(of: same[0].change) + [
          same.map(\.node).listed, same[0].change.reason ?? "",
        ]
      }
    }
    let heading = ["TIME", "ACTION", "VERSION", "COMMIT", "OPERATOR", "RESULT", "NODES", ""]
    return rows.isEmpty ? [] : [heading] + rows.map { $0.map(terminalSafe) }
  }

  private static func cells(of change: NodeChange) -> [String] {
    [
      change.action.rawValue, change.to.version, change.commit?.text ?? "-", change.run.operatorName,
      change.result.text,
    ]
  }

  /// An object for each node that has answered.
  public var jsonObjects: [JSONValue] {
    nodes.map { node in
      .object([
        "fleet": .string(fleet.description), "name": .string(node.name.description),
        "active": node.answer.status?.release?.json, "kept": .array(node.kept.map(\.json)),
        "history": .array(node.answer.history.changes.reversed().map(\.json)),
      ])
    }
  }
}
