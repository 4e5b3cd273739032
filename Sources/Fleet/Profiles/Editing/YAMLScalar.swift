internal import Encodings
internal import FleetModel

/// Users' words as values of a profile.
public enum YAMLScalar {
  /// What YAML 1.1 or 1.2 would not read as a string.
  private static let keywords: Set<String> = ["null", "true", "false", "yes", "no", "on", "off"]

  /// Whether YAML reads a text without quotes as itself.
  public static func isPlain(_ text: String) -> Bool {
    let isWord: Bool =
      (text.first?.isLetter == true || text.hasPrefix("..")) && !keywords.contains(text.lowercased())
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-./".contains($0)) }
    return isWord || IPAddress(text) != nil && !text.contains(":")
  }

  public static func quoted(_ text: String) -> String {
    String(decoding: JSONValue.string(text).compact, as: UTF8.self)
  }

  /// In quotes where it needs them.
  public static func text(_ text: String) -> String { isPlain(text) ? text : quoted(text) }

  /// Returns the arguments as items of a list in brackets. Profiles read every argument as text, so options, paths and
  /// numbers need no quotes.
  static func items(_ arguments: [String]) -> String {
    arguments.map { argument in
      let isWord =
        argument.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-./=".contains($0)) }
        && !["", "-", "null"].contains(argument)
      return isWord ? argument : quoted(argument)
    }.joined(separator: ", ")
  }
}
