internal import NixReading

/// An option that a module of the user's sets in plain form. A set that is the argument of a function counts as one value.
struct WrittenOption: Sendable {
  /// A value of which NixOS takes only one.
  enum Scalar: Equatable, Sendable, CustomStringConvertible {
    case boolean(Bool)
    case integer(Int)
    case text(String)

    /// Returns `nil` for a text of several lines, which may be of a type that adds up.
    init?(line text: String) {
      guard !text.utf8.contains(10) else { return nil }
      self = .text(text)
    }

    var description: String {
      switch self {
      case .boolean(let value): "\(value)"
      case .integer(let number): "\(number)"
      case .text(let text): "\"\(text)\""
      }
    }
  }

  let path: [String]
  /// The value, if it is a plain scalar.
  let scalar: Scalar?
  /// Whether the value is a string that is not empty.
  let hasText: Bool
  /// The identifiers in the value.
  let identifiers: Set<String>
  let line: Int

  /// Returns the options of a module, or none if it is not valid Nix.
  static func all(in source: [UInt8]) -> [WrittenOption] {
    var reader = Reader(source: source, tokens: NixTokenizer(source).tokens)
    if let module = NixParser.parse(reader.tokens) { reader.read(module) }
    return reader.options
  }

  private struct Reader {
    let source: [UInt8]
    let tokens: [NixToken]
    var options: [WrittenOption] = []
    /// The last offset whose line is known. The options come in the order of the source.
    var position: (offset: Int, line: Int) = (0, 1)

    /// Reads a whole module, which may be wrapped in functions, or be merged from several.
    mutating func read(_ module: NixSyntax) {
      switch module.kind {
      case .function(_, let body), .letIn(_, let body), .with(_, let body), .assertion(_, let body):
        read(body)
      case .call(_, let parts), .list(let parts), .operation(_, let parts): for part in parts { read(part) }
      case .set(let bindings, _): read(bindings, below: [])
      default: break
      }
    }

    private mutating func read(_ bindings: [NixSyntax.Binding], below parent: [String]) {
      for binding in bindings where binding.keys.allSatisfy({ $0.name != nil }) {
        var path = parent + binding.keys.compactMap(\.name)
        if parent.isEmpty, path.first == "config" { path.removeFirst() }
        if case .set(let inner, _) = binding.value.kind {
          read(inner, below: path)
        } else {
          add(binding, at: path)
        }
      }
    }

    private mutating func add(_ binding: NixSyntax.Binding, at path: [String]) {
      let offset = max(tokens[binding.range.lowerBound].bytes.startIndex, position.offset)
      position = (offset, position.line + source[position.offset..<offset].count { $0 == 10 })
      let value = binding.value
      var hasText = false
      if case .string = value.kind { hasText = value.stringValue != "" }
      options.append(
        WrittenOption(
          path: path, scalar: scalar(of: value), hasText: hasText,
          identifiers: Set(tokens[value.range].filter { $0.kind == .identifier }.map(\.spelling)),
          line: position.line))
    }

    private func scalar(of value: NixSyntax) -> Scalar? {
      if let text = value.stringValue { return Scalar(line: text) }
      let spelling = value.range.count <= 2 ? tokens[value.range].map(\.spelling).joined() : ""
      return Bool(spelling).map(Scalar.boolean) ?? Int(spelling).map(Scalar.integer)
    }
  }
}
