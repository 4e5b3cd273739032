internal import FleetModel

/// The starter fleet: three nodes with one small clustered service, commented. It passes `check` and
/// `build` as it is; a test holds it to that.
enum Starter {
  static let editorLine = "# yaml-language-server: $schema=imagegen.schema.json\n"
  static let nestedEditorLine = "# yaml-language-server: $schema=../imagegen.schema.json\n"

  static func isName(_ text: String) -> Bool { Name(text) != nil }

  /// FLEETNAME and NUMBER stand for the fleet's name and a node's number.
  struct Texts {
    let fleet: String
    let service: (name: String, text: String)
    let role: String
    let node: String
  }

  private static let texts = Texts(
    fleet: fleetFile, service: ("hello", serviceFile), role: roleFile, node: nodeFile)

  static func files(fleet: String, isNixOS: Bool = false) -> [(path: String, text: String)] {
    let texts = isNixOS ? NixOSStarter.texts : texts
    let nodes = (1...3).map { number in
      ("nodes/node0\(number).yaml", nestedEditorLine + texts.node.replacing("NUMBER", with: "\(number)"))
    }
    return [
      ("fleet.yaml", editorLine + texts.fleet.replacing("FLEETNAME", with: fleet)),
      ("services/\(texts.service.name).yaml", nestedEditorLine + texts.service.text),
      ("roles/server.yaml", nestedEditorLine + texts.role),
    ] + nodes
  }

  private static let fleetFile = """
    # Settings of the whole fleet. `imagegen check` reports mistakes, with line and column;
    # `imagegen explain CODE` explains them.
    fleet: {schema: 1, name: FLEETNAME, domain: example.internal, formed: false, imagegen: 0.2.0}

    # Increase the sequence with every release. The outputs contain no other date than this one.
    release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}

    networks:
      # The hosts configure their own network. With `networkd: true` imagegen does: then add gateway and dns.
      lan: {cidr: 10.10.0.0/24, names: hosts-file}

    # `imagegen secrets FLEETNAME` creates the CA, and a certificate for each node.
    authorities:
      cluster: {key: ecdsa-p256}

    # The voters. Three tolerate the loss of one.
    groups:
      hello: {service: hello, voters: [node01, node02, node03]}

    # Default settings for every node. Roles and nodes can override them.
    defaults:
      mode: bootstrap
      target: {distribution: debian, version: "12"}
      # Only those whom a port's `from` names can connect to it. Other ports stay as they are.
      firewall: true

    """

  private static let serviceFile = """
    # One service: imagegen generates units, firewall, bundle and certificates from this file.
    service: hello
    description: Example service
    program:
      # These hosts already have the program. To deliver it in bundles, set payload and sha256.
      server: {path: /usr/local/bin/hello}
    command: [{program: server}, --config, {file: config}]
    start: {type: simple, estimate: 2s, restart: always}
    ports:
      api: {tcp: 7400, from: [peers, clients]}
      raft: {tcp: 7401, network: lan, from: [peers]}
    state: {data: 1GiB}
    credentials:
      tls: {certificate: cluster, usage: [server, client]}
    files:
      config:
        toml:
          node: {node: name}
          listen: {listen: api}
          # The same list on every node, generated from the group.
          peers: {each: hello, port: raft, as: "{host}:{port}"}
          certificate: {certificate: tls}
          key: {key: tls}
    # Use `application` for a program that was not written for a sandbox: PostgreSQL, Node.js, Java, Python.
    sandbox: {preset: network-daemon}
    health:
      live: {tcp: api}
      ready: {https: api, path: /health, quorum: hello}

    """

  private static let roleFile = """
    # Settings that several nodes share.
    role: server
    services: [hello]

    """

  private static let nodeFile = """
    node: node0NUMBER
    roles: [server]
    # For network boot, or with `networkd: true`:
    # mac: "52:54:00:10:00:0NUMBER"
    addresses: {lan: 10.10.0.1NUMBER}

    """
}
