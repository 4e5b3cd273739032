/// Lines for a terminal of 80 columns.
///
/// A long line is broken between its cells, which are two spaces apart; within a cell after a comma or a semicolon; and only
/// then between words. What is between backticks may be copied, and is never broken.
public enum FittedText {
  private static let width = 80

  /// A word, and the spaces before it.
  private struct Word {
    var gap = 0
    var text = ""
    /// Columns of the text; escape sequences for colour take none.
    var length = 0
  }

  /// The text with each long line continued below, two columns further in.
  public static func of(_ text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map(fitted).joined(separator: "\n")
  }

  private static func fitted(_ line: Substring) -> String {
    let words = words(of: line)
    guard length(of: words[...]) + (words.first?.gap ?? 0) > width, let first = words.first else {
      return String(line)
    }
    let indent = first.gap + 2
    var (result, column) = ("", 0)
    for piece in pieces(of: words[...], room: width - indent) {
      var piece = Array(piece)
      if column > 0, column + piece[0].gap + length(of: piece[...]) > width {
        result += "\n"
        (column, piece[0].gap) = (0, indent)
      }
      for word in piece {
        result += String(repeating: " ", count: word.gap) + word.text
        column += word.gap + word.length
      }
    }
    return result
  }

  /// The largest runs of words that fit.
  private static func pieces(of words: ArraySlice<Word>, room: Int, level: Int = 0) -> [ArraySlice<Word>] {
    guard words.count > 1, length(of: words) > room else { return [words] }
    let starts = words.indices.filter { index in
      index == words.startIndex || level == 2 || words[index].gap > 1
        || level == 1 && [",", ";"].contains(words[index - 1].text.last)
    }
    return zip(starts, starts.dropFirst() + [words.endIndex]).flatMap {
      pieces(of: words[$0..<$1], room: room, level: level + 1)
    }
  }

  private static func length(of words: ArraySlice<Word>) -> Int {
    words.reduce(0) { $0 + $1.gap + $1.length } - (words.first?.gap ?? 0)
  }

  private static func words(of line: Substring) -> [Word] {
    var (words, word) = ([Word](), Word())
    var (isCode, isEscape) = (false, false)
    for character in line {
      guard character != " " || isCode else {
        if !word.text.isEmpty {
          words.append(word)
          word = Word()
        }
        word.gap += 1
        continue
      }
      word.text.append(character)
      if character == "`" { isCode.toggle() }
      if character == "\u{1b}" { isEscape = true }
      if !isEscape { word.length += 1 } else if character == "m" { isEscape = false }
    }
    return word.text.isEmpty ? words : words + [word]
  }
}
