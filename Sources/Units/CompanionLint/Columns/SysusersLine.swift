internal import Diagnostics
internal import SystemdUnits

/// A line of sysusers.d(5): type, name, ID, description, home directory and shell.
struct SysusersLine {
  struct Account {
    let name: String
    let isGroup: Bool
    let span: Span
  }

  fileprivate enum Kind: String {
    case user = "u"
    case lockedUser = "u!"
    case group = "g"
    case member = "m"
    case range = "r"

    var isUser: Bool { self == .user || self == .lockedUser }
  }

  fileprivate static let specifiers: [Character: Int] = letters([0: "abBHlmoTvVwW", 248: "AMq"])

  let line: ColumnLine

  init(_ line: ColumnLine) { self.line = line }

  /// A user gets a group of its name, and a membership creates what is missing.
  var accounts: [Account] {
    guard let kind = line[0].flatMap({ Kind(rawValue: $0.text) }), kind != .range, let name = line[1] else {
      return []
    }
    let groups: [ColumnLine.Column] = [name, kind == .member ? line[2] : nil].compactMap(\.self)
    return (kind == .group ? [] : [Account(name: name.text, isGroup: false, span: name.span)])
      + groups.map { Account(name: $0.text, isGroup: true, span: $0.span) }
  }

  fileprivate static func isName(_ text: some StringProtocol) -> Bool {
    (1...31).contains(text.utf8.count) && text.first.map { $0.isLetter || $0 == "_" } == true
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == "-") }
  }

  /// What the third column should be, if it is not.
  fileprivate static func lack(inID text: String, of kind: Kind) -> (expected: String, help: String)? {
    let isID: (Substring) -> Bool = { ColumnLine.Column.isID($0) }
    switch kind {
    case .member: return isName(text) ? nil : ("the name of a group", nameHelp)
    case .group:
      return text.hasPrefix("/") || isID(text[...])
        ? nil : ("a group ID", "write a number, a path, or - for any")
    case .range:
      let ends: [Substring] = text.split(separator: "-", omittingEmptySubsequences: false)
      let isRange: Bool =
        ends.count <= 2 && ends.allSatisfy(isID) && UInt32(ends[0]) ?? 0 <= UInt32(ends[ends.count - 1]) ?? 0
      return isRange ? nil : ("a range of IDs", "write LOWEST-HIGHEST")
    case .user, .lockedUser:
      let parts: [Substring] = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      let isPair: Bool =
        (parts[0] == "-" || isID(parts[0])) && parts.dropFirst().allSatisfy { isID($0) || isName($0) }
      return text.hasPrefix("/") || isPair
        ? nil : ("a user ID", "write a number, UID:GID, a path, or - for any")
    }
  }

  fileprivate static let nameHelp: String =
    "use at most 31 letters, digits, _ and -, and start with a letter or _"
}

extension Findings {
  mutating func check(_ entry: SysusersLine) {
    let line: ColumnLine = entry.line
    guard let column = type(of: line, SysusersRules.invalidLine, example: "u web -") else { return }
    guard let kind = SysusersLine.Kind(rawValue: column.text) else {
      return add(
        SysusersRules.invalidLine, "unknown type \(column.text.quoted)", at: column.span,
        help:
          "write u for a user, g for a group, m for a membership or r for a range, or start a comment with #")
    }
    if kind == .lockedUser { require(257, for: "the type u!", at: column.span, SysusersRules.versions) }
    let taken: Range<Int> = kind.isUser ? 1..<6 : kind == .range ? 2..<3 : 1..<3
    let needed: [Int] = kind == .member ? [1, 2] : [taken.lowerBound]
    if needed.contains(where: { line[$0] == nil }), !isOpen(line.text, in: line.file) {
      let form: String =
        kind == .member ? "m USER GROUP" : kind == .range ? "r - LOWEST-HIGHEST" : "\(column.text) NAME -"
      return add(
        SysusersRules.invalidLine, "a line of type \(column.text) lacks a column", at: line.span,
        help: "write `\(form)`")
    }
    // After a wrong column, the others are probably out of place too.
    for index in taken {
      if let column = known(line[index], line), !check(column, at: index, of: kind) { return }
    }
    guard
      let surplus = known(
        (1..<6).lazy.filter { !taken.contains($0) }.compactMap { line[$0] }.first ?? line.rest, line)
    else { return }
    add(
      SysusersRules.surplusColumn,
      "a line of type \(column.text) does not take \(surplus.text.quoted) in this column",
      at: surplus.span,
      help: surplus.text.hasPrefix("#") ? "move the comment to a line of its own" : "remove it")
  }

  private mutating func check(_ column: ColumnLine.Column, at index: Int, of kind: SysusersLine.Kind) -> Bool
  {
    checkSpecifiers(in: column, SysusersLine.specifiers, SysusersRules.invalidColumn, SysusersRules.versions)
    guard let text = index == 3 ? column.text : Specifiers.sample(of: column.text) else { return true }
    let lack: (expected: String, help: String)?
    switch index {
    case 1: lack = SysusersLine.isName(text) ? nil : ("the name of an account", SysusersLine.nameHelp)
    case 2: lack = SysusersLine.lack(inID: text, of: kind)
    case 3:
      lack =
        text.contains(":")
        ? ("a description", "remove the colon, which separates the fields of /etc/passwd") : nil
    default:
      let isPath: Bool =
        text.hasPrefix("/") && !text.contains(":") && !text.split(separator: "/").contains("..")
      lack =
        isPath
        ? nil
        : (
          index == 4 ? "a home directory" : "a shell",
          "write an absolute path; put a description with spaces in quotes"
        )
    }
    guard let lack else { return true }
    add(
      SysusersRules.invalidColumn, "\(column.text.quoted) is not \(lack.expected)", at: column.span,
      help: text.hasPrefix("#") ? "move the comment to a line of its own" : lack.help)
    return false
  }
}
