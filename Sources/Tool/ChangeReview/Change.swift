internal import Building
internal import Encodings

/// One thing that a change does: a line of the review.
struct Change: Hashable {
  /// In the order of the review. The raw values are those of the JSON document.
  enum Kind: String, CaseIterable {
    case broken = "fails-check"
    case error, warning, hidden
    case noLongerStarts = "no-longer-starts"
    case nowStarts = "now-starts"
    case lostDependency = "lost-dependency"
    case failure, exposure, time
    case nodeGoes = "node-removed"
    case nodeComes = "node-added"
    case nodeRenamed = "node-renamed"
    case operators = "operator"
    case secret
    case wipe, reboot, port, restart, reload, content
    case notReviewed = "not-reviewed"

    /// The kind for one of `diff`'s classes.
    init(_ limit: ChangeLimit) { self = Kind(rawValue: limit.word) ?? .content }

    /// What follows a number in the headline, for one and for several.
    var words: (one: String, several: String) {
      switch self {
      case .broken: ("fleet fails check", "fleets fail check")
      case .error: ("new error", "new errors")
      case .warning: ("new warning", "new warnings")
      case .hidden: ("finding is hidden", "findings are hidden")
      case .noLongerStarts: ("unit no longer starts", "units no longer start")
      case .nowStarts: ("unit now starts", "units now start")
      case .lostDependency: ("dependency is lost", "dependencies are lost")
      case .failure: ("failure reaches further", "failures reach further")
      case .exposure: ("sandbox is weaker", "sandboxes are weaker")
      case .time: ("boot time changes", "boot times change")
      case .nodeGoes: ("node is removed", "nodes are removed")
      case .nodeComes: ("node is added", "nodes are added")
      case .nodeRenamed: ("node is renamed", "nodes are renamed")
      case .operators: ("operator changes", "operators change")
      case .secret: ("change in a store", "changes in stores")
      case .wipe: ("node needs a wipe", "nodes need a wipe")
      case .reboot: ("node needs a reboot", "nodes need a reboot")
      case .port: ("node has network or login changes", "nodes have network or login changes")
      case .restart: ("node restarts units", "nodes restart units")
      case .reload: ("node reloads units", "nodes reload units")
      case .content: ("node has file changes", "nodes have file changes")
      case .notReviewed: ("part is not reviewed", "parts are not reviewed")
      }
    }

    /// Whether the headline counts nodes, and not lines.
    var countsNodes: Bool {
      [.nodeGoes, .nodeComes, .nodeRenamed].contains(self) || ChangeLimit(rawValue) != nil
    }
  }

  /// What nobody can rule out because a part was not reviewed.
  enum Gap {
    case findings, nodes
    /// Any effect on nodes except a wipe, which imagegen never does to those of a user's own flake.
    case systems
  }

  let kind: Kind
  let sentence: Sentence
  /// The same for programs.
  let facts: JSONValue
  var place: Place?
  /// As `FLEET/NODE`; none for units in files.
  var nodes: [String] = []
  /// What the headline counts once, however many lines are about it.
  var subject: String?
  var gap: Gap?

  init(_ kind: Kind, _ sentence: Sentence, at place: Place? = nil, _ facts: KeyValuePairs<String, JSONValue?>)
  {
    (self.kind, self.sentence, self.place, self.facts) = (kind, sentence, place, .object(facts))
  }

  static func notReviewed(_ path: String, _ reason: Sentence, gap: Gap? = nil) -> Change {
    let shown = path.isEmpty ? "." : path
    var change = Change(
      .notReviewed, "\(name: shown) is not reviewed: \(reason)",
      ["path": .string(shown), "reason": .string(reason.text)])
    change.gap = gap
    return change
  }

  func on(_ nodes: [String]) -> Change {
    var change = self
    change.nodes = nodes
    return change
  }

  /// The whole line.
  var line: Sentence {
    nodes.isEmpty ? "\(sentence)\(at: place)" : "\(names: nodes): \(sentence)\(at: place)"
  }
}

extension [Change] {
  /// Each change once, with all the nodes that share it.
  var merged: [Change] {
    var merged: [Change] = []
    var places: [Change: Int] = [:]
    for change in self {
      let place = places[change.on([])] ?? merged.count
      if place == merged.count { merged.append(change.on([])) }
      places[change.on([])] = place
      merged[place].nodes += change.nodes
    }
    return merged.map { $0.on(Set($0.nodes).sorted()) }
  }
}
