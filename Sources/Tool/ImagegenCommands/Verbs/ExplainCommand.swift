internal import AllRules
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Profiles

/// `imagegen explain CODE|KEY`.
enum ExplainCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    if session.arguments.flag("list") { return try list(session) }
    guard !session.arguments.operands.isEmpty else {
      throw .usage(
        "explain needs a rule or a key", help: "run `imagegen explain CODE`, or `imagegen explain --list`")
    }
    var pages: [String] = []
    var rules: [JSONValue] = []
    var keys: [JSONValue] = []
    for word in session.arguments.operands {
      if let rule = RuleCatalogue.rule(word) {
        pages.append(ManualEntry(rule).text)
        rules.append(RuleManual.json(rule))
        continue
      }
      let answer = ProfileManual.search(word)
      guard !answer.meant.isEmpty || !answer.others.isEmpty else { throw unknown(word) }
      pages += KeyManual.pages(answer, for: word)
      keys += (answer.meant + answer.others).map(KeyManual.json)
    }
    let document = JSONValue.object([
      "version": .integer(1), "command": .string("explain"), "rules": .array(rules),
      "keys": keys.isEmpty ? nil : .array(keys),
    ])
    try Console.print(session.format == .json ? document.pretty : Array(pages.joined(separator: "\n").utf8))
    return .done
  }

  /// All rules, or those of some families, a line each.
  private static func list(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let families = session.arguments.operands
    let rules = RuleCatalogue.all.filter { rule in
      families.isEmpty || families.contains { rule.code.description.hasPrefix($0.uppercased()) }
    }
    guard !rules.isEmpty else {
      throw .usage(
        "no rule or rule family named \(families[0])", help: "run `imagegen explain --list` to see all")
    }
    let document = JSONValue.object([
      "version": .integer(1), "command": .string("explain"), "rules": .array(rules.map(RuleManual.json)),
    ])
    let lines = rules.map { rule in
      let severity = rule.severity.rawValue
      return "\(rule.code)  \(severity)\(String(repeating: " ", count: 9 - severity.count))\(rule.name)\n"
    }
    try Console.print(session.format == .json ? document.pretty : Array(lines.joined().utf8))
    return .done
  }

  private static func unknown(_ word: String) -> CommandFailure {
    let codes = RuleCatalogue.all.map(\.code.description)
    let keys = ProfileManual.keys.flatMap { [$0.description] + $0.path.suffix(1) }
    let nearest = Suggestion.nearest(to: word, in: codes + RuleCatalogue.all.map(\.name) + keys)
    let isCode = Code(parsing: word.uppercased()) != nil
    return .usage(
      isCode ? "no rule named \(word)" : "no rule or profile key named \(word)",
      help: nearest.map { "did you mean \($0)?" })
  }
}

private enum RuleManual {
  static func json(_ rule: Rule) -> JSONValue {
    .object([
      "code": .string(rule.code.description), "name": .string(rule.name),
      "severity": .string(rule.severity.rawValue),
      "finds": .string(rule.finds), "why": .string(rule.why), "example": .string(rule.example),
      "instead": .string(rule.instead),
      "ignoreWhen": rule.ignoreWhen.isEmpty ? nil : .string(rule.ignoreWhen),
      "needs": rule.needs == .root ? .string("root") : nil,
      "splitFrom": rule.splitFrom.map { .string($0.description) },
    ])
  }
}

private enum KeyManual {
  /// The keys that a word means, then those that only end with it. One of these alone is what was meant.
  static func pages(_ answer: ProfileManual.Answer, for word: String) -> [String] {
    if answer.meant.isEmpty, answer.others.count == 1 { return answer.others.map(page) }
    guard !answer.others.isEmpty else { return answer.meant.map(page) }
    let width = answer.others.map(\.description.count).max() ?? 0
    let title = answer.meant.isEmpty ? "Keys named \(word)" : "Other keys named \(word)"
    let rows = answer.others.map { key in
      "  " + key.description + String(repeating: " ", count: width + 2 - key.description.count) + key.summary
    }
    return answer.meant.map(page) + [title + "\n" + rows.map { $0 + "\n" }.joined()]
  }

  private static func page(_ key: ProfileKey) -> String { ManualEntry(key).text }

  static func json(_ key: ProfileKey) -> JSONValue {
    .object([
      "key": .string(key.description), "summary": .string(key.summary), "where": .string(key.files),
      "value": .string(key.value), "isRequired": .bool(key.isRequired),
      "keys": key.keys.isEmpty ? nil : .strings(key.keys),
      "default": key.standard.map { .string($0.replacing("`", with: "")) }, "example": .string(key.snippet),
      "effect": key.effect.map { .string($0.replacing("`", with: "")) },
      "merging": key.merging.map(JSONValue.string),
      "changes": key.description == CompatibilityManual.key ? versionChanges : nil,
    ])
  }

  private static var versionChanges: JSONValue {
    .array(
      CompatibilityManual.entries.map { entry in
        .object([
          "since": .string(entry.version.description), "situation": .string(entry.situation),
          "before": .string(entry.before), "after": .string(entry.after),
        ])
      })
  }
}
