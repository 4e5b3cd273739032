/// A relative path in an output tree: parts of printable ASCII without `/`, none of them empty, `.`
/// or `..`; at most 1024 bytes.
public struct ArtifactPath: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The path with slashes.
  public let description: String

  /// Checks and takes a path; `nil` when it does not follow the grammar.
  public init?(_ text: String) {
    var (length, dots) = (0, 0)
    var isName: Bool { length > 2 || length > dots }
    for byte in text.utf8 {
      guard (33...126).contains(byte) else { return nil }
      if byte == UInt8(ascii: "/") {
        guard isName else { return nil }
        (length, dots) = (0, 0)
      } else {
        length += 1
        if byte == UInt8(ascii: ".") { dots += 1 }
      }
    }
    guard isName, text.utf8.count <= 1024 else { return nil }
    description = text
  }

  /// The path of `name` below this one; `nil` when the result is none.
  public func appending(_ name: String) -> ArtifactPath? { ArtifactPath(description + "/" + name) }

  public static func < (left: ArtifactPath, right: ArtifactPath) -> Bool {
    left.description < right.description
  }
}
