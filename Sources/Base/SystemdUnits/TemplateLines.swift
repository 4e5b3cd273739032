/// Whole lines that belong to a template language and never reach systemd: conditions, loops and placeholders for lines.
public enum TemplateLines {
  /// Jinja and Go, ERB, Terraform, Mako, Template Toolkit, PHP, FreeMarker, Nomad Pack.
  private static let tags = [
    ("{{", "}}"), ("{%", "%}"), ("{#", "#}"), ("<%", "%>"), ("%{", "}"), ("${", "}"), ("[%", "%]"),
    ("<?", "?>"), ("<#", ">"), ("</#", ">"), ("[[ ", "]]"), ("[[-", "]]"),
  ].map { (opening: Array($0.utf8), closing: Array($1.utf8)) }

  /// Mako and RPM, m4.
  private static let statements = [
    "% ", "%if", "%el", "%end", "%for ", "m4_", "ifdef(", "ifelse(", "dnl ", "')", ")m4_dnl",
  ].map { Array($0.utf8) }

  /// The C preprocessor, Cheetah and Velocity. Only a block's end tells their lines from comments.
  private static let blockEnds = ["#endif", "#end if", "#end for"].map { Array($0.utf8) }

  /// What install scripts put around a name for sed, envsubst or Python.
  private static let placeholders = [
    ("@", "@"), ("@@", "@@"), ("{", "}"), ("__", "__"), ("%", "%"), ("%%", "%%"), ("%(", ")s"), ("$", ""),
    ("<", ">"),
  ].map { (opening: Array($0.utf8), closing: Array($1.utf8)) }

  /// Whether a trimmed line of a template is one of these.
  public static func isControl(_ line: ArraySlice<UInt8>) -> Bool {
    guard let first = line.first, let last = line.last, !(0x41...0x5a).contains(first) else { return false }
    if first == UInt8(ascii: "["), line.count > 1, TemplateText.isName(line[line.startIndex + 1]) {
      return false
    }
    if tags.contains(where: { line.starts(with: $0.opening) }) { return "}>]".utf8.contains(last) }
    if hasOwnDelimiters(line) { return true }
    return statements.contains { line.starts(with: $0) } || blockEnds.contains { line.starts(with: $0) }
      || placeholders.contains { opening, closing in
        let name = line.dropFirst(opening.count).dropLast(closing.count)
        return line.starts(with: opening) && line.suffix(closing.count).elementsEqual(closing)
          && !name.isEmpty
          && name.allSatisfy(TemplateText.isName)
      }
  }

  /// Whether such a line leaves nothing or a comment, as the header `{{ ansible_managed | comment }}` does.
  static func isComment(_ line: ArraySlice<UInt8>) -> Bool {
    let text = String(decoding: line.filter { $0 != 0x20 && $0 != UInt8(ascii: "-") }, as: UTF8.self)
    // What follows the tag may be a setting.
    guard isOneTag(line) else { return false }
    return ["{#", "<%#", "{{/*"].contains(where: text.hasPrefix)
      || text.hasPrefix("{{") && (text.contains("|comment") || text.contains("ansible_managed"))
  }

  /// Whether such a line starts a condition or a loop, and leaves the line break before it.
  public static func opensBlock(_ line: ArraySlice<UInt8>) -> Bool {
    let starts = ["{% if ", "{% for ", "<% if ", "<% unless ", "{{ if ", "{{ range "]
    return starts.contains { line.starts(with: $0.utf8) } && isOneTag(line)
  }

  /// Whether a line is only values that a build fills in, as `{{ image }}:{{ version }}` is.
  static func isExpression(_ line: ArraySlice<UInt8>) -> Bool {
    guard line.starts(with: "{{".utf8) || line.starts(with: "<%=".utf8), isControl(line), !isComment(line)
    else { return false }
    let text = String(decoding: line, as: UTF8.self)
    let word = text.drop { "{<%=- ".contains($0) }.prefix(while: \.isLetter)
    return !hasStatement(text) && !["end", "else"].contains(word)
  }

