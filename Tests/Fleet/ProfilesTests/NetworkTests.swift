import FleetModel
import Testing

@testable import Profiles

/// Where services listen, and by which names and addresses nodes know each other.
@Suite struct NetworkTests {
  private static let networks = """
    {lan: {cidr: 10.0.0.0/24}, six: {cidr: "fd00::/64"}, open: {}, named: {cidr: 10.1.0.0/24, names: dns, dns: [10.1.0.1]}}
    """
  private static let ports =
    "{api: {tcp: 80, from: [clients]}, debug: {tcp: 81, from: [local]}, old: {tcp: 82}}"

  @Test(
    arguments: [
      ("{lan: 10.0.0.1}", "0.0.0.0"), ("{six: \"fd00::1\"}", "[::]"),
      ("{lan: 10.0.0.1, six: \"fd00::1\"}", "[::]"), ("{lan: dhcp}", "0.0.0.0"), ("{six: slaac}", "[::]"),
      ("{six: dhcp}", "[::]"), ("{lan: [10.0.0.1, 10.0.0.2]}", "0.0.0.0"), ("{open: dhcp}", "0.0.0.0"),
      ("{lan: 10.0.0.1, open: slaac}", "[::]"),
    ])
  func `a service listens in the families that its node has`(addresses: String, wildcard: String) throws {
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: Self.ports,
      text: "{api: {listen: api}, debug: {listen: debug}, own: {address: debug}, old: {listen: old}}",
      nodes: ["node01": "mac: \"52:54:00:00:00:01\"\naddresses: \(addresses)"])
    #expect(try fleet.text("api", on: "node01") == "\(wildcard):80")
    #expect(try fleet.text("debug", on: "node01") == "127.0.0.1:81")
    #expect(try fleet.text("own", on: "node01") == "127.0.0.1:81")
    #expect(try fleet.text("old", on: "node01") == "\(wildcard):82")
  }

  @Test func `a port of a network is bound to the first address there, or to all where it is not known`()
    throws
  {
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: "{api: {tcp: 80, network: six, from: [peers]}}",
      text: "{api: {listen: api}}",
      nodes: [
        "node01": "addresses: {lan: 10.0.0.1, six: [\"fd00::1\", \"fd00::2\"]}",
        "node02": "addresses: {lan: 10.0.0.2, six: slaac}",
      ])
    #expect(try fleet.text("api", on: "node01") == "[fd00::1]:80")
    #expect(try fleet.text("api", on: "node02") == "[::]:80")
  }

  @Test func `health of a port for the node alone is asked for there`() throws {
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: "{api: {tcp: 80, from: [local]}}\nhealth: {live: {http: api}}",
      text: "{}",
      nodes: ["node01": "addresses: {lan: 10.0.0.1}"])
    guard case .http(let url, _, _, _)? = try fleet.node("node01").services.first?.health.live?.kind else {
      Issue.record("no probe by HTTP")
      return
    }
    #expect(url.value == "http://localhost:80/")
  }

  @Test func `peers are told that a port is for its own node`() throws {
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: Self.ports,
      text: "{peers: {each: app, except: self, port: debug, as: '{address}:{port}'}}",
      nodes: ["node01": "addresses: {lan: 10.0.0.1}", "node02": "addresses: {lan: 10.0.0.2}"])
    #expect(fleet.messages("node01") == ["port debug of app only accepts connections from its own node"])
  }

  @Test func `a leased address is unknown to peers, its name in DNS is not`() throws {
    func fleet(_ network: String, _ form: String) throws -> WrittenFleet {
      try WrittenFleet(
        networks: Self.networks, ports: Self.ports,
        text: "{peers: {each: app, except: self, port: api, as: '\(form)', join: ' '}}",
        nodes: ["node01": "addresses: {\(network): dhcp}", "node02": "addresses: {\(network): dhcp}"])
    }
    #expect(try fleet("named", "{host}:{port}").text("peers", on: "node01") == "node02:80")
    for (network, form) in [("named", "{address}:{port}"), ("lan", "{host}:{port}")] {
      #expect(
        try fleet(network, form).messages("node01")
          == ["node01 cannot know the address of node02 in network \(network)"])
    }
  }

  // MARK: Names

  @Test func `members know those that joined later, and whom their services call by name`() throws {
    let node = { (number: Int, mode: String) in "mode: \(mode)\naddresses: {lan: 10.0.0.\(number)}" }
    let grouped = try WrittenFleet(
      networks: Self.networks, ports: Self.ports, text: "{}",
      nodes: ["node01": node(1, "bootstrap"), "node02": node(2, "join"), "node03": node(3, "join")],
      fleet: "groups: {app: {service: app, voters: [node01]}}")
    let all = (1...3).map { "10.0.0.\($0) node0\($0).own.internal node0\($0)" }
    for name in ["node01", "node02", "node03"] { #expect(try grouped.node(name).hostsTable == all) }

    let called = try WrittenFleet(
      networks: Self.networks, ports: Self.ports,
      text: "{all: {each: app, port: api, as: 'http://{host}:{port}'}}",
      nodes: ["node01": node(1, "join"), "node02": node(2, "join")])
    #expect(try called.node("node01").hostsTable == Array(all.prefix(2)))
  }

  // MARK: Links

  @Test(
    arguments: [
      ("10.0.0.1", true), ("10.0.0.1/24", true), ("fd00::1/64", true), ("dhcp", true), ("slaac", true),
      ("10.0.0.1/33", false), ("10.0.0.1/", false), ("10.0.0.1/0", false), ("/24", false),
      ("10.0.0.1/2/4", false),
      ("DHCP", false), ("10.0.0", false), ("", false), ("10.0.0.1/+4", false),
    ])
  func `addresses are read as people write them`(text: String, isAddress: Bool) {
    #expect((NodeAddress(text) != nil) == isAddress)
  }

  @Test(
    arguments: [
      ("", "", false), ("disk: {device: /dev/disk/by-id/virtio-a", "", true),
      ("disk: {device: /dev/vda", "", true),
      ("disk: {device: /dev/disk/by-id/wwn-0x1", "", false),
      ("disk: {device: /dev/disk/by-id/wwn-0x1", "machine: {virtual: true}", true),
      ("disk: {device: /dev/disk/by-id/virtio-a", "machine: {virtual: false}", false),
      ("disk: {device: /dev/disk/by-id/wwn-0x1", "machine: {memory: 8GiB}", false),
    ])
  func `a machine is virtual if the profile says so, or its disks do`(
    disk: String, machine: String, isVirtual: Bool
  )
    throws
  {
    let rest = disk.isEmpty ? "" : ", layout: single-ext4, size: 40GiB, volumes: {root: rest}}"
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: Self.ports, text: "{}",
      nodes: ["node01": "addresses: {lan: 10.0.0.1}\n\(disk)\(rest)\n\(machine)"])
    #expect(try fleet.node("node01").isVirtual == isVirtual)
  }

  @Test func `links below a network with jumbo frames carry them, and its neighbours do not`() throws {
    let links = """
      links:
        port: {mac: "52:54:00:00:00:01"}
        front: {vlan: 1, on: port, addresses: {lan: 10.0.0.1}}
        back: {vlan: 2, on: port}
        br0: {bridge: [back], addresses: {storage: 10.1.0.1}}
      """
    let fleet = try WrittenFleet(
      networks: "{lan: {cidr: 10.0.0.0/24}, storage: {cidr: 10.1.0.0/24, mtu: 9000}}", ports: Self.ports,
      text: "{}",
      nodes: ["node01": links])
    let sizes = try fleet.node("node01").links.map { "\($0.name.value) \($0.mtu?.value ?? 0)" }
    #expect(sizes.sorted() == ["back 9000", "br0 9000", "front 1500", "port 9000"])
  }

  @Test(arguments: [("True", true), ("TRUE", true), ("False", false)])
  func `a boolean may have capitals`(word: String, value: Bool) throws {
    let fleet = try WrittenFleet(
      networks: Self.networks, ports: Self.ports, text: "{}",
      nodes: ["node01": "addresses: {lan: 10.0.0.1}\nfirewall: \(word)\nfirst-boot: {enable: \(word)}"])
    let node = try fleet.node("node01")
    #expect(node.firewall?.value == (value ? .enabled : .disabled) && node.firstBoot.isEnabled.value == value)
  }
}
