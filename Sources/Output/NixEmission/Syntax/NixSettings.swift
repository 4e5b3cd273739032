/// The options that a module written by hand sets, however it is laid out. Sets that are the argument of a function, such as
/// `lib.mkIf`, count as one value.
struct NixSettings {
  struct Setting {
    let option: [String]
    /// As written, without the semicolon.
    let value: String
    let line: Int
  }

  private(set) var all: [Setting] = []

  init(_ bytes: [UInt8]) {
    let ranges = Self.tokens(bytes)
    let words = ranges.map { String(decoding: bytes[$0], as: UTF8.self) }
    var sets: [[String]] = []
    var names: [String] = []
    var (index, line, counted) = (0, 1, 0)
    while index + 1 < words.count {
      let word = words[index]
      index += 1
      switch word {
      case "{": sets.append([])
      case "}": _ = sets.popLast()
      case ".": break
      case "=" where words[index] == "{":
        sets.append(names)
        index += 1
      case "=":
        let end = Self.endOfValue(words[index...])
        line += bytes[counted..<ranges[index].lowerBound].count { $0 == 10 }
        counted = ranges[index].lowerBound
        // Outside every set it is a binding of `let`.
        if end > index, (1...64).contains(sets.count) {
          let option = sets.flatMap(\.self) + names
          let value = String(decoding: bytes[counted..<ranges[end - 1].upperBound], as: UTF8.self)
          all.append(
            Setting(
              option: option.first == "config" ? Array(option.dropFirst()) : option, value: value, line: line)
          )
        }
        index = end
      default:
        if index < 2 || words[index - 2] != "." { names = sets.isEmpty ? ["let"] : [] }
        names.append(word.hasPrefix("\"") ? String(word.dropFirst().dropLast()) : word)
      }
    }
  }

  /// The index of the semicolon after a value; `with`, `assert` and `let` have their own.
  private static func endOfValue(_ words: ArraySlice<String>) -> Int {
    var (depth, owed) = (0, 0)
    for index in words.indices {
      switch words[index] {
      case "{", "[", "(", "let": depth += 1
      case "}", "]", ")", "in": depth -= 1
      case "with", "assert": if depth == 0 { owed += 1 }
      case ";" where depth <= 0:
        if owed == 0 { return index }
        owed -= 1
      default: break
      }
    }
    return words.endIndex
  }

  /// Names, signs and whole strings, without comments.
  private static func tokens(_ bytes: [UInt8]) -> [Range<Int>] {
    var tokens: [Range<Int>] = []
    // What closes each open string, and each brace inside one.
    var open: [String] = []
    var (index, start) = (0, 0)
    func take(_ text: String) -> Bool {
      guard bytes[index...].starts(with: text.utf8) else { return false }
      index += text.utf8.count
      return true
    }
    func isName() -> Bool {
      switch bytes[index] {
      case 48...57, 65...90, 97...122, 39, 45, 95: true
      default: false
      }
    }
    while index < bytes.count {
      if open.isEmpty { start = index }
      if let quote = open.last, quote != "}" {
        if take("$$") || quote == "''" && (take("''$") || take("'''")) { continue }
        if take(quote == "''" ? "''\\" : "\\") {
          index += 1
        } else if take("${") {
          open.append("}")
        } else if take(quote) {
          open.removeLast()
        } else {
          index += 1
        }
      } else if let end = take("#") ? "\n" : take("/*") ? "*/" : nil {
        while index < bytes.count, !take(end) { index += 1 }
        continue
      } else if let quote = ["\"", "''"].first(where: take) {
        open.append(quote)
      } else if isName() {
        while index < bytes.count, isName() { index += 1 }
      } else if !open.isEmpty, take("{") {
        open.append("}")
      } else if !open.isEmpty, take("}") {
        open.removeLast()
      } else if !["==", "!=", "<=", ">="].contains(where: take) {
        index += 1
      }
      if open.isEmpty, bytes[start] > 32 { tokens.append(start..<index) }
    }
    return tokens
  }
}
