internal import Building
public import Diagnostics

/// What a change does.
public struct Review {
  public enum Format: String, Sendable {
    case text, markdown, json
  }

  let revisions: Revisions
  /// In order of their kinds.
  let changes: [Change]
  /// What cannot be reviewed, and is not known to be changed.
  let passedOver: [Change]

  init(_ revisions: Revisions, changes: [Change] = [], passedOver: [Change] = []) {
    let merged = changes.merged
    (self.revisions, self.passedOver) = (revisions, passedOver)
    self.changes = Change.Kind.allCases.flatMap { kind in merged.filter { $0.kind == kind } }
  }

  /// Text and Markdown are empty if there is nothing to say.
  public func written(as format: Format) -> [UInt8] {
    switch format {
    case .text: Array(text.utf8)
    case .markdown: Array(markdown.utf8)
    case .json: json
    }
  }

  /// Lines for standard error: what was compared, where that is of interest.
  public var talk: [String] {
    let isOfInterest = !changes.isEmpty || revisions.hasBaseMoved
    return passedOver.map(\.line.text) + (isOfInterest ? [revisions.sentence.text] : [])
  }

  public func reaches(_ limit: ReviewLimit) -> Bool {
    changes.contains { limit.kinds.contains($0.kind) || $0.gap.map(limit.gaps.contains) == true }
  }

  /// How much there is of each kind, without those that are none.
  var counts: [(kind: Change.Kind, count: Int)] {
    Change.Kind.allCases.map { kind in
      let own = changes.filter { $0.kind == kind }
      let subjects = own.enumerated().flatMap { kind.countsNodes ? $1.nodes : [$1.subject ?? "\($0)"] }
      return (kind: kind, count: Set(subjects).count)
    }.filter { $0.count > 0 }
  }
}

/// What fails a review, as `--fail-on` names it.
public struct ReviewLimit {
  public static let words = ["error", "warning", "hidden", "operator", "secret"] + ChangeLimit.words

  let kinds: Set<Change.Kind>
  /// A part that is not reviewed may have what the limit is to keep out.
  let gaps: Set<Change.Gap>

  public init(_ word: String) throws(CommandFailure) {
    guard let kind = Change.Kind(rawValue: word), Self.words.contains(word) else {
      let near = Suggestion.nearest(to: word, in: Self.words).map { "did you mean \($0)?" }
      throw .usage(
        "--fail-on does not know \(word)", help: near ?? "use one of " + Self.words.joined(separator: ", "))
    }
    let heavier = ChangeLimit.words.drop { $0 != word }.compactMap(Change.Kind.init(rawValue:))
    // As for `diff`, a fleet with errors reaches every class.
    kinds = Set(
      [.hidden, .operators, .secret].contains(kind)
        ? [kind]
        : [kind, .broken] + heavier + (kind == .warning ? [.error, .lostDependency] : [])
          + (kind == .content ? [.operators, .secret, .nodeGoes, .nodeComes, .nodeRenamed] : []))
    gaps = heavier.isEmpty ? [.findings] : kind == .wipe ? [.nodes] : [.nodes, .systems]
  }
}
