internal import Bundles
public import Diagnostics
public import Encodings
public import FleetAccess
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The merged deployment histories of a fleet's nodes.
public struct FleetHistory: Sendable {
  /// A node that has answered.
  private struct Node {
    let name: Name
    let answer: NodeAnswer
    /// The releases that the node can roll back to.
    let keptReleases: [NodeStatus.Release]

    /// A phrase that names the active version and the kept ones.
    var releaseSummary: String {
      let active = answer.status?.release?.version ?? "no release"
      let kept = keptReleases.map(answer.history.label).joined(separator: ", ")
      return "\(active) is active" + (kept.isEmpty ? "" : "; kept for a rollback: \(kept)")
    }
  }

  /// The findings about nodes that cannot be queried.
  public private(set) var report: Report = .init()
  private let fleetName: Name
  private var nodes: [Node] = []

  /// Queries the named nodes for their histories and the releases that they keep.
  public init(querying names: [Name], in fleet: ConnectedFleet) async {
    fleetName = fleet.name
    let selectedNames = Set(names)
    let selectedNodes = fleet.nodes.filter { selectedNames.contains($0.name) }
    let snapshot = await FleetSnapshot(querying: selectedNodes, shell: fleet.shell)
    let resolver = RollbackResolver(fleet: fleet, snapshot: snapshot)
    let keptReleases = await resolver.fetchKeptReleases(on: selectedNodes)
    for node in selectedNodes {
      switch snapshot.answers[node.name] {
      case nil: break
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case .success(let answer): addNode(node, answer: answer, keptReleases: keptReleases[node.name])
      }
    }
  }

  /// Adds a node's history unless the machine has the wrong identity. Warns if its kept releases are unknown.
  private mutating func addNode(_ node: FleetNode, answer: NodeAnswer, keptReleases: [RollbackTarget]?) {
    let identityFindings = node.identityFindings(for: answer)
    report.merge(identityFindings)
    guard !identityFindings.hasErrors else { return }
    if answer.status?.release != nil, keptReleases == nil {
      report.merge(
        node.finding(
          HistoryRules.notKept, message: "cannot list the releases that it keeps",
          help: "run `imagegen-install releases` on the node to see why", severity: .warning))
    }
    let usableReleases = (keptReleases ?? []).filter { $0.details?.problem == nil }.map(\.release)
    nodes.append(Node(name: node.name, answer: answer, keptReleases: usableReleases))
  }

  /// The number of recorded runs, and a line for each group of nodes that run and keep the same versions.
  public var text: String {
    let lines = nodes.grouped(by: \.releaseSummary).map { group in
      terminalSafe("\(group.map(\.name).listed): \(group[0].releaseSummary)")
    }
    let runCount = Set(nodes.flatMap(\.answer.history.changes).map(\.run.id)).count
    return "\(fleetName): \(countPhrase(runCount, noun: "run")) recorded\n"
      + lines.map { "  \($0)\n" }.joined()
  }

  /// The history as a table: a heading, then a row for each run and result, with the latest run first.
  public var rows: [[String]] {
    let changes = nodes.flatMap { node in
      node.answer.history.changes.reversed().map { (node: node.name, change: $0) }
    }
    let runs = changes.grouped(by: \.change.run.id).sorted { $0[0].change.time > $1[0].change.time }
    let rows = runs.flatMap { run in
      run.grouped { Self.cells(of: $0.change) }.map { group -> [String] in
        let change = group[0].change
        return [run[0].change.date] + Self.cells(of: change) + [
          group.map(\.node).listed, change.reason ?? "",
        ]
      }
    }
    let heading = ["TIME", "ACTION", "VERSION", "COMMIT", "OPERATOR", "RESULT", "NODES", ""]
    return rows.isEmpty ? [] : [heading] + rows.map { $0.map(terminalSafe) }
  }

  /// Returns the table cells with the action, version, commit, operator and result of a change.
  private static func cells(of change: NodeChange) -> [String] {
    [
      change.action.rawValue, change.to.version, change.commit?.text ?? "-", change.run.operatorName,
      change.result.text,
    ]
  }

  /// The history as JSON, with an object for each node that has answered.
  public var jsonObjects: [JSONValue] {
    nodes.map { node in
      .object([
        "fleet": .string(fleetName.description),
        "name": .string(node.name.description),
        "active": node.answer.status?.release?.json,
        "kept": .array(node.keptReleases.map(\.json)),
        "history": .array(node.answer.history.changes.reversed().map(\.json)),
      ])
    }
  }
}
