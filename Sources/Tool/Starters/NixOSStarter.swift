internal import Diagnostics
internal import FleetModel

/// The starter fleet of machines that imagegen installs: NixOS on disks that it partitions, with a service from nixpkgs.
enum NixOSStarter {
  static let texts = Starter.Texts(
    fleet: fleetFile, service: ("etcd", serviceFile), role: roleFile, node: nodeFile)

  private static let fleetFile = """
    # Settings of the whole fleet. `imagegen check` reports mistakes, with line and column;
    # `imagegen explain KEY` explains a key, such as disk.layout.
    fleet: {schema: 1, name: FLEETNAME, domain: example.internal, formed: false, imagegen: \(ToolVersion.number)}

    # Increase the sequence with every release. The outputs contain no other date than this one.
    release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}

    networks:
      lan: {cidr: 10.10.0.0/24, gateway: 10.10.0.1, dns: [10.10.0.1], names: hosts-file}

    # The voters. Three tolerate the loss of one.
    groups:
      etcd: {service: etcd, voters: [node01, node02, node03]}

    # What the machines are built from. `imagegen pin FLEETNAME` writes the commits to flake.lock,
    # so that each build gives the same system. Run it again to get updates.
    inputs:
      # A release gets updates for seven months; `imagegen check` warns after that.
      nixpkgs:
        url: github:NixOS/nixpkgs
        ref: nixos-\(NixOSRelease.newest)
      disko:
        url: github:nix-community/disko
        ref: latest
        follows: [nixpkgs]
      # After adding a flake, run `imagegen pin FLEETNAME --missing`.
      # Your modules get it as inputs.NAME, and programs as `nix: "NAME#PACKAGE"`.
      # agenix: {url: "github:ryantm/agenix", follows: [nixpkgs]}

    # Default settings for every node. Roles and nodes can override them.
    defaults:
      mode: bootstrap
      # The state version: the release of the installation. It stays when nixpkgs moves on.
      target: {nixos: "\(NixOSRelease.newest)"}
      # The content of ~/.ssh/id_ed25519.pub, for example. Without a key nobody could log in.
      access: {authorized-keys: [<YOUR_SSH_PUBLIC_KEY>]}

    """

  private static let serviceFile = """
    # One service: imagegen generates its unit and the firewall from this file.
    service: etcd
    description: Key-value store
    program:
      # A package of nixpkgs. Programs of your own need payload and sha256.
      server: {nix: "nixpkgs#etcd", executable: etcd}
    command:
      - {program: server}
      - --name
      - {node: name}
      - --data-dir
      - {state: data}
      - --listen-client-urls
      - {address: api, as: "http://0.0.0.0:{port}"}
      - --advertise-client-urls
      - {address: api, as: "http://{address}:{port}"}
      - --listen-peer-urls
      - {address: raft, as: "http://{address}:{port}"}
      - --initial-advertise-peer-urls
      - {address: raft, as: "http://{address}:{port}"}
      - --initial-cluster
      # The same list on every node, generated from the group.
      - {each: etcd, port: raft, as: "{name}=http://{address}:{port}", join: ","}
    start: {estimate: 3s}
    ports:
      api: {tcp: 2379, from: [peers, clients]}
      raft: {tcp: 2380, network: lan, from: [peers]}
    state: {data: 8GiB}
    sandbox: {preset: network-daemon}
    health:
      live: {tcp: api}
      ready: {http: api, path: /health, quorum: etcd}

    """

  private static let roleFile = """
    # Settings that several nodes share.
    role: server
    # With `+`, the services of all roles of a node add up.
    services+: [etcd]

    """

  private static let nodeFile = """
    node: node0NUMBER
    roles: [server]
    mac: "52:54:00:10:00:0NUMBER"
    addresses: {lan: 10.10.0.1NUMBER}
    disk:
      layout: lvm
      # `ls -l /dev/disk/by-id` on the machine lists the names of its disks.
      device: /dev/disk/by-id/virtio-node0NUMBER
      size: 40GiB
      volumes: {root: 20GiB, data: rest}

    """
}
