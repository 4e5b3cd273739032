internal import Artifacts
internal import Digests
internal import NixReading
internal import NodeDescriptions

/// The options that a node's own modules and its disko file set, on one side of a comparison.
///
/// Where the text does not spell out the options, as in the result of a function of nixpkgs, the whole expression is one
/// definition of the enclosing option. At the top of a module, that is the empty option, which stands for any.
final class UserModules {
  typealias Option = [String]

  struct Definition {
    /// The dependencies of the value, and of all conditions and priorities above it.
    let dependencies: Dependencies
    let value: ScopedExpression
  }

  /// What is known at a place in a module.
  private struct Context {
    var option: Option = []
    var dependencies: Dependencies = Dependencies()
    var isInDiskoFile: Bool = false
  }

  /// Stands for a name that is computed.
  static let anyName: String = "*"
  /// Stands for the list of the node's modules among the files that a definition depends on.
  static let importList: String = "configuration.nix"
  static let maximumOptionLength: Int = 32

  /// Functions that return their last argument with a condition or a priority, and their numbers of arguments.
  private static let wrappers: [String: Int] = [
    "mkIf": 2, "optionalAttrs": 2, "mkAssert": 3, "mkForce": 1, "mkDefault": 1, "mkOptionDefault": 1,
    "mkVMOverride": 1, "mkOverride": 2, "mkBefore": 1, "mkAfter": 1, "mkOrder": 2,
  ]

  let files: ModuleFiles
  /// The definitions of each option, in the order of the imports.
  private(set) var definitions: [Option: [Definition]] = [:]
  /// The bindings that were read as options, by file.
  private(set) var bindings: [String: [(option: Option, range: Range<Int>)]] = [:]

  private let resolver: NameResolver
  private let tracer: DependencyTracer
  private var visitedModules: Set<String> = []
  private var hasUnreadableRoot: Bool = false

  /// Whether every module could be followed to its end.
  var isComplete: Bool { !resolver.hasGivenUp && !hasUnreadableRoot }

  init(_ roots: NodeDescription.UserModules, among comparedFiles: ComparedFiles, directory: String) {
    files = ModuleFiles(comparedFiles, directory: directory)
    resolver = NameResolver(files: files)
    tracer = DependencyTracer(resolver: resolver)
    if let path = roots.diskoFile { collectRoot(at: path, isDiskoFile: true) }
    for path in roots.imports { collectRoot(at: path, isDiskoFile: false) }
  }

  /// Returns whether a path below a node's directory is a copy of a user's file.
  static func isUserFile(_ path: String) -> Bool { path.hasPrefix("own/") || path.hasPrefix("used/") }

  private func collectRoot(at path: String, isDiskoFile: Bool) {
    var context = Context(isInDiskoFile: isDiskoFile)
    context.dependencies.files = [Self.importList]
    guard let file = files.file(at: path), let module = ScopedExpression(contentsOf: file) else {
      hasUnreadableRoot = true
      return
    }
    if visitedModules.insert("\(context.dependencies.digest) \(file.path)").inserted {
      collect(module, in: context)
    }
  }

  // MARK: Collecting definitions

  private func collect(_ expression: ScopedExpression, in outer: Context) {
    resolver.descend {
      guard let (value, context) = resolve(expression, in: outer) else {
        return define(expression, in: outer)
      }
      switch value.syntax.kind {
      case .set(let bindings, let isRecursive):
        let scope = isRecursive ? LexicalScope(bindings: bindings, in: value.scope) : value.scope
        for binding in bindings { collect(binding, in: scope, isRecursive: isRecursive, context: context) }
        // An empty set can create something, as in `users.groups.backup = { };`.
        if bindings.isEmpty, context.option.count > 1 { define(value, in: context) }
      case .function(let parameters, let body) where context.option.isEmpty:
        let scope = LexicalScope(.parameters(parameters, isModule: true), in: value.scope)
        collect(ScopedExpression(body, in: scope), in: context)
      case .path where context.option.isEmpty: collectModule(at: value, in: context)
      case .with: collect(value.children[0], in: context)
      case .assertion(let condition, let body):
        collect(value.child(body), in: adding([value.child(condition)], to: context))
      case .conditional: collectBranches(of: value, in: context, using: collect(_:in:))
      case .operation(["//"], _): collectUpdate(value.children, in: context)
      case .call: collectCall(value, in: context)
      default: define(value, in: context)
      }
    }
  }

  private func collect(
    _ binding: NixSyntax.Binding, in scope: LexicalScope, isRecursive: Bool, context outer: Context
  ) {
    var context = outer
    for key in binding.keys {
      let computed = key.expression.map { ScopedExpression($0, in: scope) }
      if let computed { context = adding([computed], to: context) }
      let name =
        key.name ?? computed.flatMap { resolver.resolve($0).expression.syntax.stringValue } ?? Self.anyName
      if !context.option.isEmpty || name != "config" { context.option.append(name) }
    }
    bindings[scope.file.path, default: []].append((context.option, binding.range))
    let value = ScopedExpression(valueOf: binding, in: scope, isRecursive: isRecursive)
    if context.option == ["imports"] {
      context.option = []
      collectElements(of: value, in: context)
    } else if context.option.count < Self.maximumOptionLength {
      collect(value, in: context)
    } else {
      define(value, in: context)
    }
  }

