internal import NixReading

/// The options that a generated Nix file sets, each with the tokens of its value.
///
/// It reads nested sets, and lists the bindings of a `let` like options. `UserModules` reads the modules that people write.
struct NixOutline {
  /// An option's attribute names, without quotes: `networking`, `hosts`, `127.0.0.2`.
  typealias Path = [String]

  /// A value that is one plain string is a single text token with the string's contents, however it is quoted.
  var values: [Path: [NixToken]] = [:]
  /// The tokens that belong to no option: all of them if the file is not a set.
  var others: [NixToken] = []

  init(_ bytes: [UInt8]) {
    let tokens = NixTokenizer(bytes).tokens
    if let module = NixParser.parse(tokens) { addModule(module, tokens: tokens) } else { others = tokens }
  }

  /// The options whose values differ, in order.
  func differences(from former: NixOutline) -> [Path] {
    Set(values.keys).union(former.values.keys).filter { values[$0] != former.values[$0] }
      .sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// Whether it sets an option, or one below it.
  func has(_ path: Path) -> Bool { values.keys.contains { $0.starts(with: path) } }

  /// Returns the value of an option that is set to a plain string.
  func string(at path: Path) -> String? {
    guard let value = values[path], value.count == 1, value[0].kind == .text else { return nil }
    return value[0].spelling
  }

  private mutating func addModule(_ module: NixSyntax, tokens: [NixToken]) {
    switch module.kind {
    case .function(let parameters, let body) where parameters.defaults.isEmpty:
      addModule(body, tokens: tokens)
    case .letIn(let bindings, let body):
      add(bindings, below: [], tokens: tokens)
      addModule(body, tokens: tokens)
    case .set(let bindings, isRecursive: false): add(bindings, below: [], tokens: tokens)
    default: others += tokens[module.range]
    }
  }

  private mutating func add(_ bindings: [NixSyntax.Binding], below parent: Path, tokens: [NixToken]) {
    for binding in bindings {
      let names = binding.keys.map { key in
        key.name ?? tokens[key.expression?.range ?? binding.range].map(\.spelling).joined()
      }
      let path = parent + names
      switch binding.value.kind {
      case .set(let inner, isRecursive: false) where !inner.isEmpty: add(inner, below: path, tokens: tokens)
      case .string(let value?, _): values[path, default: []].append(NixToken(.text, value[...]))
      case .selection(let source, _, _) where binding.value.range == binding.range:
        // An inherited name has its source outside its own tokens.
        values[path, default: []] += tokens[source.range] + tokens[binding.range]
      default: values[path, default: []] += tokens[binding.value.range]
      }
    }
  }
}
