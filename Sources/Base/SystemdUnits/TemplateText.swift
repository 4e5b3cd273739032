internal import Diagnostics

/// What a build fills into a text: `@bindir@` of Autoconf, Meson and CMake, `{{ bindir }}`, `{% if … %}` and `<%= … %>`
/// of others, and what sed and scripts replace, such as `{bindir}/a`, `#BINDIR#` and `PREFIX/bin`.
public enum TemplateText {
  /// Whether a file is a template, whatever its name.
  public static func isTemplate(_ bytes: [UInt8]) -> Bool {
    hasPlace(bytes) || TemplateLines.hasControl(bytes)
  }

  /// Whether a value has a word that can only be meant for sed, such as `__PREFIX__`, `<PORT>` or
  /// `PATH_PLACEHOLDER`.
  public static func hasMarker(_ text: String) -> Bool {
    guard ["__", "<", "PLACEHOLDER"].contains(where: { text.utf8.contains(run: $0.utf8) }) else {
      return false
    }
    return text.utf8.split { !isName($0) }.contains { word in
      let isFramed =
        word.starts(with: "__".utf8) && word.suffix(2).elementsEqual("__".utf8)
        || text.utf8[..<word.startIndex].last == UInt8(ascii: "<")
          && text.utf8[word.endIndex...].first == UInt8(ascii: ">")
      return isConstant(word) && (isFramed || String(Substring(word)).contains("PLACEHOLDER"))
    }
  }

  /// Whether a name or value has a place that a build fills in. What it will be is not known.
  public static func hasPlace(_ text: String) -> Bool {
    text.utf8.contains {
      $0 == UInt8(ascii: "@") || $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "<") || $0 == UInt8(ascii: "#")
        || $0 == UInt8(ascii: "%")
    } && hasPlace(Array(text.utf8))
  }

  /// Whether a text has a place that a build fills in.
  public static func hasPlace(_ bytes: [UInt8]) -> Bool {
    for start in bytes.indices where mayStartPlace(bytes[start]) && isPlace(bytes, at: start) { return true }
    return false
  }

  private static func mayStartPlace(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "#")...UInt8(ascii: "%"), UInt8(ascii: "<"), UInt8(ascii: "@"), UInt8(ascii: "["),
      UInt8(ascii: "{"):
      true
    default: false
    }
  }

  private static func isPlace(_ bytes: [UInt8], at start: Int) -> Bool {
    let next = start + 1 < bytes.count ? bytes[start + 1] : 0
    switch bytes[start] {
    case UInt8(ascii: "{"):
      return next == UInt8(ascii: "{") || next == UInt8(ascii: "%") || isBraced(bytes, at: start)
    case UInt8(ascii: "#"):
      return endOfPlace(bytes[start...]).map { isConstant(bytes[(start + 1)..<$0]) } ?? false
    case UInt8(ascii: "<"): return next == UInt8(ascii: "%") || next == UInt8(ascii: "?")
    case UInt8(ascii: "["): return bytes[start...].starts(with: "[% ".utf8)
    case UInt8(ascii: "%"):
      return next == UInt8(ascii: "(") && bytes[(start + 2)...].drop(while: isName).starts(with: ")s".utf8)
    case UInt8(ascii: "$"): return next == UInt8(ascii: "{") && isExpression(bytes[(start + 2)...])
    case UInt8(ascii: "@"):
      guard let end = endOfPlace(bytes[start...]) else { return false }
      // After a name it may be an instance or a mail address, unless it is in capitals: `python@VERSION@`.
      return start == 0 || !isName(bytes[start - 1]) || isConstant(bytes[(start + 1)..<end])
    default: return false
    }
  }

  /// Whether a value has what only in a template is a place: `(( name ))`, `@name@` after a word, or a word in
  /// capitals that starts a path, as in `PREFIX/bin`.
  public static func hasPlainPlace(_ text: String) -> Bool {
    if text.contains(" ))"), !text.contains("$((") { return true }
    let bytes = Array(text.utf8)
    if bytes.indices.contains(where: { bytes[$0] == UInt8(ascii: "@") && endOfPlace(bytes[$0...]) != nil }) {
      return true
    }
    return bytes.indices.contains { slash in
      guard bytes[slash] == UInt8(ascii: "/") else { return false }
      let start = bytes[..<slash].lastIndex { !isName($0) }.map { $0 + 1 } ?? 0
      // `$HOME/a` and `a.B/c` are none.
      let former = start > 0 ? bytes[start - 1] : 0x20
      return slash - start > 2 && isConstant(bytes[start..<slash])
        && ![UInt8(ascii: "$"), UInt8(ascii: "/"), UInt8(ascii: "."), UInt8(ascii: "-")].contains(former)
    }
  }

  /// The index of the byte that ends the place at the start of some bytes: the first one again, or a closing brace.
  private static func endOfPlace(_ bytes: ArraySlice<UInt8>) -> Int? {
    let name = bytes.dropFirst()
    let last = bytes.first == UInt8(ascii: "{") ? UInt8(ascii: "}") : bytes.first
    // Makefiles and Maven also write `@private-libs@` and `@project.version@`.
    let marks = last == UInt8(ascii: "@") ? "-.".utf8 : "".utf8
    guard let end = name.firstIndex(where: { !isName($0) && !marks.contains($0) }), bytes[end] == last,
      end > name.startIndex
    else { return nil }
    return end
  }

  /// Whether a place is in single braces. Commands have variables (`${HOME}`), formats (`%{ID}`), blocks of awk
  /// (`{print}`) and addresses (`/{id}/`) that look alike.
  private static func isBraced(_ bytes: [UInt8], at start: Int) -> Bool {
    guard let end = endOfPlace(bytes[start...]) else { return false }
    let former = start > 0 ? bytes[start - 1] : 0x20
    if former == UInt8(ascii: "$") || former == UInt8(ascii: "%") { return false }
    if isConstant(bytes[(start + 1)..<end]) { return true }
    let isLast = end + 1 == bytes.count || bytes[end + 1] == 0x0a
    if isLast { return start == 0 || former == UInt8(ascii: "=") }
    return bytes[end + 1] == UInt8(ascii: "/") && !isName(former) && former != UInt8(ascii: "/")
  }

  /// Whether what follows `${` is code of Mako, Terraform or Maven, which neither systemd nor a shell would take.
  private static func isExpression(_ bytes: ArraySlice<UInt8>) -> Bool {
    let rest = bytes.drop(while: isName)
    return [".", "(", " ", "'", "\"", "['"].contains { rest.starts(with: $0.utf8) }
  }

  private static func isConstant(_ name: some Collection<UInt8>) -> Bool {
    name.allSatisfy { $0 < UInt8(ascii: "a") }
      && name.contains { $0 >= UInt8(ascii: "A") && $0 != UInt8(ascii: "_") }
  }

  static func isName(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
      true
    default: false
    }
  }
}
