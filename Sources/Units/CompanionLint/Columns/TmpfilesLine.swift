internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// A line of tmpfiles.d(5): type, path, mode, user, group, age and argument.
struct TmpfilesLine {
  fileprivate static let types: [Character: Int] = letters([0: "fFwdDevqQpLcbCxXrRzZtThHaAm", 261: "kK"])
  fileprivate static let modifiers: [Character: Int] = letters([0: "+!-", 249: "=", 252: "~^", 257: "$?"])
  fileprivate static let specifiers: [Character: Int] = letters([
    0: "abBCgGhHlLmoStTuUvVwW", 255: "AMq", 262: "D",
  ])

  let line: ColumnLine

  init(_ line: ColumnLine) { self.line = line }

  /// The path that it creates, and the directories above it.
  var created: [(String, Span)] {
    guard let type = line[0]?.text.first, "fFdDvqQpLcbC".contains(type), let path = line[1],
      case let text = path.text.replacing("%t", with: "/run"), text.hasPrefix("/")
    else { return [] }
    let parts: [Substring] = Array(text.split(separator: "/").prefix(32))
    return parts.indices.map { ("/" + parts[...$0].joined(separator: "/"), path.span) }
  }

  /// Whether a path is absolute once its specifiers are expanded.
  fileprivate static func isAbsolute(_ path: String) -> Bool {
    path.hasPrefix("/") || path.hasPrefix("%") && path.dropFirst().first.map("ChLStTVD".contains) == true
  }
}

extension Findings {
  mutating func check(_ entry: TmpfilesLine) {
    let line: ColumnLine = entry.line
    guard let column = type(of: line, TmpfilesRules.invalidLine, example: "d /run/web 0755 root root"),
      let type = checkType(column)
    else { return }
    if let path = known(line.columns[1], line) {
      guard TmpfilesLine.isAbsolute(path.text) else {
        return add(
          TmpfilesRules.invalidLine, "\(path.text.quoted) is not an absolute path", at: path.span,
          help: "start it with / or a specifier such as %t")
      }
      checkSpecifiers(in: path, TmpfilesLine.specifiers, TmpfilesRules.invalidLine, TmpfilesRules.versions)
    }
    // After a wrong mode, the other columns are probably out of place too.
    if let mode = known(line[2], line), !checkMode(mode) { return }
    for index in [3, 4] {
      if let owner = known(line[index], line) { checkOwner(owner, isGroup: index == 4) }
    }
    if let age = known(line[5], line) { checkAge(age) }
    let argument: ColumnLine.Column? = line.rest?.text == "-" ? nil : line.rest
    if let argument = known(argument, line) {
      check(argument, of: type, modifiers: column.text.dropFirst(), in: line)
    } else if argument == nil, "wcbtThHaAkK".contains(type) || column.text.contains("^"),
      !isOpen(line.text, in: line.file)
    {
      add(
        TmpfilesRules.invalidColumn, "a line of type \(column.text) needs an argument", at: line.span,
        help: "write it in the seventh column, after path, mode, user, group and age; - leaves a column out")
    }
  }

  private mutating func checkType(_ column: ColumnLine.Column) -> Character? {
    let modifiers: Substring = column.text.dropFirst()
    guard let type = column.text.first, let since = TmpfilesLine.types[type],
      modifiers.allSatisfy({ TmpfilesLine.modifiers[$0] != nil }), Set(modifiers).count == modifiers.count,
      type == "L" || !modifiers.contains("?"), !("LCcb".contains(type) && modifiers.contains("~"))
    else {
      add(
        TmpfilesRules.invalidLine, "unknown type \(column.text.quoted)", at: column.span,
        help: "write a letter of tmpfiles.d(5), such as d for a directory, or start a comment with #")
      return nil
    }
    let version: Int = modifiers.compactMap { TmpfilesLine.modifiers[$0] }.reduce(since, max)
    require(version, for: "the type \(column.text)", at: column.span, TmpfilesRules.versions)
    return type
  }

  private mutating func checkMode(_ mode: ColumnLine.Column) -> Bool {
    let digits: Substring = mode.text.drop { $0 == "~" || $0 == ":" }
    guard digits.isDigits, let bits = UInt16(digits, radix: 8), bits <= 0o7777 else {
      invalid(mode, "a mode", help: "write an octal number such as 0755, or - for the default")
      return false
    }
    if mode.text.contains(":") { require(252, for: "the prefix :", at: mode.span, TmpfilesRules.versions) }
    return true
  }

