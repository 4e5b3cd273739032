internal import Diagnostics

extension NixExpression {
  /// The variables that it reads, each with the attributes behind it. Those that it binds itself are among them.
  var variables: Set<[String]> {
    var found: Set<[String]> = []
    addVariables(to: &found)
    return found
  }

  private func addVariables(to found: inout Set<[String]>) {
    switch self {
    case .null, .boolean, .integer: break
    case .name(let name): found.insert([name])
    case .string(let parts), .path(let parts):
      for case .interpolation(let inner) in parts { inner.addVariables(to: &found) }
    case .list(let elements): for element in elements { element.addVariables(to: &found) }
    case .set(let set):
      for binding in set.bindings {
        switch binding.content {
        case .value(_, let value), .inherit(_, let value?): value.addVariables(to: &found)
        case .inherit(let names, nil): found.formUnion(names.map { [$0] })
        }
      }
    case .select(let base, let keys, let fallback):
      var attributes: [String] = []
      for key in keys {
        switch key {
        case .literal(let text): attributes.append(text)
        case .interpolation(let inner): inner.addVariables(to: &found)
        }
      }
      if case .name(let name) = base {
        found.insert([name] + attributes)
      } else {
        base.addVariables(to: &found)
      }
      fallback?.addVariables(to: &found)
    case .apply(let callee, let arguments): NixExpression.list([callee] + arguments).addVariables(to: &found)
    case .function(_, let body): body.addVariables(to: &found)
    case .local(let set, let body): NixExpression.list([.set(set), body]).addVariables(to: &found)
    case .update(let left, let right), .concatenation(let left, let right):
      NixExpression.list([left, right]).addVariables(to: &found)
    }
  }
}

extension NixSet {
  /// The same attributes, with three or more that begin alike in a set of their own, as statix asks.
  var folded: NixSet {
    guard bindings.count > 2 else { return self }
    var result: NixSet = NixSet()
    var done: Set<String> = []
    for binding in bindings {
      let alike: [Binding] = bindings.filter { $0.path.count > 1 && $0.path.first == binding.path.first }
      guard alike.count > 2, binding.path.count > 1 else {
        result.bindings.append(binding)
        continue
      }
      guard done.insert(binding.path[0]).inserted else { continue }
      var depth: Int = 1
      while alike.allSatisfy({ $0.path.count > depth + 1 && $0.path[depth] == binding.path[depth] }) {
        depth += 1
      }
      var inner: NixSet = NixSet()
      for var one in alike {
        guard case .value(let path, let value) = one.content else { continue }
        one.content = .value(path: Array(path.dropFirst(depth)), value)
        inner.bindings.append(one)
      }
      result.add(Array(binding.path.prefix(depth)), to: .set(inner.folded), binding.origin, startsGroup: true)
    }
    return result
  }
}

extension NixSet.Binding {
  /// Empty for `inherit`.
  fileprivate var path: [String] { if case .value(let path, _) = content { path } else { [] } }
}
