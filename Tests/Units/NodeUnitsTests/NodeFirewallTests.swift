import Diagnostics
import Encodings
import FleetModel
import Glibc
import Host
import Repository
import Requirements
import SystemdUnits
import Testing

@testable import NodeUnits

/// The firewall of a host without NixOS, loaded by the real nft into a network of its own.
@Suite struct NodeFirewallTests {
  /// A node in one network with a service for each kind of port.
  private func node() throws -> Node {
    var fixture = Fixture()
    var service = try fixture.service("store")
    service.ports = [
      try fixture.port("api", 2379, .clients), try fixture.port("raft", 2380, .peers),
      try fixture.port("metrics", 9100, .local),
    ]
    var node = try fixture.node([service])
    var lan = Network(name: try fixture.name("lan"))
    lan.block = fixture.sourced(try #require(AddressBlock("10.9.0.0/24")))
    let address = LinkAddress(network: lan, address: fixture.sourced(try #require(IPAddress("10.9.0.1"))))
    node.links = [Link(name: try fixture.name("lan"), kind: .unmanaged, addresses: [address], mtu: nil)]
    node.firewall = fixture.sourced(.enabled)
    return node
  }

  @Test(.requires(.iproute, .namespaces, .nftables, .python))
  func `peers and clients get through, others do not, and other tables stay`() throws {
    let firewall = try #require(NodeFirewall(try node()))
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-firewall")
    defer { try? HostFile.removeTree(folder) }
    let file = folder + "/firewall.nft"
    try HostFile.write(Array((firewall.lines.joined(separator: "\n") + "\n").utf8), to: file, mode: 0o644)
    let alone = getuid() == 0 ? ["unshare", "--net"] : ["unshare", "--user", "--map-root-user", "--net"]
    // ssh's port is none of the node's services'.
    let wanted = #"{"local": [22, 2379, 2380, 9100], "peer": [22, 2379, 2380], "stranger": [22, 2379]}"#
    let run = try HostProgram.run(
      alone + [
        "python3", "-IB", Repository.root + "/Tests/Units/NodeFirewall/reach.py", file, "22", "2379", "2380",
        "9100",
      ], input: Array(wanted.utf8), environment: ["PATH": SystemProgram.searchPath])
    try #require(run.status == 0, "\(String(decoding: run.errors, as: UTF8.self))")
    let result = try JSONReader.parse(run.output)
    let all = JSONValue.array([22, 2379, 2380, 9100].map(JSONValue.integer))
    let everyone = JSONValue.object(["local": all, "peer": all, "stranger": all])
    #expect(result["before"] == everyone)
    #expect(result["loaded"] == (try JSONReader.parse(Array(wanted.utf8))))
    #expect(result["published"] == result["loaded"])
    #expect(result["unloaded"] == everyone)
    for key in ["reloads", "foreign", "routes", "left"] { #expect(result[key] == .bool(true), "\(key)") }
  }

  @Test func `only a host without NixOS that asks for it has one`() throws {
    var node = try node()
    #expect(NodeUnits.units(for: node).value?.contains { $0.name == "imagegen-firewall.service" } == true)
    node.firewall = Sourced(.disabled, .standard("test"))
    #expect(NodeFirewall(node) == nil)
    #expect(NodeUnits.units(for: node).value?.contains { $0.name == "imagegen-firewall.service" } == false)
  }

  @Test func `a node without addresses closes the ports of its peers`() throws {
    var node = try node()
    node.links = []
    let firewall = try #require(NodeFirewall(node))
    #expect(!firewall.lines.contains { $0.contains("dport") && $0.hasSuffix("accept") })
    #expect(firewall.lines.contains { $0.contains("2380") && $0.hasSuffix("drop") })
  }
}
