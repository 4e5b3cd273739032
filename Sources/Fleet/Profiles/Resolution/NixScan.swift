/// Reads a Nix file as far as its tokens go: the relative paths in it, and whether quotes and brackets are closed.
///
/// Tokens are those of the Nix manual, "Lexical structure"; texts and comments contain no paths.
struct NixScan {
  /// A relative path literal.
  struct Path: Hashable {
    /// As written, up to the first `${…}`.
    let text: String
    /// Whether a value is part of it: then it may lead to anything in that directory.
    let isPartial: Bool
  }

  /// Something that cannot be evaluated.
  struct Flaw: Hashable {
    let line: Int
    let message: String
  }

  /// In order, each once.
  private(set) var paths: [Path] = []
  /// Paths that the file only uses if they exist.
  private(set) var optional: Set<String> = []
  /// A text or bracket that is never closed, or closes nothing.
  private(set) var flaw: Flaw?
  /// `<nixpkgs>` and the like, each as its message.
  private(set) var searchPaths: [Flaw] = []

  /// Nix files by absolute path, each as its message.
  private(set) var absoluteFiles: [Flaw] = []

  private let bytes: [UInt8]
  private var index = 0
  private var open: [Opening] = []
  private var lastWord = ""

  /// What was opened and not closed yet.
  private struct Opening {
    enum Kind { case bracket(UInt8), text, indentedText, partOfPath }
    let kind: Kind
    let start: Int
  }

  init(_ bytes: [UInt8]) {
    self.bytes = bytes
    while index < bytes.count, flaw == nil {
      switch open.last?.kind {
      case .text: readText()
      case .indentedText: readIndentedText()
      case .bracket, .partOfPath, nil: readCode()
      }
    }
    if flaw == nil, let last = open.last {
      let sign = String(decoding: bytes[last.start..<min(last.start + 2, bytes.count)], as: UTF8.self)
      let shown = sign == "''" || sign == "${" ? sign : String(sign.prefix(1))
      report("\(shown) is never closed", at: last.start)
    }
  }

  private mutating func report(_ message: String, at place: Int) {
    flaw = Flaw(line: line(of: place), message: message)
  }

  private func line(of place: Int) -> Int { 1 + bytes[..<place].count { $0 == UInt8(ascii: "\n") } }

  private func byte(_ offset: Int) -> UInt8? {
    bytes.indices.contains(index + offset) ? bytes[index + offset] : nil
  }

  private func starts(with text: StaticString) -> Bool {
    bytes[index...].starts(with: text.description.utf8)
  }

  // MARK: Texts

  private mutating func readText() {
    switch bytes[index] {
    case UInt8(ascii: "\\"): index += 2
    case UInt8(ascii: "\""): close(1)
    case UInt8(ascii: "$"): readDollar()
    default: index += 1
    }
  }

  private mutating func readIndentedText() {
    guard starts(with: "''") else {
      if bytes[index] == UInt8(ascii: "$") { readDollar() } else { index += 1 }
      return
    }
    switch byte(2) {
    case UInt8(ascii: "$"), UInt8(ascii: "'"): index += 3
    case UInt8(ascii: "\\"): index += 4
    default: close(2)
    }
  }

  /// `$$` stands for itself, and what follows it too.
  private mutating func readDollar() {
    if starts(with: "${") {
      begin(.bracket(UInt8(ascii: "}")), 2)
    } else {
      index += starts(with: "$$") ? 2 : 1
    }
  }

  private mutating func begin(_ kind: Opening.Kind, _ length: Int) {
    open.append(Opening(kind: kind, start: index))
    index += length
  }

  private mutating func close(_ length: Int) {
    open.removeLast()
    index += length
  }

  // MARK: Code

  private mutating func readCode() {
    let first = bytes[index]
    switch first {
    case UInt8(ascii: "#"): skip { $0 != UInt8(ascii: "\n") }
    case UInt8(ascii: "/") where byte(1) == UInt8(ascii: "*"): readComment()
    case UInt8(ascii: "\""): begin(.text, 1)
    case UInt8(ascii: "'") where byte(1) == UInt8(ascii: "'"): begin(.indentedText, 2)
    case UInt8(ascii: "$") where byte(1) == UInt8(ascii: "{"): begin(.bracket(UInt8(ascii: "}")), 2)
    case UInt8(ascii: "{"): begin(.bracket(UInt8(ascii: "}")), 1)
    case UInt8(ascii: "["): begin(.bracket(UInt8(ascii: "]")), 1)
    case UInt8(ascii: "("): begin(.bracket(UInt8(ascii: ")")), 1)
    case UInt8(ascii: "}"), UInt8(ascii: "]"), UInt8(ascii: ")"): readClosing(first)
    case UInt8(ascii: "<"): readSearchPath()
    case _ where Self.isPart(first) || first == UInt8(ascii: "/") || first == UInt8(ascii: "~"): readWord()
    default: index += 1
    }
  }

