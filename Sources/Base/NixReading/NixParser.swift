/// Builds the syntax tree of a Nix file from its tokens.
public struct NixParser {
  private struct SyntaxError: Error {}

  /// Deeper nesting is refused, so that no code that walks the tree can overflow the stack.
  private static let maximumDepth: Int = 200
  private static let binaryOperators: Set<String> = [
    "==", "!=", "<", "<=", ">", ">=", "&&", "||", "->", "//", "++", "+", "-", "*", "/", "|>", "<|", "?",
  ]

  private let tokens: [NixToken]
  private var index: Int = 0
  private var depth: Int = 0
  private var isTooDeep: Bool = false

  /// Returns `nil` if the tokens are not one expression, or if it is nested too deeply.
  public static func parse(_ tokens: [NixToken]) -> NixSyntax? {
    var parser = NixParser(tokens: tokens)
    let expression = try? parser.parseExpression()
    return parser.index == tokens.count ? expression : nil
  }

  /// Returns the token at which a file stops being valid Nix, or `nil` if it is valid or too deeply nested to tell.
  public static func firstInvalidToken(in tokens: [NixToken]) -> NixToken? {
    var parser = NixParser(tokens: tokens)
    let expression = try? parser.parseExpression()
    guard expression == nil || parser.index < tokens.count, !parser.isTooDeep else { return nil }
    return parser.peek() ?? tokens.last
  }

  private init(tokens: [NixToken]) { self.tokens = tokens }

  // MARK: Reading tokens

  private func peek(_ distance: Int = 0) -> NixToken? {
    index + distance < tokens.count ? tokens[index + distance] : nil
  }

  private func isNext(_ word: String, after distance: Int = 0) -> Bool {
    peek(distance)?.matches(word) == true
  }

  private mutating func accept(_ word: String) -> Bool {
    guard isNext(word) else { return false }
    index += 1
    return true
  }

  private mutating func expect(_ word: String) throws {
    guard accept(word) else { throw SyntaxError() }
  }

  private mutating func take(_ kind: NixToken.Kind) -> NixToken? {
    guard let token = peek(), token.kind == kind else { return nil }
    index += 1
    return token
  }

  private mutating func parseIdentifier() throws -> String {
    guard let token = take(.identifier) else { throw SyntaxError() }
    return token.spelling
  }

  private mutating func descend() throws {
    depth += 1
    isTooDeep = depth > Self.maximumDepth
    if isTooDeep { throw SyntaxError() }
  }

  // MARK: Expressions

  private mutating func parseExpression(before terminator: String) throws -> NixSyntax {
    let expression = try parseExpression()
    try expect(terminator)
    return expression
  }

  private mutating func parseExpression() throws -> NixSyntax {
    try descend()
    defer { depth -= 1 }
    let start = index
    let kind: NixSyntax.Kind
    if isAtFunction {
      kind = try .function(parseParameters(), body: parseExpression())
    } else if accept("let") {
      kind = try .letIn(parseBindings(before: "in"), body: parseExpression())
    } else if accept("with") {
      kind = try .with(parseExpression(before: ";"), body: parseExpression())
    } else if accept("assert") {
      kind = try .assertion(parseExpression(before: ";"), body: parseExpression())
    } else if accept("if") {
      kind = try .conditional(
        parseExpression(before: "then"), then: parseExpression(before: "else"), else: parseExpression())
    } else {
      return try parseOperation()
    }
    return NixSyntax(kind: kind, range: start..<index)
  }

  private mutating func parseOperation() throws -> NixSyntax {
    let start = index
    var operators: Set<String> = []
    var operands: [NixSyntax] = []
    var lastOperator: String?
    repeat {
      if lastOperator == "?" {
        operands += try parseKeys().compactMap(\.expression)
      } else {
        while accept("!") || accept("-") { operators.insert(tokens[index - 1].spelling) }
        operands.append(try parseCall())
      }
      lastOperator = takeBinaryOperator()
      if let lastOperator { operators.insert(lastOperator) }
    } while lastOperator != nil
    if operators.isEmpty { return operands[0] }
    return NixSyntax(kind: .operation(operators: operators, operands: operands), range: start..<index)
  }

  private mutating func takeBinaryOperator() -> String? {
    guard let token = peek(), Self.binaryOperators.contains(token.spelling) else { return nil }
    return take(.symbol)?.spelling
  }

  private mutating func parseCall() throws -> NixSyntax {
    let start = index
    let function = try parseSelection()
    var arguments: [NixSyntax] = []
    while isAtOperand { arguments.append(try parseSelection()) }
    if arguments.isEmpty { return function }
    return NixSyntax(kind: .call(function, arguments: arguments), range: start..<index)
  }

  private var isAtOperand: Bool {
    switch peek()?.kind {
    case .identifier, .number, .uri, .searchPath, .path, .pathStart: true
    default: ["(", "{", "[", "\"", "''", "rec"].contains { isNext($0) }
    }
  }

  private mutating func parseSelection() throws -> NixSyntax {
    try descend()
    defer { depth -= 1 }
    let start = index
    let base = try parseOperand()
    guard accept(".") else { return base }
    let keys = try parseKeys()
    let hasFallback = peek()?.spelling == "or" && take(.identifier) != nil
    let fallback = hasFallback ? try parseSelection() : nil
    return NixSyntax(kind: .selection(base, keys, fallback: fallback), range: start..<index)
  }

