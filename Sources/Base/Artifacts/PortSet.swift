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

  /// Returns the ports that the other set lacks. Both sets are in order, so one pass through them is enough.
  public func subtracting(_ other: PortSet) -> PortSet {
    var result = PortSet()
    var holes = other.members[...]
    for member in members {
      var start = member.numbers.lowerBound
      holes = holes.drop { ($0.transport, $0.numbers.upperBound) < (member.transport, start) }
      for hole in holes.prefix(while: member.overlaps) {
        if start < hole.numbers.lowerBound {
          result.members.append(
            Member(transport: member.transport, numbers: start...(hole.numbers.lowerBound - 1)))
        }
        start = hole.numbers.upperBound + 1
      }
      if start <= member.numbers.upperBound {
        result.members.append(Member(transport: member.transport, numbers: start...member.numbers.upperBound))
      }
    }
    return result
  }
}
