public import Artifacts
public import FleetModel

extension PortSet {
  public init(_ ranges: [PortRange], transport: Port.TransportProtocol) {
    self.init(ranges.map { Member(transport: transport.rawValue, numbers: $0.numbers) })
  }

  /// The numbers as a set of nft(8), such as `{ 80, 30000-32767 }`.
  public var nftablesSet: String { "{ \(members.map(\.text).joined(separator: ", ")) }" }
}

extension PortSet.Member {
  /// Creates the member with a declared port's protocol and numbers.
  init(_ port: Port) { self.init(transport: port.transport.rawValue, numbers: port.range.numbers) }
}
