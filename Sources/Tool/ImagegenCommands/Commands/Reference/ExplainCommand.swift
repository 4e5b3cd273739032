internal import AllRules
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Profiles

/// `imagegen explain` prints the manual's entries for rules and for keys of profiles.
struct ExplainCommand: Command {
  private enum Options {
    static let list: OptionSpec = .init("list", help: "list all rules, or those of a family such as GR")
  }

  static let spec: CommandSpec = .init(
    "explain", summary: "explain a rule or a key of profiles",
    discussion: """
      For a rule: what it finds, why it matters and what to write instead. For a key: where it is allowed, its \
      values, its default and an example. A key that is allowed in several places lists them.
      """,
    operands: [
      OperandSpec(
        "CODE|KEY", .any,
        help: "rule code as shown in a finding, rule name, key such as disk.layout, or `references`")
    ],
    options: [Options.list],
    examples: [
      .init("imagegen explain FL031", "show why two nodes cannot share an address"),
      .init("imagegen explain disk.layout", "list the disk layouts"),
      .init("imagegen explain --list GR", "list the rules for dependencies between units"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = .format

  /// The rules and keys to explain, or the families of rules to list.
  private let words: [String]
  private let listsRules: Bool

  init(_ arguments: ParsedArguments, in session: Session) throws {
    words = arguments.operands
    listsRules = arguments.contains(Options.list)
    guard listsRules || !words.isEmpty else {
      throw CommandFailure.usage(
        "explain needs a rule or a key", help: "run `imagegen explain CODE`, or `imagegen explain --list`")
    }
  }

  func run(in session: Session) throws -> ExitStatus {
    if listsRules { return try listRules(ofFamilies: words, in: session) }
    var pages: [String] = []
    var rules: [JSONValue] = []
    var keys: [JSONValue] = []
    for word in words {
      if let rule = RuleCatalogue.rule(word) {
        pages.append(ManualEntry(rule).text)
        rules.append(makeJSON(forRule: rule))
        continue
      }
      let answer = ProfileManual.search(word)
      guard !answer.meant.isEmpty || !answer.others.isEmpty else { throw makeError(forUnknown: word) }
      pages += makePages(from: answer, for: word)
      keys += (answer.meant + answer.others).map(makeJSON(forKey:))
    }
    let document = JSONValue.object([
      "version": .integer(1), "command": .string("explain"), "rules": .array(rules),
      "keys": keys.isEmpty ? nil : .array(keys),
    ])
    try Console.print(session.format == .json ? document.pretty : Array(pages.joined(separator: "\n").utf8))
    return .done
  }

  /// Prints a line for each rule of the given families, or of all families if none is given.
  private func listRules(ofFamilies families: [String], in session: Session) throws -> ExitStatus {
    let rules = RuleCatalogue.all.filter { rule in
      families.isEmpty || families.contains { rule.code.description.hasPrefix($0.uppercased()) }
    }
    guard !rules.isEmpty else {
      throw CommandFailure.usage(
        "no rule or rule family named \(families[0])", help: "run `imagegen explain --list` to see all")
    }
    let document = JSONValue.object([
      "version": .integer(1), "command": .string("explain"), "rules": .array(rules.map(makeJSON(forRule:))),
    ])
    let lines = rules.map { rule in
      let severity = rule.severity.rawValue
      return "\(rule.code)  \(severity)\(String(repeating: " ", count: 9 - severity.count))\(rule.name)\n"
    }
    try Console.print(session.format == .json ? document.pretty : Array(lines.joined().utf8))
    return .done
  }

  /// Returns the usage error for a word that is no rule and no key, with the nearest name as its help.
  private func makeError(forUnknown word: String) -> CommandFailure {
    let codes = RuleCatalogue.all.map(\.code.description)
    let keys = ProfileManual.keys.flatMap { [$0.description] + $0.path.suffix(1) }
    let nearest = Suggestion.nearest(to: word, in: codes + RuleCatalogue.all.map(\.name) + keys)
    let isCode = Code(parsing: word.uppercased()) != nil
    return .usage(
      isCode ? "no rule named \(word)" : "no rule or profile key named \(word)",
      help: nearest.map { "did you mean \($0)?" })
  }

  /// Returns the JSON object that describes a rule.
  private func makeJSON(forRule rule: Rule) -> JSONValue {
    .object([
      "code": .string(rule.code.description), "name": .string(rule.name),
      "severity": .string(rule.severity.rawValue),
      "finds": .string(rule.finds), "why": .string(rule.why), "example": .string(rule.example),
      "instead": .string(rule.instead),
      "ignoreWhen": rule.ignoreWhen.isEmpty ? nil : .string(rule.ignoreWhen),
      "needs": rule.needs == .root ? .string("root") : nil,
    ])
  }

  /// Returns the pages of the keys that a word means, and a list of the keys that only end with it.
  ///
  /// If the word means no key and one key ends with it, that key gets its page.
  private func makePages(from answer: ProfileManual.Answer, for word: String) -> [String] {
    if answer.meant.isEmpty, answer.others.count == 1 { return answer.others.map { ManualEntry($0).text } }
    guard !answer.others.isEmpty else { return answer.meant.map { ManualEntry($0).text } }
    let width = answer.others.map(\.description.count).max() ?? 0
    let title = answer.meant.isEmpty ? "Keys named \(word)" : "Other keys named \(word)"
    let rows = answer.others.map { key in
      "  " + key.description + String(repeating: " ", count: width + 2 - key.description.count) + key.summary
    }
    return answer.meant.map { ManualEntry($0).text } + [title + "\n" + rows.map { $0 + "\n" }.joined()]
  }

  /// Returns the JSON object that describes a key of profiles.
  private func makeJSON(forKey key: ProfileKey) -> JSONValue {
    .object([
      "key": .string(key.description), "summary": .string(key.summary), "where": .string(key.files),
      "value": .string(key.value), "isRequired": .bool(key.isRequired),
      "keys": key.keys.isEmpty ? nil : .strings(key.keys),
      "default": key.standard.map { .string($0.replacing("`", with: "")) }, "example": .string(key.snippet),
      "effect": key.effect.map { .string($0.replacing("`", with: "")) },
      "merging": key.merging.map(JSONValue.string),
    ])
  }
}
