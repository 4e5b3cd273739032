internal import Diagnostics
internal import FleetModel
internal import Profiles

/// A quick way to the findings in one profile of a large fleet: checking a single node that has the profile.
struct Preview {
  /// A smaller fleet is checked as a whole without a noticeable wait.
  private static let minimumNodeCount: Int = 16

  private let node: Name
  /// The messages that the node alone causes, and the whole fleet does not, such as that another node is unknown.
  private var falseAlarms: Set<String> = []

  /// Prepares the previews of a text from an examination of its whole fleet. Returns `nil` if it needs none.
  init?(of around: Surroundings, after whole: Examination) {
    guard whole.roster.count >= Self.minimumNodeCount,
      let node = Self.node(using: around.document, in: whole.roster)
    else { return nil }
    self.node = node
    falseAlarms = Set(findings(in: around).map(\.message)).subtracting(whole.findings.map(\.message))
  }

  /// Returns the findings in the text that do not depend on other nodes.
  func findings(in around: Surroundings) -> [Finding] {
    Examination(around, only: node).findings.filter {
      $0.location.uri == around.document.uri && !falseAlarms.contains($0.message)
    }
  }

  private static func node(using document: Document, in roster: [NodeEntry]) -> Name? {
    guard case .profile(let kind, _)? = document.place.profile else { return nil }
    let name = document.place.path.split(separator: "/").last.flatMap {
      Name(String($0.prefix { $0 != "." }))
    }
    let entry = roster.first { entry in
      switch kind {
      case .fleet: true
      case .node: entry.name.value == name
      case .role: entry.roles.contains { $0 == name }
      case .service: entry.services.contains { $0 == name }
      }
    }
    return entry?.name.value
  }
}
