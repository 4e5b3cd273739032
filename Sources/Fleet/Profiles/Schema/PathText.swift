/// The spellings of a path in a profile, and the reasons to refuse one.
enum PathText {
  /// Returns the path without doubled slashes and `.` components. A final slash stays.
  static func normalized(_ path: String) -> String {
    let directory = normalizedDirectory(path)
    let endsInDirectory = path.hasSuffix("/") || path.hasSuffix("/.")
    return endsInDirectory && !directory.hasSuffix("/") ? directory + "/" : directory
  }

  /// Returns the path without doubled slashes, `.` components and a final slash.
  static func normalizedDirectory(_ path: String) -> String {
    let components = path.split(separator: "/").filter { $0 != "." }
    if path.hasPrefix("/") { return "/" + components.joined(separator: "/") }
    return components.isEmpty ? path : components.joined(separator: "/")
  }

  /// Returns the path of a URL with its inner spaces and non-ASCII letters percent-encoded, as a browser sends it.
  static func percentEncoded(_ path: String) -> String {
    guard Grammar.text.accepts(path), path.last?.isWhitespace == false else { return path }
    return path.utf8.map { byte in
      (33...126).contains(byte)
        ? String(Unicode.Scalar(byte)) : "%" + String(byte, radix: 16, uppercase: true)
    }.joined()
  }

  /// Returns why a path on a node is refused although it starts with a slash.
  static func refusal(of path: String) -> ScalarType.Refusal? {
    guard path.hasPrefix("/") else { return nil }
    if let refusal = characterRefusal(of: path) { return refusal }
    let components = path.split(separator: "/").filter { $0 != "." }
    if components.isEmpty {
      return .init(cause: "is the root directory", help: "use a path below it")
    }
    if components.contains("..") {
      return .init(
        cause: "contains `..`, whose meaning depends on links", help: "write the path without `..`")
    }
    if path.utf8.count > 1024 || components.contains(where: { $0.utf8.count > 255 }) {
      return .init(cause: "is too long", help: "use at most 1024 bytes, and at most 255 between two slashes")
    }
    guard normalized(path).hasSuffix("/") else { return nil }
    return .init(
      cause: "ends with a slash, but must name a file", help: "add the name of the file, or remove the slash")
  }

  /// Returns why a path is refused if it contains a character that imagegen does not support.
  static func characterRefusal(of path: String) -> ScalarType.Refusal? {
    // `Repair` explains line breaks, and spaces at either end.
    guard Grammar.text.accepts(path), path.first?.isWhitespace == false, path.last?.isWhitespace == false,
      let character = path.first(where: { $0 == " " || !$0.isASCII })
    else { return nil }
    return .init(
      cause:
        "contains \(character == " " ? "a space" : "`\(character)`"), which imagegen does not support in a path",
      help: "rename it with ASCII characters and no spaces, or use a symbolic link that has such a name")
  }
}
