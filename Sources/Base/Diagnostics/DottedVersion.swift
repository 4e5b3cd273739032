/// The numbers of a version such as `0.2.0` or `6.1.0-28-amd64`, which compare one after another.
public struct DottedVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
  private let numbers: [Int]

  /// Reads the numbers of a text; whatever is between them only separates them.
  public init(_ text: some StringProtocol) {
    numbers = text.split { !$0.isASCII || !$0.isNumber }.compactMap { Int($0) }
  }

  public var description: String { numbers.map(String.init).joined(separator: ".") }

  public static func < (left: Self, right: Self) -> Bool {
    left.numbers.lexicographicallyPrecedes(right.numbers)
  }
}
