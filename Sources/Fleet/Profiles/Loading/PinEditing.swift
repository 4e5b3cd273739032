public import FleetModel
internal import Diagnostics
internal import YAMLSources

/// Changes the pins of flake inputs in the text of a fleet.yaml. Everything else in it stays as it is.
public struct PinEditing {
  private struct Edit {
    let range: Range<Int>
    let text: String
  }

  private let bytes: [UInt8]
  private let tree: YAMLNode

  /// `nil` for a text that is not a YAML mapping.
  public init?(_ bytes: [UInt8]) {
    let parsed = YAMLDocument.parse(bytes, source: SourceID(index: 0))
    guard let tree = parsed.value, !parsed.report.hasErrors, !tree.entries.isEmpty else { return nil }
    self.bytes = bytes
    self.tree = tree
  }

  /// Names of the inputs that the file declares, in order.
  public var inputs: [String] { (tree["inputs"]?.entries ?? []).map(\.key) }

  /// The text with these pins, in place of those that it has; `nil` where an input is written in a form that has no room
  /// for them.
  public func setting(_ pins: [FlakeInput]) -> [UInt8]? {
    var edits: [Edit] = []
    var missing: [FlakeInput] = []
    for input in pins {
      guard let pin = input.pin?.value else { continue }
      guard let node = tree["inputs"]?[input.name.value.description] else {
        missing.append(input)
        continue
      }
      var added: [(String, String)] = []
      for (key, value) in Self.entries(of: pin) {
        if let former = node[key] {
          // Nothing stands after the colon of a key without a value.
          let range = Self.range(of: former.span)
          edits.append(Edit(range: range, text: range.isEmpty ? " " + value : value))
        } else {
          added.append((key, value))
        }
      }
      guard added.isEmpty || !node.entries.isEmpty else { return nil }
      if !added.isEmpty { edits.append(insertion(of: added, in: node)) }
    }
    if !missing.isEmpty {
      let entries = missing.map { ($0.name.value.description, Self.flow($0)) }
      if let inputs = tree["inputs"], !inputs.entries.isEmpty {
        edits.append(insertion(of: entries, in: inputs))
      } else if tree["inputs"] == nil {
        let value = "{" + entries.map { "\($0.0): \($0.1)" }.joined(separator: ", ") + "}"
        edits.append(insertion(of: [("inputs", value)], in: tree))
      } else {
        return nil
      }
    }
    return checked(applied(edits), pins)
  }

  private static func entries(of pin: FlakeInput.Pin) -> [(String, String)] {
    [("rev", pin.revision), ("nar-hash", pin.narHash), ("last-modified", String(pin.lastModified))]
  }

  private static func flow(_ input: FlakeInput) -> String {
    var entries = input.github.map { [("github", $0)] } ?? []
    if let branch = input.branch { entries.append(("ref", branch.value)) }
    if let pin = input.pin?.value { entries += Self.entries(of: pin) }
    if !input.follows.isEmpty {
      entries.append(("follows", "[" + input.follows.map(\.value.description).joined(separator: ", ") + "]"))
    }
    return "{" + entries.map { "\($0.0): \($0.1)" }.joined(separator: ", ") + "}"
  }

  /// New entries after the last one of a mapping that has some: on lines of their own, or in its braces.
  private func insertion(of entries: [(String, String)], in node: YAMLNode) -> Edit {
    let place = Self.range(of: node.span)
    if bytes[place.lowerBound] == UInt8(ascii: "{") {
      let last = node.entries.last.map { Self.range(of: $0.value.span).upperBound } ?? place.upperBound
      return Edit(range: last..<last, text: entries.map { ", \($0.0): \($0.1)" }.joined())
    }
    let first = Self.range(of: node.entries[0].keySpan).lowerBound
    let line = bytes[..<first].lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let indent = String(repeating: " ", count: first - line)
    var end = place.upperBound
    while end < bytes.count, !"\r\n".utf8.contains(bytes[end]) { end += 1 }
    let newline = bytes.contains(UInt8(ascii: "\r")) ? "\r\n" : "\n"
    return Edit(range: end..<end, text: entries.map { "\(newline)\(indent)\($0.0): \($0.1)" }.joined())
  }

  private static func range(of span: Span) -> Range<Int> { Int(span.start)..<Int(span.end) }

  private func applied(_ edits: [Edit]) -> [UInt8] {
    var text = bytes
    // From the end on, so that places stay right; of two at one place the later one comes after the other.
    let order = edits.enumerated().sorted {
      ($0.element.range.lowerBound, $0.offset) > ($1.element.range.lowerBound, $1.offset)
    }
    for (_, edit) in order { text.replaceSubrange(edit.range, with: Array(edit.text.utf8)) }
    return text
  }

  /// The text, if it reads as meant.
  private func checked(_ text: [UInt8], _ pins: [FlakeInput]) -> [UInt8]? {
    guard let next = PinEditing(text) else { return nil }
    let isRight = pins.allSatisfy { input in
      guard let pin = input.pin?.value else { return true }
      let node = next.tree["inputs"]?[input.name.value.description]
      return Self.entries(of: pin).allSatisfy { node?[$0.0]?.scalarText == $0.1 }
    }
    return isRight && next.tree.entries.count >= tree.entries.count ? text : nil
  }
}
