public import Diagnostics
public import Profiles
internal import UnitLint

/// What `imagegen explain` and editors show of a rule or a key: a title, then sections.
public struct ManualEntry: Sendable {
  private struct Section {
    let title: String
    let text: String
    var isCode = false
  }

  private let title: String
  private var sections: [Section]

  public init(_ rule: Rule) {
    title = "\(rule.code) \(rule.name) (\(rule.severity.rawValue))"
    sections = [
      Section(title: "What it finds", text: rule.finds), Section(title: "Why it matters", text: rule.why),
      Section(title: "Example", text: rule.example, isCode: true),
      Section(title: "Use instead", text: rule.instead, isCode: true),
    ]
    if !rule.ignoreWhen.isEmpty { add("When to ignore it", rule.ignoreWhen) }
    if rule.severity != .note, ProtectedRules.contains(rule.code) {
      add("Always shown", "It protects a disk, data or a secret, so no setting hides it in a fleet.")
    }
    if rule.needs == .root { add("Needs a root", "It runs only with --root, --all, --node or --closed.") }
    if UnitLintRules.tastes.contains(rule.code) {
      add("On request", "Outside a fleet, lint shows it only if you select it or give it a severity.")
    }
  }

  public init(_ key: ProfileKey) {
    title = key.description
    sections = []
    add("What it sets", key.summary)
    add("Where", key.files)
    add("Value", key.value + (key.isRequired ? " (required)" : ""))
    if !key.keys.isEmpty { add("Keys", key.keys.joined(separator: ", ")) }
    if let merging = key.merging { add("Merging", merging) }
    if let standard = key.standard { add("Default", standard.replacing("`", with: "")) }
    if let effect = key.effect { add("Effect", effect.replacing("`", with: "")) }
    sections.append(Section(title: "Example", text: key.snippet, isCode: true))
  }

  public var text: String {
    title + "\n"
      + sections.map { "\n\($0.title)\n\($0.isCode ? Self.indented($0.text) : $0.text)\n" }.joined()
  }

  public var markdown: String {
    let blocks = sections.map { "**\($0.title):**" + ($0.isCode ? "\n```\n\($0.text)\n```" : " " + $0.text) }
    return (["### " + title] + blocks).joined(separator: "\n\n")
  }

  private mutating func add(_ title: String, _ text: String) {
    sections.append(Section(title: title, text: text))
  }

  private static func indented(_ text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { "    " + $0 }.joined(separator: "\n")
  }
}
