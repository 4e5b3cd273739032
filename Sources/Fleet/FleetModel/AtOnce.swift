/// The most nodes of one service that a rollout restarts together: `2` or `25%`.
public enum AtOnce: Hashable, Sendable, CustomStringConvertible {
  /// This many nodes.
  case nodes(Int)
  /// This share of the service's nodes.
  case percent(Int)

  /// What `init` reads, for messages.
  public static let expected = "a number of nodes such as 2, or a share from 1% to 100%"

  /// Reads the value of `rollout.at-once` or of `--at-once`.
  public init?(_ text: String) {
    let isShare = text.utf8.last == UInt8(ascii: "%")
    let digits = text.utf8.dropLast(isShare ? 1 : 0)
    guard (1...9).contains(digits.count), digits.first != 48, digits.allSatisfy({ (48...57).contains($0) })
    else { return nil }
    let number = digits.reduce(0) { $0 * 10 + Int($1 - 48) }
    guard !isShare || number <= 100 else { return nil }
    self = isShare ? .percent(number) : .nodes(number)
  }

  /// How many that are of a service with `count` nodes. A share is rounded down, but never to none.
  public func limit(of count: Int) -> Int {
    switch self {
    case .nodes(let number): number
    case .percent(let share): max(1, count * share / 100)
    }
  }

  public var description: String {
    switch self {
    case .nodes(let number): "\(number)"
    case .percent(let share): "\(share)%"
    }
  }
}