  /// Collects the definitions in a list such as `imports` or the argument of `mkMerge`.
  private func collectElements(of list: ScopedExpression, in outer: Context) {
    resolver.descend {
      guard let (value, context) = resolve(list, in: outer) else { return define(list, in: outer) }
      let children = value.children
      switch value.syntax.kind {
      case .list: for element in children { collect(element, in: context) }
      case .with, .operation(["++"], _): for part in children { collectElements(of: part, in: context) }
      case .conditional: collectBranches(of: value, in: context, using: collectElements(of:in:))
      case .call(let function, let arguments) where function.lastName == "optionals" && arguments.count == 2:
        collectElements(of: children[2], in: adding(children.dropLast(), to: context))
      case .call(let function, let arguments) where function.lastName == "optional" && arguments.count == 2:
        collect(children[2], in: adding(children.dropLast(), to: context))
      default: define(value, in: context)
      }
    }
  }

  private func collectModule(at path: ScopedExpression, in context: Context) {
    guard let file = files.importedFile(for: path), let module = ScopedExpression(contentsOf: file) else {
      return define(path, in: context)
    }
    // NixOS reads a module once, however often it is imported.
    guard visitedModules.insert("\(context.dependencies.digest) \(file.path)").inserted else { return }
    collect(module, in: context)
  }

  private func collectBranches(
    of conditional: ScopedExpression, in outer: Context,
    using collectBranch: (ScopedExpression, Context) -> Void
  ) {
    let children = conditional.children
    let context = adding([children[0]], to: outer)
    collectBranch(children[1], adding(fact: "then", to: context))
    collectBranch(children[2], adding(fact: "else", to: context))
  }

  /// In `a // b`, each name of `b` replaces all that `a` has below it. So the names on the right are a condition of the left.
  private func collectUpdate(_ operands: [ScopedExpression], in outer: Context) {
    var context = outer
    for operand in operands.reversed() {
      collect(operand, in: context)
      if case .set(let bindings, _) = operand.syntax.kind, bindings.allSatisfy({ $0.keys[0].name != nil }) {
        context = adding(fact: "\(Set(bindings.compactMap { $0.keys[0].name }).sorted())", to: context)
      } else {
        context = adding([operand], to: context)
      }
    }
  }

  private func collectCall(_ call: ScopedExpression, in context: Context) {
    let children = call.children
    let (function, arguments) = (children[0], children.dropFirst())
    let name = function.syntax.lastName ?? ""
    if Self.wrappers[name] == arguments.count, let wrapped = arguments.last {
      collect(wrapped, in: adding(children.dropLast(), to: context))
    } else if name == "mkMerge", arguments.count == 1 {
      collectElements(of: children[1], in: adding([function], to: context))
    } else if name == "recursiveUpdate", arguments.count == 2 {
      for argument in arguments { collect(argument, in: adding([function], to: context)) }
    } else if let contents = resolver.importedExpression(in: call, by: ["import"]) {
      collectBody(of: contents, calledWith: arguments.dropFirst(), by: call, in: context)
    } else {
      collectBody(of: function, calledWith: arguments, by: call, in: context)
    }
  }

  /// Treats the arguments of a user's function as conditions of every option in its body.
  private func collectBody(
    of function: ScopedExpression, calledWith arguments: ArraySlice<ScopedExpression>,
    by call: ScopedExpression,
    in outer: Context
  ) {
    var body = function
    var context = outer
    for _ in arguments {
      guard let (value, inner) = resolve(body, in: context),
        case .function(let parameters, _) = value.syntax.kind
      else { return define(call, in: outer) }
      context = adding(fact: parameters.wholeArgument ?? "", to: inner)
      body = value.children[0]
    }
    collect(body, in: adding(arguments, to: context))
  }

  private func define(_ value: ScopedExpression, in context: Context) {
    let option = context.option.isEmpty && context.isInDiskoFile ? ["disko"] : context.option
    let definition = Definition(dependencies: adding([value], to: context).dependencies, value: value)
    definitions[Array(option.prefix(Self.maximumOptionLength)), default: []].append(definition)
  }

  // MARK: Contexts

  /// Returns the expression that another one names, or `nil` if that selects from a value that is not spelt out.
  private func resolve(_ expression: ScopedExpression, in outer: Context) -> (ScopedExpression, Context)? {
    let resolution = resolver.resolve(expression)
    guard resolution.attributes.isEmpty else { return nil }
    var context = outer
    context.dependencies.files.formUnion(resolution.files)
    return (resolution.expression, context)
  }

  private func adding(_ conditions: ArraySlice<ScopedExpression>, to outer: Context) -> Context {
    var context = outer
    context.dependencies = tracer.trace(Array(conditions), addingTo: outer.dependencies)
    return context
  }

  private func adding(fact: String, to outer: Context) -> Context {
    var context = outer
    context.dependencies = outer.dependencies.including(fact)
    return context
  }
}
