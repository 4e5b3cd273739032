/// A Nix expression as it is written. Parentheses are dropped, and operators are not ordered by precedence.
public struct NixSyntax: Sendable {
  public indirect enum Kind: Sendable {
    /// A number, a URI or a search path.
    case constant
    /// `value` is `nil` if the string has interpolations.
    case string(value: [UInt8]?, interpolations: [NixSyntax])
    /// If the path has interpolations that are not plain strings, `prefix` is the text before the first of them.
    case path(prefix: String, interpolations: [NixSyntax])
    case variable(String)
    case list([NixSyntax])
    case set([Binding], isRecursive: Bool)
    case letIn([Binding], body: NixSyntax)
    case function(Parameters, body: NixSyntax)
    case with(NixSyntax, body: NixSyntax)
    case assertion(NixSyntax, body: NixSyntax)
    case conditional(NixSyntax, then: NixSyntax, else: NixSyntax)
    case selection(NixSyntax, [Key], fallback: NixSyntax?)
    case call(NixSyntax, arguments: [NixSyntax])
    case operation(operators: Set<String>, operands: [NixSyntax])
  }

  /// One name in an attribute path.
  public enum Key: Sendable {
    case name(String)
    case computed(NixSyntax)

    public var name: String? { if case .name(let name) = self { name } else { nil } }
    public var expression: NixSyntax? { if case .computed(let expression) = self { expression } else { nil } }
  }

  /// `a.b = value;`, or one name of an `inherit`.
  public struct Binding: Sendable {
    /// The attribute path, which is never empty.
    public let keys: [Key]
    public let value: NixSyntax
    /// The indices of its tokens.
    public let range: Range<Int>
    /// Whether it is `inherit name;`, which takes the variable from outside a `let` or a `rec`.
    public let inheritsVariable: Bool
  }

  /// The head of a function.
  public struct Parameters: Sendable {
    /// The name of the whole argument, as in `name: …` or `{ … }@name: …`.
    public var wholeArgument: String?
    /// The attributes that the function takes from its argument.
    public var names: Set<String> = []
    public var defaults: [String: NixSyntax] = [:]
  }

  public let kind: Kind
  /// The indices of its tokens.
  public let range: Range<Int>

  /// The value of a string without interpolations.
  public var stringValue: String? {
    guard case .string(let value?, _) = kind else { return nil }
    return String(decoding: value, as: UTF8.self)
  }

  /// The last name of a variable or a selection: `mkIf` for both `mkIf` and `lib.mkIf`.
  public var lastName: String? {
    switch kind {
    case .variable(let name): name
    case .selection(_, let keys, fallback: nil): keys.last?.name
    default: nil
    }
  }
}
