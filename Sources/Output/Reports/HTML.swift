internal import Diagnostics

/// An HTML text that grows by elements. What comes from a profile goes in as text and is escaped;
/// markup goes in only as a literal.
struct HTML {
  /// The text so far.
  private(set) var bytes: [UInt8] = []

  /// Adds markup as it is.
  mutating func markup(_ markup: StaticString) {
    unsafe bytes.append(
      contentsOf: UnsafeBufferPointer(start: markup.utf8Start, count: markup.utf8CodeUnitCount))
  }

  /// Adds text.
  mutating func text(_ text: String) {
    bytes.append(text: text) { byte in
      switch byte {
      case UInt8(ascii: "&"): "&amp;"
      case UInt8(ascii: "<"): "&lt;"
      case UInt8(ascii: ">"): "&gt;"
      case UInt8(ascii: "\""): "&quot;"
      // Control characters are no text of HTML; a visible sign stands for them.
      case 0..<9, 11..<32, 127: "\u{fffd}"
      default: nil
      }
    }
  }

  /// Adds a picture that another room of this tool has drawn, as it is.
  mutating func embed(_ picture: [UInt8]) { bytes += picture }

  /// Adds an element with text in it.
  mutating func element(_ name: StaticString, _ content: String) {
    markup("<")
    markup(name)
    markup(">")
    text(content)
    markup("</")
    markup(name)
    markup(">\n")
  }

  /// Opens a section of the page, which links lead to.
  mutating func open(section anchor: String, _ title: String) {
    markup("<section id=\"")
    text(anchor)
    markup("\">\n")
    element("h2", title)
  }

  /// A list of links; nothing without any.
  mutating func list(_ label: String, _ links: [(path: String, text: String)]) {
    guard !links.isEmpty else { return }
    markup("<nav aria-label=\"")
    text(label)
    markup("\"><ul>\n")
    for (path, words) in links {
      markup("<li>")
      link(path, words)
      markup("</li>\n")
    }
    markup("</ul></nav>\n")
  }

  /// A link to a file, relative to this one, or to a section; words alone without a path.
  mutating func link(_ path: String, _ words: String) {
    guard !path.isEmpty else { return text(words) }
    markup("<a href=\"")
    // Paths have printable ASCII alone. `#` comes before the name of a section.
    let isPlain = !path.utf8.contains {
      $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "?") || $0 == UInt8(ascii: "\\")
    }
    text(
      isPlain
        ? path : path.replacing("%", with: "%25").replacing("?", with: "%3F").replacing("\\", with: "%5C"))
    markup("\">")
    text(words)
    markup("</a>")
  }

  /// A table with its caption; without rows nothing. Wide ones scroll in their own box, also by keys.
  mutating func table(_ caption: String, _ head: [String], _ rows: [[Cell]], isNarrow: Bool = false) {
    guard !rows.isEmpty else { return }
    openScroll(caption, isNarrow ? "scroll narrow" : "scroll")
    markup("<table>\n")
    element("caption", caption)
    if !head.isEmpty {
      markup("<thead><tr>")
      for name in head {
        markup("<th scope=\"col\">")
        text(name)
        markup("</th>")
      }
      markup("</tr></thead>\n")
    }
    markup("<tbody>\n")
    for row in rows {
      markup("<tr>")
      for cell in row { add(cell) }
      markup("</tr>\n")
    }
    markup("</tbody></table></div>\n")
  }

  /// A picture in a box of its own, where there is one.
  ///
  /// - Parameter kind: `scroll`, or `scroll wide` and `scroll narrow` for pictures that phones do not show, or alone do.
  mutating func figure(_ label: String, _ picture: [UInt8]?, _ kind: StaticString = "scroll") {
    guard let picture else { return }
    openScroll(label, kind)
    markup("<figure>\n")
    embed(picture)
    markup("</figure></div>\n")
  }

  private mutating func openScroll(_ label: String, _ kind: StaticString) {
    markup("<div class=\"")
    markup(kind)
    markup("\" role=\"region\" tabindex=\"0\" aria-label=\"")
    text(label)
    markup("\">\n")
  }

  /// A cell of a table.
  enum Cell {
    /// Words.
    case words(String)
    /// A path, a number, a name of the machine's.
    case code(String)
    /// Something a reader should stop at.
    case mark(String)
    /// What the row is about.
    case head(String)
    /// A name of the machine's, with words below it.
    case entry(String, String)
    /// Names that lead to files; without a path, words.
    case links([(path: String, text: String)])
  }

  private mutating func add(_ cell: Cell) {
    switch cell {
    case .words(let words):
      markup("<td>")
      text(words)
      markup("</td>")
    case .code(let code):
      markup("<td><code>")
      text(code)
      markup("</code></td>")
    case .mark(let words):
      markup("<td><mark>")
      text(words)
      markup("</mark></td>")
    case .head(let words):
      markup("<th scope=\"row\">")
      text(words)
      markup("</th>")
    case .entry(let code, let words):
      markup("<td><code>")
      text(code)
      markup("</code>")
      if !words.isEmpty {
        markup("<br>")
        text(words)
      }
      markup("</td>")
    case .links(let links):
      markup("<td>")
      for (index, link) in links.enumerated() {
        if index > 0 { text(", ") }
        self.link(link.path, link.text)
      }
      markup("</td>")
    }
  }
}
