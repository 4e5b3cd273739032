internal import Encodings

/// Writes a JSON value as YAML in block style, which means the same in YAML 1.1 and 1.2.
///
/// Every text is in double quotes, so that no reader takes it for another type, and a node can put a secret into it.
enum YAMLWriter {
  /// The words that some version of YAML does not read as a text.
  private static let reservedWords: Set<String> = [
    "y", "n", "yes", "no", "on", "off", "true", "false", "null",
  ]

  static func text(of value: JSONValue) -> String { lines(of: value).map { $0 + "\n" }.joined() }

  private static func lines(of value: JSONValue) -> [String] {
    if let members = value.members, !members.isEmpty {
      return members.flatMap { member -> [String] in
        let inner = lines(of: member.value)
        guard isBlock(member.value) else { return ["\(key(member.key)): \(inner[0])"] }
        return ["\(key(member.key)):"] + inner.map { "  " + $0 }
      }
    }
    if let elements = value.elements, !elements.isEmpty {
      return elements.flatMap { element in
        lines(of: element).enumerated().map { ($0.offset == 0 ? "- " : "  ") + $0.element }
      }
    }
    return [value.text.map(quoted) ?? String(decoding: value.compact, as: UTF8.self)]
  }

  private static func isBlock(_ value: JSONValue) -> Bool {
    value.members?.isEmpty == false || value.elements?.isEmpty == false
  }

  private static func key(_ text: String) -> String {
    let isWord =
      text.first?.isLetter == true
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-./".contains($0)) }
    return isWord && !reservedWords.contains(text.lowercased()) ? text : quoted(text)
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar.value {
      case 0x22, 0x5c: result += "\\" + String(scalar)
      case 0x0a: result += "\\n"
      // YAML forbids these characters, or takes them for line breaks.
      case 0..<0x20, 0x7f...0x9f, 0x2028, 0x2029, 0xfeff, 0xfffe, 0xffff:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
