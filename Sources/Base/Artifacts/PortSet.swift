/// Ports and ranges of ports, each with its transport protocol.
public struct PortSet: Sendable {
  /// A port or a range.
  public struct Member: Hashable, Sendable {
    /// `tcp` or `udp`.
    public let transport: String
    public let numbers: ClosedRange<Int>

    public init(transport: String, numbers: ClosedRange<Int>) {
      (self.transport, self.numbers) = (transport, numbers)
    }

    /// Reads `80` or `30000-32767`.
    public init?(transport: String, text: Substring) {
      let bounds = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map {
        UInt16($0)
      }
      guard let first = bounds[0], let last = bounds[bounds.count - 1], first <= last else { return nil }
      self.init(transport: transport, numbers: Int(first)...Int(last))
    }

    /// `80`, or `30000-32767`.
    public var text: String {
      numbers.count == 1 ? "\(numbers.lowerBound)" : "\(numbers.lowerBound)-\(numbers.upperBound)"
    }

    fileprivate func overlaps(_ other: Member) -> Bool {
      transport == other.transport && numbers.overlaps(other.numbers)
    }

    fileprivate func subtracting(_ other: Member) -> [Member] {
      guard overlaps(other) else { return [self] }
      let remainders = [
        (numbers.lowerBound, other.numbers.lowerBound - 1),
        (other.numbers.upperBound + 1, numbers.upperBound),
      ]
      return remainders.filter { $0.0 <= $0.1 }.map { Member(transport: transport, numbers: $0.0...$0.1) }
    }
  }

  /// The members in order. Those that overlap are merged, and those that only adjoin are not.
  public private(set) var members: [Member] = []

  public init(_ ports: [Member] = []) {
    for port in ports.sorted(by: {
      ($0.transport, $0.numbers.lowerBound) < ($1.transport, $1.numbers.lowerBound)
    }) {
      guard let last = members.last, last.overlaps(port) else {
        members.append(port)
        continue
      }
      let upperBound = max(last.numbers.upperBound, port.numbers.upperBound)
      members[members.count - 1] = Member(
        transport: last.transport, numbers: last.numbers.lowerBound...upperBound)
    }
  }

  public var isEmpty: Bool { members.isEmpty }

  /// The members as in `tcp 80`.
  public var names: [String] { members.map { "\($0.transport) \($0.text)" } }

  public func union(_ other: PortSet) -> PortSet { PortSet(members + other.members) }

  public func subtracting(_ other: PortSet) -> PortSet {
    PortSet(other.members.reduce(members) { rest, port in rest.flatMap { $0.subtracting(port) } })
  }

  public func intersection(_ other: PortSet) -> PortSet { subtracting(subtracting(other)) }
}
