internal import Digests
internal import Encodings

/// A public ssh key, from a line such as those of `access`.
public struct LoginKey: Sendable {
  /// In Base64, without its type.
  public let digits: String
  /// As `ssh-keygen -l` prints it.
  public let fingerprint: String
  /// The fingerprint, and the comment if there is one.
  public let label: String

  public init(_ line: String) {
    let words: [Substring] = line.split(separator: " ", maxSplits: 2)
    digits = String(words.dropFirst().first ?? "")
    let digest: [UInt8] = Base64.standard(SHA256.digest(of: Base64.decode(Array(digits.utf8)) ?? []).bytes)
    fingerprint = "SHA256:" + String(decoding: digest.prefix { $0 != 61 }, as: UTF8.self)
    label = ([fingerprint] + words.dropFirst(2).map(String.init)).joined(separator: " ")
  }
}

extension Access {
  /// The lines of the keys that may become root. Boot images and installers admit these, and not those of `users`.
  public var allKeys: [Sourced<String>] { authorizedKeys + admins.flatMap(\.keys) }
}
