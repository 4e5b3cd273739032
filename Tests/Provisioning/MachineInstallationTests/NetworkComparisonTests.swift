import FleetModel
import Requirements
import Testing

@testable import MachineInstallation

@Suite(.requires(.busybox)) struct NetworkComparisonTests {
  /// What ip(8) prints on a rented server with one address.
  private static let server: String = """
    connection 100.70.0.9 51234 100.64.7.11 22
    interface lo 0 00:00:00:00:00:00
    interface eth0 0 \(RentedMachine.card)
    address lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever
    address eth0    inet 100.64.7.11/32 scope global eth0\\       valid_lft forever preferred_lft forever
    address eth0    inet6 fe80::5054:ff:fe00:101/64 scope link \\       valid_lft forever preferred_lft forever
    route4 default via 172.31.1.1 dev eth0 proto static onlink
    route6 fe80::/64 dev eth0 proto kernel metric 256 pref medium

    """

  private func compared(_ machine: RentedMachine, _ facts: String = server) -> NetworkComparison {
    NetworkComparison(machine.node, MachineNetwork(MachineFacts(Array(facts.utf8))))
  }

  private func objections(_ machine: RentedMachine, _ facts: String = server) -> [String] {
    compared(machine, facts).objections.map(\.text)
  }

  @Test func `a machine with the profile's network is shown beside it, and accepted`() throws {
    let comparison = compared(try RentedMachine())
    #expect(comparison.objections.isEmpty)
    #expect(
      comparison.rows == [
        ["MAC address", RentedMachine.card, RentedMachine.card],
        ["address", "100.64.7.11/32", "100.64.7.11/32"],
        ["gateway", "172.31.1.1", "172.31.1.1"],
      ])
  }

  @Test func `a wrong or missing gateway is refused`() throws {
    #expect(
      objections(try RentedMachine(network: "{gateway: 172.31.1.2, on-link: true}"))
        == ["has the gateway 172.31.1.1, and its profile says 172.31.1.2"])
    #expect(
      objections(try RentedMachine(network: "{cidr: 100.64.7.0/24}"))
        == ["has the gateway 172.31.1.1, and its profile has none"])
  }

  @Test func `another card or address is refused`() throws {
    let other = try RentedMachine(links: "mac: \"52:54:00:00:01:02\"\naddresses: {public: 100.64.7.11}")
    #expect(objections(other) == ["has no network card with the MAC address 52:54:00:00:01:02"])
    let moved = try RentedMachine(links: "mac: \"\(RentedMachine.card)\"\naddresses: {public: 100.64.7.12}")
    #expect(objections(moved) == ["is reached at 100.64.7.11, which its profile does not give it"])
    let tagged: String = Self.server.replacing("interface eth0 0", with: "interface eth0 20")
    #expect(
      objections(try RentedMachine(), tagged)
        == [
          "has 100.64.7.11 on \(RentedMachine.card) VLAN 20, and its profile has it on \(RentedMachine.card)"
        ])
  }

  @Test func `a profile may ask DHCP, and may have more than a rescue system`() throws {
    #expect(
      objections(try RentedMachine(links: "mac: \"\(RentedMachine.card)\"\naddresses: {public: dhcp}"))
        .isEmpty)
    let both = try RentedMachine(
      more: "six: {cidr: \"fd00:7::/64\", gateway: \"fe80::1\"}",
      links: "mac: \"\(RentedMachine.card)\"\naddresses: {public: 100.64.7.11, six: \"fd00:7::11\"}")
    #expect(objections(both).isEmpty)
    #expect(
      objections(both, Self.server + "route6 default via fe80::9 dev eth0 proto ra metric 1024\n").isEmpty)
    #expect(
      objections(both, Self.server + "route6 default via fe80::9 dev eth0 proto static metric 1024\n")
        == ["has the gateway fe80::9, and its profile says fe80::1"])
  }

  @Test func `routes are compared, and the one that answers the operator must stay`() throws {
    let facts: String = Self.server + "route4 100.70.0.0/16 via 172.31.1.7 dev eth0 onlink\n"
    func routed(_ gateway: String) throws -> RentedMachine {
      try RentedMachine(network: "{gateway: 172.31.1.1, on-link: true, routes: {100.70.0.0/16: \(gateway)}}")
    }
    #expect(objections(try routed("172.31.1.7"), facts).isEmpty)
    #expect(
      objections(try routed("172.31.1.8"), facts)
        == ["reaches 100.70.0.0/16 through 172.31.1.7, and its profile says 172.31.1.8"])
    #expect(
      objections(try RentedMachine(), facts)
        == ["answers this connection through 172.31.1.7, and its profile has no such route"])
    #expect(objections(try RentedMachine(), facts.replacing("100.70.0.0/16", with: "172.17.0.0/16")).isEmpty)
  }
}
