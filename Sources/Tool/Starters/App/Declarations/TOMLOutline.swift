internal import Diagnostics

/// The keys of a TOML file, and the values that are strings of one line. The project's own tools judge the rest.
struct TOMLOutline {
  /// By dotted key; `nil` for a table and for other values.
  private var values: [String: String?] = [:]

  init(_ path: String, in project: AppProject) throws(CommandFailure) {
    let plain = { (key: Substring) -> String in
      String(key).filter { !$0.isWhitespace && !"[\"'".contains($0) }
    }
    var (table, isInText): (String, Bool) = ("", false)
    for line in try project.lines(path) {
      defer {
        if (line.ranges(of: "\"\"\"").count + line.ranges(of: "'''").count) % 2 == 1 { isInText.toggle() }
      }
      guard !isInText else { continue }
      let parts: [Substring] = line.split(separator: "=", maxSplits: 1)
      if line.hasPrefix("[") {
        table = plain(line.prefix { $0 != "]" }) + "."
        values.updateValue(nil, forKey: table)
      } else if parts.count == 2 {
        values.updateValue(Self.string(parts[1].stripped), forKey: table + plain(parts[0]))
      }
    }
  }

  subscript(key: String) -> String? { values[key] ?? nil }

  func has(_ key: String) -> Bool { values.keys.contains { $0 == key || $0.hasPrefix(key + ".") } }

  private static func string(_ value: String) -> String? {
    if let match = value.prefixMatch(of: #/'+([^']*)'/#) { return String(match.1) }
    return value.prefixMatch(of: #/"+((?:\\.|[^"\\])*)"/#).map {
      String($0.1).replacing(#/\\(["\\])/#) { String($0.1) }
    }
  }
}
