import Diagnostics
import FleetModel
import Testing

/// Services whose units a NixOS module brings, in a generated fleet.
@Suite struct ExistingUnitTests {
  private func fleet(unit: String = "etcd", port: String = "", probe: String = "http: client") throws
    -> TextFleet
  {
    try TextFleet([
      "own/fleet.yaml": """
      fleet: {schema: 1, name: own, imagegen: 0.6.0}
      release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
      networks: {lan: {cidr: 10.1.0.0/24}}
      groups: {store: {service: store, voters: [node01, node02, node03]}}
      inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}
      """,
      "own/services/store.yaml": """
      service: store
      existing-unit: \(unit)
      ports: {client: {tcp: 2379\(port)}}
      health: {ready: {\(probe)}}
      """,
      "own/services/app.yaml": """
      service: app
      program: {main: {nix: "nixpkgs#hello"}}
      command: [{program: main}]
      requires: [store.ready]
      """,
      "own/nodes/node02.yaml": "{node: node02, services: [store], addresses: {lan: 10.1.0.12}}",
      "own/nodes/node03.yaml": "{node: node03, services: [store], addresses: {lan: 10.1.0.13}}",
      "own/nodes/node01.yaml": """
      node: node01
      services: [store, app]
      mac: "52:54:00:00:00:01"
      addresses: {lan: 10.1.0.11}
      access: {authorized-keys: [\(KeyFleet.publicKey)]}
      \(KeyFleet.disk)
      """,
    ])
  }

  @Test(arguments: [
    ("etcd", "etcd.service"), ("postgresql.target", "postgresql.target"), ("redis@a", "redis@a.service"),
    ("sshd.service", "sshd.service"),
  ])
  func `others depend on it and its port opens, but it gets no unit`(written: String, unit: String) throws {
    let fleet = try fleet(unit: written, port: ", from: [clients]")
    #expect(fleet.findings.filter { $0.severity == .error || $0.unit != nil }.map(\.message) == [])
    #expect(
      fleet.outputs.keys.filter { $0.hasPrefix("units/") }.sorted() == [
        "units/app.service", "units/cluster-health-check.service", "units/cluster-health-check.target",
        "units/store-dependants.target",
      ])
    #expect(fleet.outputs["units/app.service"]?.contains("Requires=\(unit)\n") == true)
    #expect(fleet.outputs.values.contains { $0.contains("allowedTCPPorts = [ 2379 ]") })
    #expect(fleet.model?.node.memberships.map(\.votes) == [true])
  }

  @Test(arguments: [
    ("", "", "localhost"), (", from: [clients]", "", "node01"), (", network: lan", "", "10.1.0.11"),
    ("", ", host: 'fd00::1'", "[fd00::1]"), ("", ", host: {address: lan}", "10.1.0.11"),
  ])
  func `a probe goes where the service listens`(port: String, probe: String, host: String) throws {
    let kind = try fleet(port: port, probe: "http: client" + probe).model?.node.services.last?.health.ready?
      .kind
    let url: String? = if case .http(let url, _, _, _) = kind { url.value } else { nil }
    #expect(url == "http://\(host):2379/")
  }

  @Test func `a TCP probe takes an address and refuses a name`() throws {
    let probe = try fleet(probe: "tcp: client, host: 10.9.0.1").model?.node.services.last?.health.ready
    #expect(probe?.address == IPAddress("10.9.0.1"))
    #expect(try fleet(probe: "tcp: client, host: {node: name}").codes.contains("PR022"))
  }
}
