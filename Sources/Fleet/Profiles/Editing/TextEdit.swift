internal import Diagnostics
internal import YAMLSources

/// Replaces a part of a profile's text.
struct TextEdit {
  let range: Range<Int>
  let text: String
}

extension TextEdit {
  init(replacing node: YAMLNode, with value: String) {
    range = Int(node.span.start)..<Int(node.span.end)
    // Nothing stands after the colon of a key without a value.
    text = range.isEmpty ? " " + value : value
  }

  /// New entries after the last one of a mapping that has some: on lines of their own, or in its braces.
  init(adding entries: [(String, String)], to node: YAMLNode, in bytes: [UInt8]) {
    var end: Int = Int(node.span.end)
    if bytes[Int(node.span.start)] == UInt8(ascii: "{") {
      end = node.entries.last.map { Int($0.value.span.end) } ?? end
      text = entries.map { ", \($0.0): \($0.1)" }.joined()
    } else {
      let before: ArraySlice<UInt8> = bytes[..<Int(node.entries[0].keySpan.start)]
      let indent: String = String(repeating: " ", count: before.reversed().prefix { $0 == 32 }.count)
      while end < bytes.count, !"\r\n".utf8.contains(bytes[end]) { end += 1 }
      let newline: String = bytes.contains(UInt8(ascii: "\r")) ? "\r\n" : "\n"
      text = entries.map { "\(newline)\(indent)\($0.0): \($0.1)" }.joined()
    }
    range = end..<end
  }
}
