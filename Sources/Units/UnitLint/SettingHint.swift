import Diagnostics
import SystemdUnits
import UnitGraphs

/// The line of `.imagegen.yaml` that settles a finding which is false for one project.
struct SettingHint {
  private let condition: String
  private let setting: String

  var text: String { "\(condition), add to .imagegen.yaml: lint: {\(setting)}" }

  /// `nil` where nobody can mean what the rule finds.
  init?(lowering rule: Rule) {
    guard rule.severity == .warning || rule.severity == .error && !rule.ignoreWhen.isEmpty else { return nil }
    (condition, setting) = ("to allow it", "severity: {\(rule.code): note}")
  }

  /// Returns `nil` unless the file is in a copy or a backup, whose findings are likely to be of no interest.
  init?(ignoringCopyAround file: String) {
    guard let directory = CopiedDirectory.containing(file) else { return nil }
    condition = "if \(directory) is only a copy"
    setting = "ignore-in: {\(Self.scalar(directory + "/**")): [all]}"
  }

  /// For what only the installation shows: the file's name, or a value.
  init?(
    _ finding: Diagnostic, of entry: UnitRule, in source: UnitSource, _ unit: LoadedUnit,
    path: @autoclosure () -> String?
  ) {
    for case .restsOnFileName(let kind) in entry.traits {
      guard let path = path(), let name = kind.name(of: unit) else { return nil }
      condition = "if the file is installed as \(name)"
      setting = "installed-as: {\(Self.scalar(path)): \(Self.scalar(name))}"
      return
    }
    guard entry.traits.contains(.judgesValue), let span = finding.span,
      let word = Self.placeholder(in: source.bytes[Int(span.start)..<Int(span.end)].prefix(1024))
    else { return nil }
    (condition, setting) = ("if a build replaces \(word)", "placeholders: [\(Self.scalar(word))]")
  }

  /// A word in capitals with the marks around it. That of `NAME=` is a variable's own name.
  private static func placeholder(in bytes: ArraySlice<UInt8>) -> String? {
    let whole: String = String(decoding: bytes, as: UTF8.self)
    let text: Substring = whole.firstIndex(of: "=").map { whole[$0...] } ?? whole[...]
    guard let word = Placeholders.capitals(in: text), word != "PATH" else { return nil }
    let isMark: (Character) -> Bool = { "$:%{}#^~!<>[]()".contains($0) }
    let before: [Character] = text[..<word.startIndex].reversed().prefix(while: isMark).reversed()
    return String(before) + word + text[word.endIndex...].prefix(while: isMark)
  }

  private static func scalar(_ text: String) -> String {
    let isPlain: Bool =
      text.first?.isLetter == true && text.allSatisfy { $0.isLetter || $0.isNumber || "./_-@".contains($0) }
    return isPlain ? text : "'" + text.replacing("'", with: "''") + "'"
  }
}