  private mutating func parseOperand() throws -> NixSyntax {
    guard let token = peek() else { throw SyntaxError() }
    let start = index
    index += 1
    let kind: NixSyntax.Kind
    switch (token.kind, token.spelling) {
    case (.identifier, let name): kind = .variable(name)
    case (.number, _), (.uri, _), (.searchPath, _): kind = .constant
    case (.path, let text): kind = .path(prefix: text, interpolations: [])
    case (.pathStart, let text): kind = try parseRestOfPath(after: text)
    case (.symbol, "("): return try parseExpression(before: ")")
    case (.symbol, "\""), (.symbol, "''"): kind = try parseString(closedBy: token.spelling)
    case (.symbol, "{"): kind = .set(try parseBindings(before: "}"), isRecursive: false)
    case (.keyword, "rec"):
      try expect("{")
      kind = .set(try parseBindings(before: "}"), isRecursive: true)
    case (.symbol, "["):
      var elements: [NixSyntax] = []
      while !accept("]") { elements.append(try parseSelection()) }
      kind = .list(elements)
    default: throw SyntaxError()
    }
    return NixSyntax(kind: kind, range: start..<index)
  }

  // MARK: Strings and paths

  private mutating func parseInterpolation() throws -> NixSyntax {
    try expect("${")
    return try parseExpression(before: "}")
  }

  private mutating func parseString(closedBy quote: String) throws -> NixSyntax.Kind {
    let text = take(.text)?.bytes ?? []
    var interpolations: [NixSyntax] = []
    while !accept(quote) {
      if take(.text) == nil { interpolations.append(try parseInterpolation()) }
    }
    guard interpolations.isEmpty else { return .string(value: nil, interpolations: interpolations) }
    let value =
      quote == "''" ? NixStringLiteral.value(ofIndented: text) : NixStringLiteral.value(ofQuoted: text)
    return .string(value: value, interpolations: [])
  }

  private mutating func parseRestOfPath(after start: String) throws -> NixSyntax.Kind {
    var prefix = start
    var interpolations: [NixSyntax] = []
    while take(.pathEnd) == nil {
      if let text = take(.text) {
        if interpolations.isEmpty { prefix += text.spelling }
        continue
      }
      let interpolation = try parseInterpolation()
      if interpolations.isEmpty, let text = interpolation.stringValue {
        prefix += text
      } else {
        interpolations.append(interpolation)
      }
    }
    return .path(prefix: prefix, interpolations: interpolations)
  }

  // MARK: Bindings

  private mutating func parseKeys() throws -> [NixSyntax.Key] {
    var keys = [try parseKey()]
    while accept(".") { keys.append(try parseKey()) }
    guard keys.count <= Self.maximumDepth else { throw SyntaxError() }
    return keys
  }

  private mutating func parseKey() throws -> NixSyntax.Key {
    if let name = take(.identifier) { return .name(name.spelling) }
    let expression = try isNext("\"") ? parseOperand() : parseInterpolation()
    return expression.stringValue.map(NixSyntax.Key.name) ?? .computed(expression)
  }

  private mutating func parseBindings(before terminator: String) throws -> [NixSyntax.Binding] {
    var bindings: [NixSyntax.Binding] = []
    while !accept(terminator) {
      if accept("inherit") {
        bindings += try parseInheritedNames()
        continue
      }
      let start = index
      let keys = try parseKeys()
      try expect("=")
      let value = try parseExpression(before: ";")
      bindings.append(
        NixSyntax.Binding(keys: keys, value: value, range: start..<index, inheritsVariable: false))
    }
    return bindings
  }

  /// Reads `inherit (source) name;` as `name = source.name;`, and `inherit name;` as `name = name;`.
  private mutating func parseInheritedNames() throws -> [NixSyntax.Binding] {
    let source = accept("(") ? try parseExpression(before: ")") : nil
    var bindings: [NixSyntax.Binding] = []
    while !accept(";") {
      let start = index
      guard let name = try parseKey().name else { throw SyntaxError() }
      let kind: NixSyntax.Kind =
        source.map { .selection($0, [.name(name)], fallback: nil) } ?? .variable(name)
      bindings.append(
        NixSyntax.Binding(
          keys: [.name(name)], value: NixSyntax(kind: kind, range: start..<index), range: start..<index,
          inheritsVariable: source == nil))
    }
    return bindings
  }

  // MARK: Functions

  private var isAtFunction: Bool {
    let endsHead = { (distance: Int) in isNext(":", after: distance) || isNext("@", after: distance) }
    if peek()?.kind == .identifier { return endsHead(1) }
    guard isNext("{") else { return false }
    if isNext("}", after: 1) { return endsHead(2) }
    return isNext("...", after: 1)
      || peek(1)?.kind == .identifier && [",", "?", "}"].contains { isNext($0, after: 2) }
  }

  private mutating func parseParameters() throws -> NixSyntax.Parameters {
    var parameters = NixSyntax.Parameters()
    parameters.wholeArgument = take(.identifier)?.spelling
    if parameters.wholeArgument == nil || accept("@") {
      try expect("{")
      while !accept("}") {
        if !accept("...") {
          let name = try parseIdentifier()
          parameters.names.insert(name)
          if accept("?") { parameters.defaults[name] = try parseExpression() }
        }
        if !isNext("}") { try expect(",") }
      }
      if accept("@") { parameters.wholeArgument = try parseIdentifier() }
    }
    try expect(":")
    return parameters
  }
}
