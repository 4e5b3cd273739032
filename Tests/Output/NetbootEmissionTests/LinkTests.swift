import Diagnostics
import FleetModel
import Host
import NetbootEmission
import Requirements
import Testing

/// The boot image's links. `Tests/VM/netboot-links` has bonds and VLANs, which not every host's kernel has.
@Suite(.requires(.busybox)) struct LinkTests {
  private func link(_ name: String, _ kind: Link.Kind, _ addresses: [LinkAddress] = []) throws -> Link {
    Link(name: said(try #require(Name(name))), kind: kind, addresses: addresses, mtu: nil)
  }

  private func address(_ text: String, prefix: Int, router: String) throws -> LinkAddress {
    var network = Network(name: said(try #require(Name("net\(prefix)"))))
    network.gateway = IPAddress(router).map(said)
    network.dns = [said(try #require(IPAddress(router)))]
    return LinkAddress(network: network, address: said(try #require(IPAddress(text))), ownPrefix: prefix)
  }

  private func mac(_ number: Int) throws -> Sourced<MACAddress> {
    said(try #require(MACAddress("52:54:00:00:01:0\(number)")))
  }

  @Test func `an interface is planned after those that it is made of`() throws {
    var node = try Fixture().node
    node.links = [
      try link(
        "top", .vlan(id: said(20), on: said(try #require(Name("eth0")))),
        [try address("10.0.0.2", prefix: 24, router: "10.0.0.1")]),
      try link("eth0", .bond(members: [try mac(1), try mac(2)], mode: said("802.3ad"))),
      try link("guests", .bridge(members: []), [try address("10.9.0.2", prefix: 16, router: "10.9.0.1")]),
    ]
    let place = try GuestPlace(node: node)
    #expect(
      try place.run("cat \(place.folder)/etc/imagegen/links").output == """
        card link1p0 52:54:00:00:01:01
        card link1p1 52:54:00:00:01:02
        bond link1 802.3ad link1p0 link1p1
        vlan link0 20 link1
        addressed link0
        address link0 10.0.0.2/24
        route link0 default 10.0.0.1
        dns link0 10.0.0.1

        """)
  }

  @Test(.requires(.iproute, .namespaces))
  func `a rented server gets its addresses and routers, however often it tries`() throws {
    var node = try Fixture().node
    node.links = [
      try link(
        "wan", .ethernet(try mac(1)),
        [
          try address("203.0.113.7", prefix: 32, router: "172.31.1.1"),
          try address("2001:db8::7", prefix: 64, router: "fe80::1"),
        ])
    ]
    let place = try GuestPlace(node: node)
    try place.text(
      "boot",
      """
      set -e
      mount -t sysfs sysfs /sys
      links() { busybox sh \(place.folder)/sbin/imagegen-links "$@"; }
      export IMAGEGEN_LINKS=\(place.folder)/etc/imagegen/links IMAGEGEN_RESOLVER=\(place.folder)/resolv.conf
      links form || echo card is missing
      ip link add card address 52:54:00:00:01:01 type veth peer name switch
      ip link set switch up
      for _ in 1 2; do links form; links address; done
      ip -4 route get 192.0.2.1
      ip -6 route show default
      ip -6 address show scope global
      cat "$IMAGEGEN_RESOLVER"
      """)
    let result = try HostProgram.run([
      "unshare", "--map-root-user", "--net", "--mount", "sh", place.folder + "/boot",
    ])
    let output = String(decoding: result.output + result.errors, as: UTF8.self)
    #expect(result.status == 0, "\(output)")
    for part in [
      "card is missing", "via 172.31.1.1 dev link0 src 203.0.113.7", "default via fe80::1 dev link0",
      "2001:db8::7/64", "nameserver 172.31.1.1\n",
    ] { #expect(output.contains(part), "\(output)") }
  }
}
