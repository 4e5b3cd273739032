internal import FleetModel
internal import Profiles

/// Users' words as parts of a profile.
enum ProfileText {
  /// Text that YAML reads as itself.
  static func scalar(_ text: String) -> String {
    YAMLScalar.isPlain(text) ? text : "'" + text.replacing("'", with: "''") + "'"
  }

  /// A name that resembles a text.
  ///
  /// - Parameter stem: Goes first if the text does not begin with a letter.
  static func name(like text: String, stem: String) -> String {
    guard Name(text) == nil else { return text }
    let words = text.lowercased().prefix(50).split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    return ((words.first?.first?.isLetter == true ? [] : [stem[...]]) + words).joined(separator: "-")
  }

  /// A key and its entries after an empty line; nothing without entries.
  static func mapping(_ key: String, _ entries: [(String, String)], comment: String? = nil) -> String {
    guard !entries.isEmpty else { return "" }
    let lines = entries.map { "  \(scalar($0)): \($1)\n" }
    return "\n" + (comment.map { "# \($0)\n" } ?? "") + key + ":\n" + lines.joined()
  }
}
