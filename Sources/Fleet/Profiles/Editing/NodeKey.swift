/// A key of a node's file that takes one value or a list of names, such as `disk.serial`.
public struct NodeKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  public let path: [String]
  public let isList: Bool
  private let scalar: ScalarType
  /// The place of each part among the keys of its mapping.
  private let rank: [Int]

  /// `nil` if nodes have no such key.
  public init?(_ text: String) {
    var (path, rank): ([String], [Int]) = ([], [])
    var (type, rest): (SchemaType, ArraySlice<Substring>) = (
      .object(NodeKeys.schema), text.split(separator: ".", omittingEmptySubsequences: false)[...]
    )
    while let part = rest.popFirst() {
      if case .either(_, let long) = type { type = long }
      if case .object(let object) = type { type = .variants([object]) }
      var word: String = String(part)
      switch type {
      case .variants(let objects):
        let fields: [Field] = objects.flatMap(\.fields)
        guard let index = fields.firstIndex(where: { $0.name == word }) else { return nil }
        type = fields[index].type
        rank.append(index)
      case .map(let key, let value):
        // The keys of sysctl have dots themselves.
        if case .scalar = value { (word, rest) = (([part] + rest).joined(separator: "."), []) }
        guard key.accepts(word) else { return nil }
        type = value
      default: return nil
      }
      path.append(word)
    }
    switch type {
    case .scalar(let one), .either(.scalar(let one), _): (scalar, isList) = (one, false)
    case .list(.scalar(let each), _, _) where each.isUnique: (scalar, isList) = (each, true)
    default: return nil
    }
    (self.path, self.rank) = (path, rank)
  }

  public var description: String { path.joined(separator: ".") }

  /// For messages: "a size such as 512MiB".
  public var expected: String { scalar.expected }

  /// Numbers and truth values must not be quoted.
  public var takesText: Bool { scalar.jsonType == .string }

  public func accepts(_ text: String) -> Bool { scalar.accepts(text) }

  public static func == (left: NodeKey, right: NodeKey) -> Bool { left.path == right.path }

  public func hash(into hasher: inout Hasher) { hasher.combine(path) }

  /// In the order of the manual.
  public static func < (left: NodeKey, right: NodeKey) -> Bool {
    left.rank == right.rank
      ? left.path.lexicographicallyPrecedes(right.path) : left.rank.lexicographicallyPrecedes(right.rank)
  }
}
