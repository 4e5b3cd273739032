/// Help for values that a key refuses, but that a directive under `unit` takes.
enum UnitHabits {
  private static let dependencyDirectives: [String: [String]] = [
    "requires": ["Requires", "After"], "wants": ["Wants", "After"], "after": ["After"],
  ]

  /// Returns the help for a text that the key has refused, or `nil` if no directive would take it.
  static func help(for text: String, of key: String) -> String? {
    let name = ListOperator.split(key).name
    if name == "writes" { return help(forWritablePath: text) }
    guard let directives = dependencyDirectives[name], Grammar.hasUnitSuffix(text),
      Grammar.isEscapedUnitName(text)
    else { return nil }
    let entries = directives.map { "\($0): \(YAMLScalar.text(text))" }.joined(separator: ", ")
    let advice = "write `unit: {Unit: {\(entries)}}` for a unit of the host"
    let service = String(text.dropLast(".service".count))
    guard text.hasSuffix(".service"), Grammar.name.accepts(service) else { return advice }
    return advice + ", or `\(service)` for a service of the fleet"
  }

  private static func help(forWritablePath path: String) -> String? {
    guard path.hasPrefix("/"), PathText.characterRefusal(of: path) != nil,
      !path.contains(where: "\"'\\".contains)
    else { return nil }
    let word = path.replacing("%", with: "%%")
    return
      "rename the directory, or create it yourself and write `unit: {Service: {ReadWritePaths: '\"\(word)\"'}}`"
  }
}
