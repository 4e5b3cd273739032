/// The options that a Nix file sets, each with the lines of its value.
///
/// It reads the form that `NixPrinter` writes and NixOS users know: a binding begins a line, and what belongs to it is
/// indented further. Of a file in another form it makes other options, and never the same ones of two files that differ.
struct NixOutline {
  /// An option's attribute names, without quotes: `networking`, `hosts`, `127.0.0.2`.
  typealias Path = [String]

  var values: [Path: [String]] = [:]
  /// Lines that set nothing: arguments of the module, `inherit`, and what the outline cannot place.
  var others: [String] = []

  init(_ text: String) {
    var sets: [(indent: Int, path: Path)] = []
    var open: (indent: Int, path: Path)?
    var blanks = 0
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      let indent = line.prefix { $0 == " " }.count
      let words = String(line.dropFirst(indent))
      if words.isEmpty {
        blanks += 1
        continue
      }
      defer { blanks = 0 }
      if let binding = open, indent > binding.indent || Self.closes(words) && indent == binding.indent {
        // Empty lines and indentation count where they are part of a text.
        let isText: Bool = values[binding.path]?.first == "''"
        values[binding.path, default: []] +=
          Array(repeating: "", count: blanks) + [isText ? String(line.dropFirst(binding.indent)) : words]
        if indent == binding.indent { open = nil }
        continue
      }
      open = nil
      while let set = sets.last, set.indent >= indent { sets.removeLast() }
      guard let (key, value) = Self.binding(words) else {
        if !Self.closes(words), !words.hasPrefix("#") { others.append(words) }
        continue
      }
      let path = (sets.last?.path ?? []) + Self.names(in: key)
      if value == "{" {
        sets.append((indent, path))
      } else {
        values[path, default: []].append(value)
        if !value.hasSuffix(";") || value.isEmpty { open = (indent, path) }
      }
    }
  }

  /// The options whose values differ, in order.
  func differences(from former: NixOutline) -> [Path] {
    Set(values.keys).union(former.values.keys).filter { values[$0] != former.values[$0] }
      .sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// Whether it sets an option, or one below it.
  func has(_ path: Path) -> Bool { values.keys.contains { $0.starts(with: path) } }

  private static func closes(_ words: String) -> Bool {
    words == "in" || ["}", "]", ")", "''", "in ", "{", ";"].contains { words.hasPrefix($0) }
  }

  /// What is left and right of the sign in `key = value;`, the semicolon included.
  private static func binding(_ words: String) -> (key: String, value: String)? {
    guard !words.hasPrefix("#"), !words.hasPrefix("inherit") else { return nil }
    var isQuoted = false
    guard
      let sign = words.utf8.indices.first(where: { index in
        if words.utf8[index] == UInt8(ascii: "\"") { isQuoted.toggle() }
        return !isQuoted && words.utf8[index] == UInt8(ascii: "=")
      })
    else { return nil }
    let key = words[..<sign]
    guard key.hasSuffix(" ") else { return nil }
    let name = String(key.dropLast())
    guard !names(in: name).isEmpty else { return nil }
    let value = words[words.utf8.index(after: sign)...]
    guard value.isEmpty || value.hasPrefix(" ") else { return nil }
    return (name, String(value.dropFirst()))
  }

  /// The names of `a."b.c".d`; none of what is no attribute path.
  private static func names(in key: String) -> Path {
    var names = [""]
    var isQuoted = false
    for character in key {
      switch character {
      case "\"": isQuoted.toggle()
      case "." where !isQuoted: names.append("")
      case " " where !isQuoted, "(" where !isQuoted: return []
      default: names[names.count - 1].append(character)
      }
    }
    return isQuoted || names == [""] ? [] : names
  }
}
