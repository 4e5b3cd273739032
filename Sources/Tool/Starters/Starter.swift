internal import Diagnostics
internal import Digests

/// The starter fleet: three nodes with one small service, commented. It passes `check` and `build` as it is, and its
/// program answers.
public enum Starter {
  /// FLEETNAME and NUMBER stand for the fleet's name and a node's number.
  struct Texts {
    let fleet: String
    let service: (name: String, text: String)
    let role: String
    let node: String
    var programs: [NewFleet.File] = []
  }

  private static let program = NewFleet.File(path: "payloads/hello", text: Resource.hello, mode: 0o755)
  private static let texts = Texts(
    fleet: fleetFile, service: ("hello", serviceFile), role: roleFile, node: nodeFile, programs: [program])

  /// The service `hello` with its program.
  static let service: [NewFleet.File] = [NewFleet.File("services", "hello", serviceFile), program]

  /// The lines of `defaults` that turn on the firewall of a host without NixOS.
  static let firewallDefault: String = """
      # Enforces each port's `from` with nftables, and closes the ports that no service names, except that of ssh.
      firewall: closed
    """

  public static func files(fleet: String, isNixOS: Bool = false) -> [NewFleet.File] {
    let texts = isNixOS ? NixOSStarter.texts : texts
    let nodes = (1...3).map { number in
      NewFleet.File("nodes", "node0\(number)", texts.node.replacing("NUMBER", with: "\(number)"))
    }
    return [
      .fleet(texts.fleet.replacing("FLEETNAME", with: fleet)),
      NewFleet.File("services", texts.service.name, texts.service.text),
      NewFleet.File("roles", "server", texts.role),
    ] + nodes + texts.programs
  }

  private static let fleetFile = """
    # Settings of the whole fleet. `imagegen check` reports mistakes, with line and column;
    # `imagegen explain CODE` explains them.
    fleet: {schema: 1, name: FLEETNAME, imagegen: \(ToolVersion.number)}

    # Increase the sequence with every release, or write `release: {from: git}`.
    release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}

    networks:
      # The hosts configure their own network. With `networkd: true` imagegen does: then add gateway and dns.
      # With `names: hosts-file`, releases bring an /etc/hosts with the nodes that a node calls by name.
      lan: {cidr: 10.10.0.0/24, names: dns}

    # Default settings for every node. Roles and nodes can override them.
    defaults:
      target: {distribution: debian, version: "13"}
    \(firewallDefault)

    """

  private static let serviceFile = """
    # One service: imagegen generates its unit, its configuration and the bundles from this file.
    service: hello
    description: Example service
    program:
      # It needs python3 on the hosts. In a git repository, `source: payloads/hello` can replace both keys.
      server:
        payload: \(program.path)
        sha256: \(SHA256.digest(of: Array(program.text.utf8)))
    command: [{program: server}, --config, {file: config}]
    ports:
      api: {tcp: 7400, from: [peers, clients]}
    files:
      config:
        json:
          greeting: hello
          # References: imagegen fills them in for each node.
          node: {node: name}
          port: {port: api}
    # For a program that was not written for a sandbox. The default, network-daemon, is stricter.
    sandbox: {preset: application}
    health:
      # A node that fails this health check rolls back to its last release.
      ready: {http: api, path: /, host: localhost}

    """

  private static let roleFile = """
    # Settings that several nodes share.
    role: server
    # With `+`, the services of all roles of a node add up.
    services+: [hello]

    """

  private static let nodeFile = """
    node: node0NUMBER
    roles: [server]
    # For network boot, or with `networkd: true`:
    # mac: "52:54:00:10:00:0NUMBER"
    addresses: {lan: 10.10.0.1NUMBER}

    """
}
