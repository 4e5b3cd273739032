internal import NixReading

/// Follows variables, attribute selections and imports to the expression that they name. It computes no values.
final class NameResolver {
  struct Resolution {
    var expression: ScopedExpression
    /// The attributes that remain to be selected, because `expression` does not spell them out.
    var attributes: [String]
    /// The files on the way.
    var files: Set<String>
  }

  private static let maximumDepth: Int = 200
  private static let baseSteps: Int = 200_000
  private static let stepsPerToken: Int = 50

  let files: ModuleFiles
  /// Whether the modules were too intricate to follow completely.
  private(set) var hasGivenUp: Bool = false
  private var steps: Int = 0
  private var depth: Int = 0

  init(files: ModuleFiles) { self.files = files }

  /// Counts work against a limit that grows with the input, so that no module takes more than linear time.
  func countSteps(_ count: Int) {
    steps += count
    if steps > Self.baseSteps + Self.stepsPerToken * files.tokenCount { hasGivenUp = true }
  }

  /// Runs one level of a recursion, unless it is too deep or has taken too long.
  func descend(_ body: () -> Void) {
    countSteps(1)
    if depth == Self.maximumDepth { hasGivenUp = true }
    guard !hasGivenUp else { return }
    depth += 1
    body()
    depth -= 1
  }

  func resolve(_ expression: ScopedExpression, selecting attributes: [String] = []) -> Resolution {
    var resolution = Resolution(expression: expression, attributes: attributes, files: [])
    for _ in 0..<Self.maximumDepth {
      resolution.files.insert(resolution.expression.scope.file.path)
      countSteps(1 + resolution.attributes.count)
      guard let next = follow(resolution.expression, selecting: resolution.attributes) else { break }
      (resolution.expression, resolution.attributes) = next
    }
    return resolution
  }

  /// Returns the contents of the file that a call such as `import ./file.nix` names first.
  func importedExpression(in call: ScopedExpression, by functions: Set<String>) -> ScopedExpression? {
    guard case .call(let function, let arguments) = call.syntax.kind, let name = function.lastName,
      functions.contains(name), call.scope.owner(of: "import") == nil
    else { return nil }
    return files.importedFile(for: call.child(arguments[0])).flatMap(ScopedExpression.init(contentsOf:))
  }

  private func follow(_ expression: ScopedExpression, selecting attributes: [String])
    -> (ScopedExpression, [String])?
  {
    switch expression.syntax.kind {
    case .variable(let name):
      guard let owner = expression.scope.owner(of: name), case .bindings(let bindings) = owner.contents,
        let binding = onlyBinding(of: [name] + attributes, among: bindings[name] ?? [])
      else { return nil }
      let value = ScopedExpression(valueOf: binding, in: owner, isRecursive: true)
      return (value, Array(attributes.dropFirst(binding.keys.count - 1)))
    case .selection(let base, let keys, fallback: nil):
      let names = keys.compactMap(\.name)
      return names.count == keys.count ? (expression.child(base), names + attributes) : nil
    case .letIn(let bindings, _):
      countSteps(bindings.count)
      return (expression.children[0], attributes)
    case .set(let bindings, let isRecursive) where !attributes.isEmpty:
      guard let binding = onlyBinding(of: attributes, among: bindings) else { return nil }
      let scope = isRecursive ? LexicalScope(bindings: bindings, in: expression.scope) : expression.scope
      let value = ScopedExpression(valueOf: binding, in: scope, isRecursive: isRecursive)
      return (value, Array(attributes.dropFirst(binding.keys.count)))
    case .call(_, let arguments) where arguments.count == 1:
      return importedExpression(in: expression, by: ["import"]).map { ($0, attributes) }
    default: return nil
    }
  }

  /// Returns the binding that defines an attribute path, unless others may contribute to it.
  private func onlyBinding(of path: [String], among bindings: [NixSyntax.Binding]) -> NixSyntax.Binding? {
    countSteps(bindings.count / 8)
    let candidates = bindings.filter { binding in
      zip(binding.keys, path).allSatisfy { key, name in key.name == nil || key.name == name }
    }
    guard candidates.count == 1, let binding = candidates.first, binding.keys.count <= path.count,
      binding.keys.allSatisfy({ $0.name != nil })
    else { return nil }
    return binding
  }
}
