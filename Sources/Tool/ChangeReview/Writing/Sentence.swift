internal import DiagnosticRendering
internal import Diagnostics

/// Our words with strangers' text between them. Each format makes that text harmless in its own way, and a plain string
/// cannot be put into a sentence without saying what it is.
struct Sentence: Hashable, ExpressibleByStringInterpolation {
  fileprivate enum Piece: Hashable {
    case words(String)
    case names([String])
    case path(String)
  }

  struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var pieces: [Piece] = []

    init(literalCapacity: Int, interpolationCount: Int) {}

    mutating func appendLiteral(_ literal: String) { pieces.append(.words(literal)) }
    /// Words of this program.
    mutating func appendInterpolation(own words: String) { pieces.append(.words(words)) }
    mutating func appendInterpolation(_ sentence: Sentence) { pieces += sentence.pieces }
    /// A name, or a message that may quote a file.
    mutating func appendInterpolation(name: String) { pieces.append(.names([name])) }
    mutating func appendInterpolation(names: [String]) { pieces.append(.names(names)) }

    /// In parentheses after a space; nothing without a place.
    mutating func appendInterpolation(at place: Place?) {
      guard let place else { return }
      pieces += [.words(" ("), .path(place.file), .words((place.line.map { ":\($0)" } ?? "") + ")")]
    }
  }

  /// Markdown shows so many names of a list, and so many characters of each.
  private static let (mostNames, longestName) = (20, 300)

  private let pieces: [Piece]

  init(stringLiteral words: String) { pieces = [.words(words)] }
  init(stringInterpolation: StringInterpolation) { pieces = stringInterpolation.pieces }

  /// One line without control characters.
  var text: String {
    pieces.map { piece in
      switch piece {
      case .words(let words): words
      case .names(let names): names.map(DiagnosticRenderer.harmless).joined(separator: ", ")
      case .path(let path): DiagnosticRenderer.harmless(path)
      }
    }.joined()
  }

  /// One line. Only in a code span do forges leave mentions, references, links and HTML alone.
  var markdown: String {
    pieces.map { piece in
      switch piece {
      case .words(let words): words
      case .names(let names):
        names.map(Self.code).abridged(to: Self.mostNames)
      case .path(let path): Self.isPlain(path) ? path : Self.code(path)
      }
    }.joined()
  }

  /// Backticks become apostrophes: renderers differ in how long a fence they accept.
  private static func code(_ text: String) -> String {
    let scalars = DiagnosticRenderer.harmless(text).unicodeScalars.map { $0 == "`" ? "'" : $0 }
    let shown = String(String.UnicodeScalarView(scalars.prefix(longestName)))
    return "`" + (shown.isEmpty ? " " : shown) + (scalars.count > longestName ? "…`" : "`")
  }

  /// Whether no forge makes a link of a path, as they do of `www.`, `gh-1`, `KEY-1` and the hashes of commits.
  private static func isPlain(_ path: String) -> Bool {
    path.utf8.count <= longestName
      && path.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789./-".utf8.contains)
      && !path.contains("www.") && !path.contains("gh-")
      && path.split { !$0.isHexDigit }.allSatisfy { $0.count < 7 }
  }
}

/// A file of the repository, or a line of it.
struct Place: Hashable {
  let file: String
  var line: Int?
}
