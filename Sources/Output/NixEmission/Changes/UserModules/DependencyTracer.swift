internal import Digests
internal import NixReading

/// Everything that a value is made from.
struct Dependencies {
  /// Changes with any token or file that the value uses.
  private(set) var digest: SHA256Digest = .zero
  var files: Set<String> = []
  /// The files whose bytes count, including comments and layout.
  var textFiles: Set<String> = []
  /// What it reads from the module's arguments, such as `config.services.nginx.enable`. An empty path is all of them.
  var arguments: Set<[String]> = []
  /// Whether it has a name or a text that concerns ports or logins.
  var mentionsAccess: Bool = false

  /// Returns the same dependencies with a digest that also covers `fact`.
  func including(_ fact: String) -> Dependencies {
    var result = self
    result.digest = SHA256.digest(of: Array("\(digest) \(fact)".utf8))
    return result
  }
}

/// Finds the dependencies of expressions by following their names and paths.
final class DependencyTracer {
  private struct Location: Hashable {
    let file: String
    let range: Range<Int>
    var attributes: [String] = []
  }

  /// Names that Nix defines, and that a `with` cannot hide.
  private static let builtInNames: Set<String> = [
    "true", "false", "null", "builtins", "import", "map", "toString",
  ]
  /// Names that make a value depend on line numbers.
  private static let positionNames: Set<String> = ["__curPos", "unsafeGetAttrPos"]

  private let resolver: NameResolver
  private var tokenDigests: [Location: SHA256Digest] = [:]
  private var found: Dependencies = Dependencies()
  private var facts: [String] = []
  private var visitOrder: [Location: Int] = [:]

  init(resolver: NameResolver) { self.resolver = resolver }

  /// Returns `base` together with the dependencies of some expressions.
  func trace(_ expressions: [ScopedExpression], addingTo base: Dependencies) -> Dependencies {
    resolver.countSteps(base.files.count + base.arguments.count)
    (found, facts, visitOrder) = (base, [], [:])
    for expression in expressions { addValue(expression) }
    return found.including(facts.joined(separator: "\n"))
  }

  private func addValue(_ expression: ScopedExpression, selecting attributes: [String] = []) {
    resolver.descend {
      let resolution = resolver.resolve(expression, selecting: attributes)
      let value = resolution.expression
      found.files.formUnion(resolution.files)
      let location = Location(
        file: value.scope.file.path, range: value.syntax.range, attributes: resolution.attributes)
      guard isFirstVisit(to: location) else { return }
      facts.append("\(digestOfTokens(in: value)) \(resolution.attributes.joined(separator: "\0"))")
      if !value.scope.file.identifiers.isDisjoint(with: Self.positionNames) { addText(of: value.scope.file) }
      if case .variable(let name) = value.syntax.kind {
        addDefinitions(of: name, selecting: resolution.attributes, in: value.scope)
      } else {
        addReferences(in: value)
      }
    }
  }

  private func isFirstVisit(to location: Location) -> Bool {
    if let position = visitOrder[location] {
      facts.append("value \(position) again")
      return false
    }
    visitOrder[location] = visitOrder.count
    return true
  }

  private func digestOfTokens(in expression: ScopedExpression) -> SHA256Digest {
    let location = Location(file: expression.scope.file.path, range: expression.syntax.range)
    if let known = tokenDigests[location] { return known }
    resolver.countSteps(location.range.count)
    var bytes: [UInt8] = []
    for token in expression.tokens {
      bytes += "\(token.kind.rawValue) \(token.bytes.count) ".utf8
      bytes += token.bytes
    }
    let digest = SHA256.digest(of: bytes)
    tokenDigests[location] = digest
    return digest
  }

  /// Adds what an expression refers to. Its own tokens are already part of the digest.
  private func addReferences(in expression: ScopedExpression) {
    var children = expression.children
    switch expression.syntax.kind {
    case .path: addFiles(namedBy: expression)
    case .string:
      resolver.countSteps(expression.tokens.reduce(0) { $0 + $1.bytes.count } / 256)
      if expression.tokens.contains(where: { $0.kind == .text && AccessWords.occur(inText: $0.bytes) }) {
        found.mentionsAccess = true
      }
    case .set(let bindings, _):
      if bindings.flatMap(\.keys).compactMap(\.name).contains(where: AccessWords.occur(inName:)) {
        found.mentionsAccess = true
      }
    case .letIn(let bindings, _): resolver.countSteps(bindings.count)
    case .call:
      if let contents = resolver.importedExpression(in: expression, by: ["import", "callPackage"]) {
        children.remove(at: 1)
        addValue(contents)
      }
    default: break
    }
    for child in children {
      if child.syntax.lastName != nil, !hasComputedKey(child) {
        addValue(child)
      } else {
        resolver.descend { addReferences(in: child) }
      }
    }
  }

  private func hasComputedKey(_ expression: ScopedExpression) -> Bool {
    guard case .selection(_, let keys, _) = expression.syntax.kind else { return false }
    return keys.contains { $0.name == nil }
  }

  /// Adds the possible sources of a variable that does not lead to a single binding.
  private func addDefinitions(of name: String, selecting attributes: [String], in scope: LexicalScope) {
    guard let owner = scope.owner(of: name) else {
      guard !Self.builtInNames.contains(name) else { return }
      for enclosing in scope.enclosingScopes {
        guard case .with(let source) = enclosing.contents, let outer = enclosing.parent else { continue }
        addValue(ScopedExpression(source, in: outer), selecting: [name] + attributes)
      }
      return
    }
    switch owner.contents {
    case .bindings(let bindings):
      for binding in bindings[name] ?? [] {
        facts.append(binding.keys.map { $0.name ?? "" }.joined(separator: "\0"))
        if binding.keys.compactMap(\.name).contains(where: AccessWords.occur(inName:)) {
          found.mentionsAccess = true
        }
        for key in binding.keys.compactMap(\.expression) { addValue(ScopedExpression(key, in: owner)) }
        addValue(ScopedExpression(valueOf: binding, in: owner, isRecursive: true))
      }
    case .parameters(let parameters, let isModule):
      if let value = parameters.defaults[name] { addValue(ScopedExpression(value, in: owner)) }
      guard isModule else { return }
      let path = parameters.wholeArgument == name ? attributes : [name] + attributes
      found.arguments.insert(Array(path.drop { $0 == "specialArgs" }.prefix(UserModules.maximumOptionLength)))
    case .nothing, .with: break
    }
  }

  private func addFiles(namedBy path: ScopedExpression) {
    guard let target = resolver.files.target(of: path) else { return }
    for file in resolver.files.files(under: target) {
      resolver.countSteps(1)
      facts.append(String(file.path.dropFirst(target.count)))
      addText(of: file)
      // The path may also be imported, and then what the file refers to counts too.
      if let contents = ScopedExpression(contentsOf: file) { addValue(contents) }
    }
  }

  private func addText(of file: ModuleFile) {
    facts.append(file.digest.description)
    found.files.insert(file.path)
    found.textFiles.insert(file.path)
    if file.mentionsAccess { found.mentionsAccess = true }
  }
}
