public import FleetModel

/// Predicts what dnsmasq does with a firmware's first request.
extension BootServer {
  /// Returns the address that DHCP has for a card.
  public func address(of mac: MACAddress) -> IPAddress? { addresses[mac.description].flatMap(IPAddress.init) }

  /// Returns whether a card gets an offer.
  ///
  /// - Parameter arrival: The server's addresses on the card where the request arrives, or the address of its relay.
  public func answers(_ mac: MACAddress, arrivingAt arrival: [IPAddress]) -> Bool {
    guard let dhcp else { return false }
    let ranges = dhcp.ranges.filter { arrival.contains(where: $0.covers) }
    let address = address(of: mac)
    let hasLease = address.map { address in ranges.contains { $0.covers(address) } } ?? false
    var clientTags: Set = ["booting"]
    if tags[mac.description] != nil {
      clientTags.insert(address == nil || hasLease ? "known" : "known-othernet")
    }
    guard dhcp.ignoredTags.isEmpty || !DHCPConfiguration.matches(clientTags, all: dhcp.ignoredTags) else {
      return false
    }
    return hasLease || ranges.contains { $0.kind != .fixed }
  }

  /// Returns whether UEFI on a processor is offered a boot file over PXE.
  public func hasLoader(for processor: Architecture, card mac: MACAddress) -> Bool {
    let client = DHCPConfiguration.Client(
      architecture: Firmware.uefi.clientArchitecture(on: processor), isIPXE: false,
      tags: tags[mac.description] ?? [])
    return dhcp?.boot(for: client) != nil
  }
}
