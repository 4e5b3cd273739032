/// Parses values as systemd does. Each function returns `nil` or `false` for a text that systemd rejects.
public enum ValueReading {
  /// Parses a boolean (systemd.syntax(7)).
  public static func boolean(_ text: String) -> Bool? {
    // Nearly all booleans are spelt like this, which saves converting their case.
    if text == "yes" || text == "true" { return true }
    guard text.utf8.count <= 5 else { return nil }
    switch text.lowercased() {
    case "no", "false", "0", "n", "f", "off": return false
    case "1", "yes", "y", "true", "t", "on": return true
    default: return nil
    }
  }

  /// Returns whether a word names the local host. systemd accepts any case, and a final dot.
  public static func isLocalHostName(_ word: some StringProtocol) -> Bool {
    let name = "." + (word.hasSuffix(".") ? word.dropLast() : word[...]).lowercased()
    return name.hasSuffix(".localhost") || name.hasSuffix(".localhost.localdomain")
  }

  /// Returns whether a path is relative on every host, whatever its specifiers stand for.
  public static func isRelativePath(_ path: String) -> Bool {
    guard path.utf8.first == UInt8(ascii: "%") else { return path.utf8.first != UInt8(ascii: "/") }
    // A longer start, as in `%{bindir}/a` or `%%PREFIX%%/a`, is probably a placeholder that a build replaces.
    let start = path.prefix { $0 != "/" }
    return start.utf8.count <= 2 && Specifiers.sample(of: String(start)) != nil
  }
}
