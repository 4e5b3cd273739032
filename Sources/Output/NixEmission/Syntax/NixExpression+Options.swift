/// An option that a generated module sets, or a name that its `let` binds.
struct GeneratedOption {
  /// The attribute names, such as `networking`, `hosts` and `127.0.0.2`.
  let path: [String]
  let value: NixExpression
}

extension NixExpression {
  /// The options of a module, in the order in which they are written.
  var options: [GeneratedOption] {
    var options: [GeneratedOption] = []
    addOptions(below: [], to: &options)
    return options
  }

  private func addOptions(below parent: [String], to options: inout [GeneratedOption]) {
    switch self {
    case .function(_, let body) where parent.isEmpty: body.addOptions(below: [], to: &options)
    case .local(let names, let body) where parent.isEmpty:
      NixExpression.set(names).addOptions(below: [], to: &options)
      body.addOptions(below: [], to: &options)
    case .set(let set) where !set.isEmpty || parent.isEmpty:
      for binding in set.bindings {
        switch binding.content {
        case .value(let path, let value): value.addOptions(below: parent + path, to: &options)
        case .inherit(let names, let source):
          options += names.map { GeneratedOption(path: parent + [$0], value: source ?? .name($0)) }
        }
      }
    default: options.append(GeneratedOption(path: parent, value: self))
    }
  }
}
