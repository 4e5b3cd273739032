internal import Diagnostics
public import FleetModel
internal import YAMLSources

/// Changes the pins of flake inputs in the text of a fleet.yaml. Everything else in it stays as it is.
public struct PinEditing {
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
  public var inputs: [String] { (tree[FleetKeys.inputs]?.entries ?? []).map(\.key) }

  /// The text with these pins, in place of those that it has; `nil` where an input is written in a form that has no room
  /// for them.
  public func setting(_ pins: [FlakeInput]) -> [UInt8]? {
    var edits: [TextEdit] = []
    var missing: [FlakeInput] = []
    for input in pins {
      guard let pin = input.pin?.value else { continue }
      guard let node = tree[FleetKeys.inputs]?.member(named: input.name.value.description) else {
        missing.append(input)
        continue
      }
      var added: [(String, String)] = []
      for (key, value) in Self.entries(of: pin) {
        if let former = node.member(named: key) {
          edits.append(TextEdit(replacing: former, with: value))
        } else {
          added.append((key, value))
        }
      }
      guard added.isEmpty || !node.entries.isEmpty else { return nil }
      if !added.isEmpty { edits.append(TextEdit(adding: added, to: node, in: bytes)) }
    }
    if !missing.isEmpty {
      let entries = missing.map { ($0.name.value.description, Self.flow($0)) }
      if let inputs = tree[FleetKeys.inputs], !inputs.entries.isEmpty {
        edits.append(TextEdit(adding: entries, to: inputs, in: bytes))
      } else if tree[FleetKeys.inputs] == nil {
        let value = "{" + entries.map { "\($0.0): \($0.1)" }.joined(separator: ", ") + "}"
        edits.append(TextEdit(adding: [(FleetKeys.inputs.name, value)], to: tree, in: bytes))
      } else {
        return nil
      }
    }
    return checked(applied(edits), pins)
  }

  private static func entries(of pin: FlakeInput.Pin) -> [(String, String)] {
    [
      (InputKeys.rev.name, pin.revision), (InputKeys.narHash.name, pin.narHash),
      (InputKeys.lastModified.name, String(pin.lastModified)),
    ]
  }

  private static func flow(_ input: FlakeInput) -> String {
    var entries = input.github.map { [(InputKeys.github.name, $0)] } ?? []
    if let branch = input.branch { entries.append((InputKeys.ref.name, branch.value)) }
    if let pin = input.pin?.value { entries += Self.entries(of: pin) }
    if !input.follows.isEmpty {
      entries.append(
        (InputKeys.follows.name, "[" + input.follows.map(\.value.description).joined(separator: ", ") + "]"))
    }
    return "{" + entries.map { "\($0.0): \($0.1)" }.joined(separator: ", ") + "}"
  }

  private func applied(_ edits: [TextEdit]) -> [UInt8] {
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
      let node = next.tree[FleetKeys.inputs]?.member(named: input.name.value.description)
      return Self.entries(of: pin).allSatisfy { node?.member(named: $0.0)?.scalarText == $0.1 }
    }
    return isRight && next.tree.entries.count >= tree.entries.count ? text : nil
  }
}