  /// Whether a text starts with `[Name]` or with `Name=`, as no argument of a command does.
  public static func startsSettingOrSection(_ text: ArraySlice<UInt8>) -> Bool {
    let isSection = text.first == UInt8(ascii: "[")
    let name = text.dropFirst(isSection ? 1 : 0).prefix(while: TemplateText.isName)
    return name.first.map { (0x41...0x5a).contains($0) } == true
      && name.contains { (0x61...0x7a).contains($0) }
      && text[name.endIndex...].first == UInt8(ascii: isSection ? "]" : "=")
  }

  private static func isOneTag(_ line: ArraySlice<UInt8>) -> Bool {
    guard let tag = tags.first(where: { line.starts(with: $0.opening) }) else { return false }
    return (line.firstRange(of: tag.closing)?.upperBound ?? line.endIndex) == line.endIndex
  }

  /// Whether a value has a condition or a loop of its own, or a tag that ends on another line, so that its text
  /// is not what the build keeps.
  public static func hasStatement(_ value: String) -> Bool {
    let text = value.filter { $0 != " " && $0 != "-" }
    return ["{%", "%{", "[%", "<#", "<?", "{{if", "{{range", "{{with", "{{#"].contains(where: text.contains)
      || text.ranges(of: "<%").count > text.ranges(of: "<%=").count
      || text.ranges(of: "{{").count > text.ranges(of: "}}").count
  }

  /// Go and Jinja let a project choose other delimiters, such as `(( … ))`, where a file is rendered twice.
  private static func hasOwnDelimiters(_ line: ArraySlice<UInt8>) -> Bool {
    guard line.count > 4, let kind = Array("([{<".utf8).firstIndex(of: line[line.startIndex]) else {
      return false
    }
    // `[[Unit]]` is a mistake.
    return line.last == Array(")]}>".utf8)[kind] && "([{<%#*=@!".utf8.contains(line[line.startIndex + 1])
      && line.contains(0x20)
  }

  /// Whether a file has such a line. An indented or continued one may be part of a command.
  static func hasControl(_ bytes: [UInt8]) -> Bool {
    var isContinued = false
    var start = 0
    while start < bytes.count {
      var end = start
      while end < bytes.count, bytes[end] != 0x0a { end += 1 }
      defer { start = end + 1 }
      guard end > start else { continue }
      var last = end
      while last > start, bytes[last - 1] <= 0x20 { last -= 1 }
      if !isContinued, isControl(bytes[start..<last]) { return true }
      isContinued = last > start && bytes[last - 1] == UInt8(ascii: "\\")
    }
    return false
  }

  /// A value with `_` for all but the letters and digits of its tags, so that the quotes, spaces and operators of a
  /// template language do not count as the command's. Every byte keeps its offset.
  public static func masked(_ value: String) -> String {
    var bytes = Array(value.utf8)
    var start = 0
    while start < bytes.count {
      guard let tag = tags.first(where: { bytes[start...].starts(with: $0.opening) }) else {
        start += 1
        continue
      }
      let end = endOfTag(at: start, in: bytes, tag)
      let isVariable =
        bytes[start] == UInt8(ascii: "$")
        && bytes[(start + 2)..<end].dropLast().allSatisfy(TemplateText.isName)
      for index in start..<end where !isVariable && !TemplateText.isName(bytes[index]) {
        bytes[index] = UInt8(ascii: "_")
      }
      start = end
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Terraform's tags have others inside.
  private static func endOfTag(at start: Int, in bytes: [UInt8], _ tag: (opening: [UInt8], closing: [UInt8]))
    -> Int
  {
    var depth = 0
    for index in start..<bytes.count {
      if bytes[index...].starts(with: tag.opening) {
        depth += 1
      } else if index >= start + tag.opening.count, bytes[index...].starts(with: tag.closing) {
        depth -= 1
        if depth == 0 || tag.closing.count > 1 { return index + tag.closing.count }
      }
    }
    return bytes.count
  }

  /// What ends the comment or code that a line begins and leaves open.
  static func closing(after line: ArraySlice<UInt8>) -> [UInt8]? {
    tags.first { line.starts(with: $0.opening) && line.firstRange(of: $0.closing) == nil }?.closing
  }

  /// The same for a tag of Jinja or Go after other text.
  static func closing(within line: ArraySlice<UInt8>) -> [UInt8]? {
    guard let start = line.ranges(of: "{{".utf8).last?.lowerBound else { return nil }
    return closing(after: line[start...])
  }
}
