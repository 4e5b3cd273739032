/// One item of a directive that is a list.
struct ListItem: Hashable, CustomStringConvertible {
  let text: String
  /// Whether it is from a line that begins with `~`, and so is denied.
  var isInverted: Bool = false

  var description: String { isInverted ? "~" + text : text }

  /// Splits the value of a line. Quotes stay, so that the items can be written again.
  static func items(in value: String, of directive: String) -> [ListItem] {
    let kind = SandboxDirectives.listKinds[directive]
    if kind == .lines { return value.isEmpty ? [] : [ListItem(text: value)] }
    let isInverted = value.hasPrefix("~")
    var isInQuotes = false
    let words = value.dropFirst(isInverted ? 1 : 0).split { character in
      if character == "\"" { isInQuotes.toggle() }
      return character == " " && !isInQuotes
    }
    return words.map { ListItem(text: String($0), isInverted: isInverted) }
  }

  /// Joins items that are all from one line.
  static func line(of items: [ListItem]) -> String {
    (items.first?.isInverted == true ? "~" : "") + items.map(\.text).joined(separator: " ")
  }

  /// Returns whether this item names the other one.
  ///
  /// `/dev/kvm` names the device rule `/dev/kvm rw`, and `/run/a` names `-/run/a` and `/run/a:ro`.
  func matches(_ other: ListItem) -> Bool {
    let isSamePath = text.hasPrefix("/") && (other.text == "-" + text || other.text == text + ":ro")
    return isInverted == other.isInverted
      && (text == other.text || other.text.hasPrefix(text + " ") || isSamePath)
  }
}
