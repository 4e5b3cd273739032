/// A variable or a specifier in a text, which systemd would expand if the text were in a unit file.
struct Expansion {
  enum Kind: Equatable {
    case variable(String)
    case specifier(Character)
  }

  let kind: Kind
  let range: Range<String.Index>

  /// Names that follow a `$` in other languages: in the linker's paths, and in the topics of MQTT and NATS.
  private static let foreignNames: Set<Substring> = ["JS", "KV", "ORIGIN", "SYS"]
  /// Specifiers for directories, which count only at the start of a path.
  private static let directorySpecifiers: String = "CELSTVdht"
  /// Specifiers for names, which count anywhere.
  private static let nameSpecifiers: String = "HINinpu"

  /// Returns the variables in a text. A name counts if it is in capitals or among `declared`.
  static func variables(in text: String, declared: Set<String>) -> [Expansion] {
    guard text.utf8.contains(UInt8(ascii: "$")), !isPasswordHash(text) else { return [] }
    return text.indices.filter { text[$0] == "$" }.compactMap { start in
      let previous = text[..<start].last
      let rest = text[start...].dropFirst()
      let hasBraces = rest.hasPrefix("{")
      let name = rest.dropFirst(hasBraces ? 1 : 0).prefix(while: isNameCharacter)
      guard previous != "\\", previous != "$", name.first?.isNumber == false else { return nil }
      var end = name.endIndex
      if hasBraces {
        let tail = text[end...]
        guard tail.hasPrefix("}") || tail.hasPrefix(":-"), let brace = tail.firstIndex(of: "}") else {
          return nil
        }
        end = text.index(after: brace)
      }
      let isInCapitals = name.contains(where: \.isLetter) && !name.contains(where: \.isLowercase)
      let isWholeText = start == text.startIndex && end == text.endIndex
      // After a letter, `$` may begin the name of an inner class in Java.
      let looksLikeVariable =
        hasBraces ? isInCapitals || isWholeText : isInCapitals && !(previous.map(isNameCharacter) ?? false)
      guard declared.contains(String(name)) || (looksLikeVariable && !foreignNames.contains(name)) else {
        return nil
      }
      return Expansion(kind: .variable(String(name)), range: start..<end)
    }
  }

  /// Returns the specifiers in a text. A text with any other use of `%`, such as a URL or a format, has none.
  static func specifiers(in text: String) -> [Expansion] {
    guard text.utf8.contains(UInt8(ascii: "%")) else { return [] }
    // Among several words, which may be a sentence or a log format, only the start of a path counts.
    let isOneWord = !text.contains(where: \.isWhitespace)
    var specifiers: [Expansion] = []
    for start in text.indices where text[start] == "%" {
      let rest = text[start...].dropFirst()
      guard let letter = rest.first else { return [] }
      let next = rest.dropFirst().first
      let isSpecifier: Bool
      if directorySpecifiers.contains(letter) {
        isSpecifier =
          mayPrecedePath(text[..<start]) && (next == "/" || (next == nil && isOneWord && letter != "d"))
      } else {
        isSpecifier =
          isOneWord && nameSpecifiers.contains(letter) && !(next.map { $0.isLetter || $0.isNumber } ?? false)
      }
      guard isSpecifier else { return [] }
      specifiers.append(Expansion(kind: .specifier(letter), range: start..<rest.dropFirst().startIndex))
    }
    return specifiers
  }

  /// Returns whether a path may begin after this text, as it does after `--socket=`, `unix://` or `-c`.
  private static func mayPrecedePath(_ text: Substring) -> Bool {
    guard let last = text.last else { return true }
    return "=:, ".contains(last) || text.hasSuffix("://") || (text.count == 2 && text.hasPrefix("-"))
  }

  private static func isNameCharacter(_ character: Character) -> Bool {
    character.isASCII && (character.isLetter || character.isNumber || character == "_")
  }

  /// Returns whether the text contains a hash in the format of crypt(5).
  private static func isPasswordHash(_ text: String) -> Bool {
    ["$1$", "$2a$", "$2b$", "$2y$", "$5$", "$6$", "$apr1$", "$argon2", "$pbkdf2", "$scrypt$", "$y$"]
      .contains { text.contains($0) }
  }
}