  private mutating func checkOwner(_ owner: ColumnLine.Column, isGroup: Bool) {
    let name: String = String(owner.text.trimmingPrefix(":"))
    let noun: String = isGroup ? "group" : "user"
    if name != owner.text { require(252, for: "the prefix :", at: owner.span, TmpfilesRules.versions) }
    if ColumnLine.Column.isID(name) { return }
    guard !name.isEmpty, !name.isDigits, !name.hasPrefix("-"), !name.contains(where: ":/%#".contains) else {
      return invalid(
        owner, "a \(noun)",
        help: "write a name or a number; user and group have a column each, without specifiers")
    }
    guard let accounts = settings.files.accounts else {
      return checkSpelling(ofAccount: name, isGroup: isGroup, at: owner.span, canFix: name == owner.text)
    }
    let known: Set<String> = isGroup ? accounts.groups : accounts.users
    guard !known.contains(name), (isGroup ? set.groups : set.users)[name] == nil else { return }
    add(
      TmpfilesRules.missingOwner, "the \(noun) \(name.quoted) does not exist in the root file system",
      at: owner.span,
      help: "add it with a sysusers.d file: \(isGroup ? "g" : "u") \(name) -")
  }

  private mutating func checkAge(_ age: ColumnLine.Column) {
    let parts: [Substring] = age.text.trimmingPrefix("~").split(
      separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    guard ValueReading.seconds(String(parts[parts.count - 1])) != nil,
      parts.dropLast().allSatisfy({ !$0.isEmpty && $0.allSatisfy("abcmABCM ".contains) })
    else {
      return invalid(
        age, "an age", help: "write a time span such as 10d, or - for none; an argument is the seventh column"
      )
    }
    if parts.count == 2 {
      require(249, for: "an age with \(parts[0]):", at: age.span, TmpfilesRules.versions)
    }
  }

  private mutating func check(
    _ argument: ColumnLine.Column, of type: Character, modifiers: Substring, in line: ColumnLine
  ) {
    let text: String = argument.text
    if "dDevqQpxXrRzZm".contains(type) {
      let isAge: Bool = line[5] == nil && ValueReading.seconds(text) != nil
      // Since 262 it skips the whole line.
      let isRefused: Bool = settings.systemdVersion >= 262
      return add(
        isRefused ? TmpfilesRules.invalidColumn : TmpfilesRules.ignoredArgument,
        "a line of type \(type) does not take the argument \(text.quoted)",
        at: argument.span,
        help: isAge
          ? "remove a - before it: the age is the sixth column"
          : text.hasPrefix("#") ? "move the comment to a line of its own" : "remove it")
    }
    if modifiers.contains("^") {
      if text.contains(where: "/:".contains) {
        invalid(argument, "the name of a credential", help: "remove the ^ from the type")
      }
    } else if modifiers.contains("~") {
      let isBase64: Bool = text.allSatisfy { $0.isLetter || $0.isNumber || "+/= ".contains($0) }
      if !isBase64 || text.count(where: { $0 != " " }) % 4 != 0 {
        invalid(argument, "Base64", help: "remove the ~ from the type")
      }
    } else if let (expected, help) = Self.lack(in: text, of: type) {
      invalid(argument, expected, help: help)
    } else if "aA".contains(type), !AccessControlList.isWellFormed(text) {
      invalid(
        argument, "an access control list", help: "write it as for setfacl(1): group:adm:r-x")
    } else if "fFwLCtT".contains(type) {
      checkSpecifiers(
        in: argument, TmpfilesLine.specifiers, TmpfilesRules.invalidColumn, TmpfilesRules.versions)
    }
  }

  /// What an argument should be, if it is not.
  private static func lack(in text: String, of type: Character) -> (expected: String, help: String)? {
    switch type {
    case "c", "b":
      let numbers: [UInt32?] = text.split(separator: ":", omittingEmptySubsequences: false).map { UInt32($0) }
      let isDevice: Bool = numbers.count == 2 && numbers[0] ?? .max < 1 << 12 && numbers[1] ?? .max < 1 << 20
      return isDevice ? nil : ("a device number", "write MAJOR:MINOR")
    case "C": return TmpfilesLine.isAbsolute(text) ? nil : ("an absolute path", "start it with /")
    case "h", "H":
      let flags: Substring = text.dropFirst(text.first.map("+-=".contains) == true ? 1 : 0)
      let areKnown: Bool = flags.allSatisfy("aAcCdDeijPsStTu".contains) && (!flags.isEmpty || text == "=")
      return areKnown ? nil : ("a list of file attributes", "write letters of chattr(1), as in +C")
    case "t", "T": return text.contains("=") ? nil : ("an extended attribute", "write NAME=VALUE")
    case "f", "F", "w", "L":
      let isReadable: Bool = UnitWords.split(String(text.map { "\"'".contains($0) ? "n" : $0 }), .command)
        .problems.isEmpty
      return isReadable ? nil : ("a text with C's escapes", "write \\\\ for a backslash")
    default: return nil
    }
  }

  private mutating func invalid(
    _ column: ColumnLine.Column, _ expected: String, help: String
  ) {
    add(
      TmpfilesRules.invalidColumn, "\(column.text.quoted) is not \(expected)", at: column.span,
      help: column.text.hasPrefix("#") ? "move the comment to a line of its own" : help)
  }
}
