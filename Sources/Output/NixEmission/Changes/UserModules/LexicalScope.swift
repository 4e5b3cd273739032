internal import NixReading

/// The names that an expression can see.
final class LexicalScope {
  enum Contents {
    case nothing
    /// The bindings of a `let` or a `rec`, by their first name.
    case bindings([String: [NixSyntax.Binding]])
    /// `isModule` says that NixOS calls the function, so that it takes `config`, `node` and the like.
    case parameters(NixSyntax.Parameters, isModule: Bool)
    case with(NixSyntax)
  }

  let file: ModuleFile
  let parent: LexicalScope?
  let contents: Contents

  init(file: ModuleFile) {
    self.file = file
    parent = nil
    contents = .nothing
  }

  init(_ contents: Contents, in parent: LexicalScope) {
    file = parent.file
    self.parent = parent
    self.contents = contents
  }

  convenience init(bindings: [NixSyntax.Binding], in parent: LexicalScope) {
    self.init(.bindings(Dictionary(grouping: bindings) { $0.keys[0].name ?? "" }), in: parent)
  }

  /// This scope and those around it, innermost first.
  var enclosingScopes: some Sequence<LexicalScope> { sequence(first: self, next: \.parent) }

  /// Returns the scope that defines a name, or `nil` if the name is built in or comes from a `with`.
  func owner(of name: String) -> LexicalScope? {
    enclosingScopes.first { scope in
      switch scope.contents {
      case .bindings(let bindings): bindings[name] != nil
      case .parameters(let parameters, _): parameters.wholeArgument == name || parameters.names.contains(name)
      case .nothing, .with: false
      }
    }
  }
}

/// An expression with the names that it can see.
struct ScopedExpression {
  let syntax: NixSyntax
  let scope: LexicalScope

  init(_ syntax: NixSyntax, in scope: LexicalScope) {
    self.syntax = syntax
    self.scope = scope
  }

  /// Returns the expression of a whole file, or `nil` if the file is not valid Nix.
  init?(contentsOf file: ModuleFile) {
    guard let syntax = file.syntax else { return nil }
    self.init(syntax, in: LexicalScope(file: file))
  }

  /// Returns the value of a binding. `isRecursive` says that `scope` consists of the binding and its siblings.
  init(valueOf binding: NixSyntax.Binding, in scope: LexicalScope, isRecursive: Bool) {
    self.init(binding.value, in: isRecursive && binding.inheritsVariable ? scope.parent ?? scope : scope)
  }

  var tokens: ArraySlice<NixToken> { scope.file.tokens[syntax.range] }

  /// Returns a subexpression that sees the same names.
  func child(_ syntax: NixSyntax) -> ScopedExpression { ScopedExpression(syntax, in: scope) }

  /// The expressions directly inside this one.
  var children: [ScopedExpression] {
    switch syntax.kind {
    case .constant, .variable: return []
    case .string(_, let parts), .path(_, let parts), .list(let parts), .operation(_, let parts):
      return parts.map(child)
    case .set(let bindings, let isRecursive):
      let inner = isRecursive ? LexicalScope(bindings: bindings, in: scope) : scope
      return bindings.flatMap { binding in
        binding.keys.compactMap(\.expression).map { ScopedExpression($0, in: inner) }
          + [ScopedExpression(valueOf: binding, in: inner, isRecursive: isRecursive)]
      }
    case .letIn(let bindings, let body):
      return [ScopedExpression(body, in: LexicalScope(bindings: bindings, in: scope))]
    case .function(let parameters, let body):
      return [ScopedExpression(body, in: LexicalScope(.parameters(parameters, isModule: false), in: scope))]
    case .with(let source, let body):
      return [ScopedExpression(body, in: LexicalScope(.with(source), in: scope))]
    case .assertion(let condition, let body): return [condition, body].map(child)
    case .conditional(let condition, let first, let second): return [condition, first, second].map(child)
    case .selection(let base, let keys, let fallback):
      return ([base] + keys.compactMap(\.expression) + [fallback].compactMap(\.self)).map(child)
    case .call(let function, let arguments): return ([function] + arguments).map(child)
    }
  }
}