  private mutating func skip(while isMeant: (UInt8) -> Bool) {
    while index < bytes.count, isMeant(bytes[index]) { index += 1 }
  }

  private mutating func readComment() {
    let start = index
    index += 2
    while index < bytes.count, !starts(with: "*/") { index += 1 }
    if index >= bytes.count { report("/* is never closed", at: start) }
    index += 2
  }

  private mutating func readClosing(_ bracket: UInt8) {
    switch open.last?.kind {
    case .bracket(bracket): close(1)
    case .partOfPath where bracket == UInt8(ascii: "}"):
      close(1)
      readRestOfPath()
    default: report("\(Character(UnicodeScalar(bracket))) closes nothing", at: index)
    }
  }

  /// `<nixpkgs/nixos>`, or a comparison.
  private mutating func readSearchPath() {
    let start = index
    index += 1
    skip { Self.isPart($0) || $0 == UInt8(ascii: "/") }
    guard index < bytes.count, bytes[index] == UInt8(ascii: ">"), index > start + 1 else {
      index = start + 1
      return
    }
    let name = String(decoding: bytes[(start + 1)..<index], as: UTF8.self)
    // Nix brings this one itself.
    if !name.hasPrefix("nix/") { searchPaths.append(Flaw(line: line(of: start), message: "<\(name)>")) }
  }

  /// A name, a number, a path or a URL.
  private mutating func readWord() {
    let start = index
    skip(while: Self.isPart)
    if index > start { skip { $0 == UInt8(ascii: "'") } }
    if byte(0) == UInt8(ascii: ":"), let next = byte(1), Self.isInURL(next), index > start {
      index += 1
      skip { Self.isInURL($0) }
      return
    }
    var hasSlash = false
    while byte(0) == UInt8(ascii: "/"), let next = byte(1), Self.isPart(next) {
      hasSlash = true
      index += 1
      skip(while: Self.isPart)
    }
    let isBeforeValue =
      byte(0) == UInt8(ascii: "/") && byte(1) == UInt8(ascii: "$") && byte(2) == UInt8(ascii: "{")
    let word = String(decoding: bytes[start..<index], as: UTF8.self)
    if isBeforeValue || (hasSlash && starts(with: "${")) {
      // Of `./a/b-${x}` the directory is known.
      let directory = isBeforeValue ? word : String(word[..<(word.lastIndex(of: "/") ?? word.endIndex)])
      add(Path(text: directory, isPartial: true))
      index += isBeforeValue ? 1 : 0
      begin(.partOfPath, 2)
    } else if hasSlash {
      add(Path(text: word, isPartial: false))
    } else if index == start {
      // A lone slash or tilde.
      index += 1
    }
    lastWord = word
  }

  private mutating func readRestOfPath() {
    skip { Self.isPart($0) || $0 == UInt8(ascii: "/") }
    if starts(with: "${") { begin(.partOfPath, 2) }
  }

  private mutating func add(_ path: Path) {
    // After a `+` it is the end of another path.
    if path.text.hasPrefix("/"), path.text.hasSuffix(".nix"), lastWord != "+" {
      if lastWord.hasSuffix("pathExists") { optional.insert(path.text) }
      absoluteFiles.append(Flaw(line: line(of: index), message: path.text))
    }
    guard !path.text.hasPrefix("/"), !path.text.isEmpty else { return }
    if lastWord.hasSuffix("pathExists") { optional.insert(path.text) }
    if !paths.contains(path) { paths.append(path) }
  }

  private static func isPart(_ byte: UInt8) -> Bool {
    switch byte {
    case 48...57, 65...90, 97...122, 0x2b, 0x2d, 0x2e, 0x5f: true
    default: false
    }
  }

  private static func isInURL(_ byte: UInt8) -> Bool {
    isPart(byte) || "%/?:@&=$,!~*'".utf8.contains(byte)
  }
}
