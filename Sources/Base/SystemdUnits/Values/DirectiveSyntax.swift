/// The values that a directive takes in each version of systemd.
public final class DirectiveSyntax: Sendable {
  private typealias History = [(since: Int, vocabulary: Vocabulary)]

  /// Whether some values need a later version than the directive itself.
  public let dependsOnVersion: Bool
  private let kind: ValueKind
  /// Whether only a part of the value is a path, whose specifiers the samples cannot have found.
  private let hasPathInside: Bool
  /// The first entry also stands for all earlier versions.
  private let history: History

  /// The syntax of each directive in the standard catalogue, by its index.
  private static let all: [DirectiveSyntax?] = {
    let vocabularies = tableRows(DirectiveValueTable.vocabularies).map { Vocabulary(row: $0.dropFirst()) }
    var sections: [String: [Substring: Substring]] = [:]
    for row in tableRows(DirectiveValueTable.directives) {
      let entries = row.dropFirst().map { $0[...].splitOnce(at: "=") }
      sections[row[0]] = Dictionary(uniqueKeysWithValues: entries.map { ($0.head, $0.tail ?? "") })
    }
    return DirectiveCatalogue.standard.directives.map { directive in
      // The table lists a directive under [Service] if it is the same there.
      let homes = directive.sections.contains(.service) ? [.service] : directive.sections + [.service]
      let steps = homes.lazy.compactMap { sections[$0.rawValue]?[directive.name[...]] }.first
      return steps.map { DirectiveSyntax(directive, history: history(from: $0, among: vocabularies)) }
    }
  }()

  /// Returns the syntax of a directive, or `nil` for those of `[Install]`, which only systemctl reads.
  public static func of(_ row: DirectiveCatalogue.Row) -> DirectiveSyntax? { all[Int(row.index)] }

  private init(_ directive: Directive, history: History) {
    self.history = history
    kind = ValueKind(of: directive, isChoice: history.contains { $0.vocabulary.isChoice })
    hasPathInside =
      if case .perDevice = kind { true } else { directive.kind == .input || directive.kind == .output }
    dependsOnVersion = history.count > 1 || kind.dependsOnVersion
  }

  /// Reads steps such as `3,254:7`.
  private static func history(from steps: Substring, among vocabularies: [Vocabulary]) -> History {
    steps.fields(separatedBy: ",").map { step in
      let numbers = step.fields(separatedBy: ":").compactMap { Int($0) }
      return (numbers.count == 1 ? 0 : numbers[0], vocabularies[numbers[numbers.count - 1]])
    }
  }

  /// Whether the directive is a condition or an assertion that tests a path.
  public var isPathCondition: Bool { if case .pathCondition = kind { true } else { false } }

  /// Whether the directive takes exactly one word of its vocabulary.
  public var isChoice: Bool { if case .choice = kind { true } else { false } }

  /// Returns what a version of systemd has answered about the directive.
  public func vocabulary(in version: Int) -> Vocabulary {
    history[history.lastIndex { $0.since <= version } ?? 0].vocabulary
  }

  /// Returns whether a version of systemd expands specifiers in the value, or in the path that it contains.
  public func expandsSpecifiers(in version: Int) -> Bool {
    hasPathInside || vocabulary(in: version).expandsSpecifiers
  }

  /// Returns whether a version of systemd accepts a value that is not empty. If that depends on the host, it does.
  public func accepts(_ value: String, in version: Int) -> Bool {
    if case .unchecked = kind { return true }
    var expanded = value
    if value.utf8.contains(UInt8(ascii: "%")), expandsSpecifiers(in: version) {
      guard let sample = Specifiers.sample(of: value) else { return true }
      expanded = sample
    }
    return kind.accepts(expanded[...], vocabulary: vocabulary(in: version), version: version)
  }

  /// Returns the first version after another that accepts a value.
  public func firstVersion(after version: Int, accepting value: String) -> Int? {
    guard dependsOnVersion, let newest = DirectiveCatalogue.versionsAsked.last, version < newest else {
      return nil
    }
    return (version + 1...newest).first { accepts(value, in: $0) }
  }

  /// Describes the values that a version of systemd accepts. The result completes a sentence that starts with "write".
  public func expectation(in version: Int) -> String {
    kind.expectation(vocabulary: vocabulary(in: version), version: version)
  }
}

extension Directive {
  /// The words that the directive takes in the newest systemd, if they are few.
  public var choices: [String] {
    let row = sections.first.flatMap { DirectiveCatalogue.standard.row(name, in: $0) }
    return row.flatMap(DirectiveSyntax.of)?.vocabulary(in: .max).choices ?? []
  }
}
