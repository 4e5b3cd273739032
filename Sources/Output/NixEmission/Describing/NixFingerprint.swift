internal import Diagnostics
internal import Digests

/// Collects Nix expressions for a digest that changes with their meaning, and not with their layout or comments.
struct NixFingerprint {
  /// What shared modules write as `${thisNode.KEY}`. It is filled in, so that sharing a module changes no digest.
  private let values: NodeValues
  private var bytes: [UInt8] = []

  init(filling values: NodeValues = NodeValues()) {
    self.values = values
    bytes.reserveCapacity(512)
  }

  var digest: SHA256Digest { SHA256.digest(of: bytes) }

  mutating func add(_ option: GeneratedOption) {
    add(names: option.path)
    add(option.value)
  }

  private mutating func add(_ expression: NixExpression) {
    switch expression {
    case .null: add(tag: "0")
    case .boolean(let value): add(tag: value ? "t" : "f")
    case .integer(let number): add(names: ["\(number)"], tag: "#")
    case .string(let parts): add(parts, tag: "\"")
    case .path(let parts): add(parts, tag: "/")
    case .name(let name): add(names: [name], tag: "v")
    case .list(let elements): add(elements, tag: "[")
    case .set(let set):
      add(tag: "{")
      for option in NixExpression.set(set).options { add(option) }
      add(tag: "}")
    case .select(let base, let keys, let fallback):
      let names = keys.map { key -> NixExpression in
        switch key {
        case .literal(let name): .literal(name)
        case .interpolation(let inner): inner
        }
      }
      add([base, .list(names)] + (fallback.map { [$0] } ?? []), tag: ".")
    case .apply(let function, let arguments): add([function] + arguments, tag: "(")
    case .function(.variable(let name), let body): add([.name(name), body], tag: ":")
    case .function(.attributes(let names, _, let whole), let body):
      add([.literals(names + [whole ?? ""]), body], tag: ":")
    case .local(let names, let body): add([.set(names), body], tag: "l")
    case .update(let left, let right): add([left, right], tag: "u")
    case .concatenation(let left, let right): add([left, right], tag: "+")
    }
  }

  private mutating func add(_ expressions: [NixExpression], tag: Unicode.Scalar) {
    add(tag: tag)
    for expression in expressions { add(expression) }
    add(tag: ")")
  }

  private mutating func add(_ parts: [NixStringPart], tag: Unicode.Scalar) {
    add(tag: tag)
    for part in parts {
      if let text = values.text(of: part) {
        bytes.append(text: text)
      } else if case .interpolation(let inner) = part {
        add([inner], tag: "$")
      }
    }
    add(tag: ")")
  }

  private mutating func add(names: [String], tag: Unicode.Scalar = "=") {
    for name in names {
      add(tag: tag)
      bytes.append(text: name)
    }
  }

  /// No text of a profile has a NUL, so a tag cannot be mistaken for a part of one.
  private mutating func add(tag: Unicode.Scalar) {
    bytes.append(0)
    bytes.append(UInt8(ascii: tag))
  }
}
