/// `thisNode` in a node's `services.nix`: what shared modules write as `${thisNode.KEY}`, and shared texts as `@KEY@`.
struct NodeValues: Sendable {
  typealias Entry = (key: String, value: String)

  static let name: String = "thisNode"
  /// Stands for itself in a text that has something like `@name@` of its own.
  static let sign: Entry = ("at", "@")

  var entries: [Entry] = []

  init(_ entries: [Entry] = []) { self.entries = entries }

  /// Reads them from a `services.nix`. No value has a character that Nix escapes.
  init(in list: [UInt8]) {
    guard let start = list.firstRange(of: Array("\n  \(Self.name) = {\n".utf8)) else { return }
    for line in list[start.upperBound...].prefix(while: { $0 != UInt8(ascii: "}") }).split(separator: 10) {
      let words: [ArraySlice<UInt8>] = line.split(separator: 32)
      guard words.count == 3, words[1].elementsEqual("=".utf8) else { continue }
      let value: ArraySlice<UInt8> = words[2].dropFirst().dropLast(2)
      entries.append((String(decoding: words[0], as: UTF8.self), String(decoding: value, as: UTF8.self)))
    }
  }

  /// Returns a part of a string as this node gets it, or `nil` if only Nix can tell.
  func text(of part: NixStringPart) -> String? {
    switch part {
    case .literal(let text): return text
    case .interpolation(.select(.name(Self.name), let keys, _)):
      guard case .literal(let key)? = keys.first else { return nil }
      return entries.first { $0.key == key }?.value
    case .interpolation: return nil
    }
  }

  /// What `fill` of `services.nix` makes of a text.
  func filled(text: [UInt8]) -> [UInt8] { replacing(in: text, between: "@", "@") }

  /// A module as it would be written for this node alone.
  func filled(module: [UInt8]) -> [UInt8] { replacing(in: module, between: "${\(Self.name).", "}") }

  /// In one pass, as `builtins.replaceStrings` does.
  private func replacing(in text: [UInt8], between opening: String, _ closing: String) -> [UInt8] {
    guard let first = opening.utf8.first, !entries.isEmpty, text.contains(first) else { return text }
    let marks: [(mark: [UInt8], value: String)] = entries.map {
      (Array((opening + $0.key + closing).utf8), $0.value)
    }
    var result: [UInt8] = []
    var rest: ArraySlice<UInt8> = text[...]
    while let place = rest.firstIndex(of: first) {
      result += rest[..<place]
      if let (mark, value) = marks.first(where: { rest[place...].starts(with: $0.mark) }) {
        result += value.utf8
        rest = rest[(place + mark.count)...]
      } else {
        result.append(first)
        rest = rest[(place + 1)...]
      }
    }
    return result + rest
  }
}
