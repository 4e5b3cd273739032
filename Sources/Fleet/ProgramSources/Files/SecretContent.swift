internal import FleetModel

/// Tells files that should not be given to every user of every node.
public enum SecretContent {
  /// How many bytes of a file are looked at.
  public static let length = 64 << 10
  static let environmentFile: String = "a .env file"

  /// What secret a file is; `nil` for others.
  ///
  /// - Parameter names: Its file name, and that of a link to it.
  public static func kind(of start: [UInt8], names: [String]) -> String? {
    if names.contains(where: isEnvironment) { return environmentFile }
    if names.contains(where: { $0.hasSuffix(".p12") || $0.hasSuffix(".pfx") }) { return "a key store" }
    // Programs have keys for their own tests compiled in.
    guard !start.prefix(PayloadContent.length).contains(0) else { return nil }
    if hasPrivateKey(start) { return "a private key" }
    let isVariables = names.contains { ($0.hasSuffix(".env") || $0 == ".envrc") && !isExample($0) }
    return isVariables && setsSecret(start) ? environmentFile : nil
  }

  /// `.env` and `.env.production`, but not `.env.example`.
  static func isEnvironment(_ name: String) -> Bool {
    (name == ".env" || [".env.", ".env-", ".env_"].contains(where: name.hasPrefix)) && !isExample(name)
  }

  private static func isExample(_ name: String) -> Bool {
    name.lowercased().split(whereSeparator: ".-_".contains).contains {
      ["example", "sample", "template", "tmpl", "dist", "schema"].contains($0)
    }
  }

  private static func setsSecret(_ text: [UInt8]) -> Bool {
    text.split(separator: 10).contains { line in
      let parts = line.split(separator: UInt8(ascii: "="), maxSplits: 1)
      return parts.count == 2 && line.first != UInt8(ascii: "#") && parts[1].count > 3
        && !parts[1].contains(UInt8(ascii: "$"))
        && SecretName(String(decoding: parts[0], as: UTF8.self)).isSecret
    }
  }

  /// PEM and its like for OpenSSH and PGP, also inside JSON; age; PuTTY. Code that only names a header has no key behind it.
  private static func hasPrivateKey(_ text: [UInt8]) -> Bool {
    let marks = ["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----", "AGE-SECRET-KEY-1", "Private-Lines:"]
    var index = 0
    while index < text.count {
      if text[index] == UInt8(ascii: "P") || text[index] == UInt8(ascii: "A"),
        let mark = marks.first(where: { text[index...].starts(with: $0.utf8) }),
        !text[..<index].suffix(20).split(separator: UInt8(ascii: "-")).contains(where: {
          $0.starts(with: "END ".utf8)
        }), hasEncodedLine(text[(index + mark.utf8.count)...].prefix(200))
      {
        return true
      }
      index += 1
    }
    return false
  }

  private static func hasEncodedLine(_ text: ArraySlice<UInt8>) -> Bool {
    text.split { !((48...57).contains($0) || (65...90).contains($0 & ~32) || $0 == 43 || $0 == 47) }
      .contains { $0.count >= 56 }
  }
}
