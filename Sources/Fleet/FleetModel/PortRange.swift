/// Consecutive port numbers, or a single one.
public struct PortRange: Hashable, Sendable, CustomStringConvertible {
  public let first: PortNumber
  public let last: PortNumber

  /// Creates a range, or returns `nil` if it would end before it begins.
  public init?(from first: PortNumber, through last: PortNumber) {
    guard first <= last else { return nil }
    (self.first, self.last) = (first, last)
  }

  public init(only number: PortNumber) { (first, last) = (number, number) }

  public var numbers: ClosedRange<Int> { Int(first.value)...Int(last.value) }

  /// `80`, or `30000-32767`.
  public var description: String { first == last ? "\(first)" : "\(first)-\(last)" }
}

extension Port {
  /// All of its numbers.
  public var range: PortRange {
    lastNumber.flatMap { PortRange(from: number.value, through: $0) } ?? PortRange(only: number.value)
  }

  /// Whether it has more than one number.
  public var isRange: Bool { lastNumber != nil }
}
