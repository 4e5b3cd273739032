internal import NixReading

/// Finds the paths in a Nix file, and whether its quotes and brackets are closed.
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

  init(_ bytes: [UInt8]) {
    let tokenizer = NixTokenizer(bytes)
    let countNewlines = { (range: Range<Int>) in bytes[range].count { $0 == UInt8(ascii: "\n") } }
    flaw = tokenizer.problem.map { Flaw(line: 1 + countNewlines(0..<$0.offset), message: $0.message) }
    var (line, countedOffset) = (1, 0)
    var previous: NixToken?
    for token in tokenizer.tokens where !token.matches("(") {
      if [.path, .pathStart, .searchPath].contains(token.kind) {
        line += countNewlines(countedOffset..<token.bytes.startIndex)
        countedOffset = token.bytes.startIndex
        addPath(token, after: previous, line: line)
      }
      previous = token
    }
    var seen: Set<Path> = []
    paths = paths.filter { seen.insert($0).inserted }
  }

  /// Returns the first syntax error of a file. Unlike Nix, this does not notice undefined names.
  static func syntaxError(in bytes: [UInt8]) -> Flaw? {
    if let flaw = NixScan(bytes).flaw { return flaw }
    return NixParser.firstInvalidToken(in: NixTokenizer(bytes).tokens).map { token in
      Flaw(
        line: 1 + bytes[..<token.bytes.startIndex].count { $0 == UInt8(ascii: "\n") }, message: "syntax error"
      )
    }
  }

  private mutating func addPath(_ token: NixToken, after previous: NixToken?, line: Int) {
    var text = token.spelling
    if token.kind == .searchPath {
      // Nix provides these files itself.
      if !text.hasPrefix("<nix/") { searchPaths.append(Flaw(line: line, message: text)) }
      return
    }
    // Only the directory of `./a/b-${x}` is known.
    if token.kind == .pathStart, let slash = text.lastIndex(of: "/") { text = String(text[..<slash]) }
    if previous?.spelling == "pathExists" { optional.insert(text) }
    if !token.spelling.hasPrefix("/"), !token.spelling.hasPrefix("~") {
      paths.append(Path(text: text, isPartial: token.kind == .pathStart))
    } else if text.hasSuffix(".nix"), previous?.matches("+") != true {
      // After a `+`, it would be the end of another path.
      absoluteFiles.append(Flaw(line: line, message: text))
    }
  }
}
