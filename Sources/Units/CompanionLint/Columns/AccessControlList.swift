/// The text form of POSIX access control lists, as described in acl(5).
enum AccessControlList {
  /// Returns whether any version of systemd-tmpfiles reads the text, provided that its users and groups exist.
  static func isWellFormed(_ text: String) -> Bool {
    var rest = text.prefix { $0 != "#" }.drop(while: isSeparator)
    repeat {
      guard skipEntry(in: &rest) else { return false }
      rest = rest.drop(while: isSeparator)
    } while !rest.isEmpty
    return true
  }

  /// Skips an entry such as `group:adm:r-x`, and returns whether it is valid. Debian 12 does not need the first colon.
  private static func skipEntry(in text: inout Substring) -> Bool {
    skip(["default:", "d:"], in: &text)
    let hasName = skip(["user", "u", "group", "g"], in: &text)
    guard hasName || skip(["mask", "m", "other", "o"], in: &text) else { return false }
    text = text.drop(while: \.isWhitespace)
    skip([":"], in: &text)
    if hasName { text = text.drop { $0 != ":" && !isSeparator($0) } }
    guard skip([":"], in: &text) || !hasName else { return false }
    let permissions = text.prefix { !isSeparator($0) }
    text = text[permissions.endIndex...]
    return arePermissions(permissions)
  }

  /// Skips the first of these prefixes that the text has, and returns whether it had one.
  @discardableResult private static func skip(_ prefixes: [String], in text: inout Substring) -> Bool {
    guard let prefix = prefixes.first(where: { text.hasPrefix($0) }) else { return false }
    text = text.dropFirst(prefix.count)
    return true
  }

  private static func isSeparator(_ character: Character) -> Bool {
    character == "," || character.isWhitespace
  }

  private static func arePermissions(_ text: Substring) -> Bool {
    let letters = text.filter { $0 != "-" }
    return (1...3).contains(text.count) && letters.allSatisfy("rwxX".contains)
      && Set(letters.lowercased()).count == letters.count
  }
}
