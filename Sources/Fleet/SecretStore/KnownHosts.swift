internal import Encodings
public import FleetModel

/// Lines of an ssh `known_hosts` file (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT).
public enum KnownHosts {
  /// The line, with its line feed, that makes ssh trust a host key.
  ///
  /// - Parameters:
  ///   - names: host names and aliases, as ssh is called with.
  ///   - addresses: the host's addresses.
  ///   - port: where sshd listens; a port other than 22 is part of each name.
  ///   - alias: a further name, which has no port.
  ///   - publicKey: the text of a file such as `ssh_host_ed25519_key.pub`.
  /// - Returns: `nil` when there is no name at all, when a name has a character that means something
  ///   in the file, or when the text is not one public key.
  public static func line(
    names: [String], addresses: [IPAddress], port: Int = 22, alias: String? = nil, publicKey: String
  ) -> String? {
    guard let key = keyWords(of: publicKey), names.allSatisfy({ isPlain($0) || IPAddress($0) != nil }) else {
      return nil
    }
    var patterns = (names + addresses.map(\.description)).map { pattern($0, port: port) }
    if let alias, !patterns.contains(alias) { patterns.append(alias) }
    return patterns.isEmpty ? nil : "\(patterns.joined(separator: ",")) \(key)\n"
  }

  static func pattern(_ host: String, port: Int) -> String { port == 22 ? host : "[\(host)]:\(port)" }

  /// Type and key, without the comment.
  private static func keyWords(of line: String) -> String? {
    let lines = line.split(whereSeparator: \.isNewline)
    guard lines.count == 1, let words = lines.first?.split(separator: " "), words.count >= 2,
      let bytes = Base64.decode(Array(words[1].utf8)),
      // A key begins with its type (RFC 4253, 6.6), and the shortest is Ed25519's.
      bytes.count >= 51, bytes.dropFirst(4).prefix(Int(bytes[3])).elementsEqual(words[0].utf8)
    else { return nil }
    return "\(words[0]) \(words[1])"
  }

  /// Neither a pattern (`*`, `?`, `!`), a list (`,`), a hash (`|`), a marker (`@`) nor a comment.
  private static func isPlain(_ name: String) -> Bool {
    !name.isEmpty
      && name.utf8.allSatisfy {
        (48...57).contains($0) || (65...90).contains($0) || (97...122).contains($0) || $0 == 45 || $0 == 46
          || $0 == 95
      }
  }
}
