internal import Diagnostics
internal import FleetModel

/// The starter fleet of machines that imagegen installs: NixOS on disks that it partitions, with a service from nixpkgs.
enum NixOSStarter {
  static let texts = Starter.Texts(
    fleet: fleetFile, service: ("metrics", serviceFile), role: roleFile, node: nodeFile)

  private static let fleetFile = """
    # Settings of the whole fleet. `imagegen check` reports mistakes, with line and column;
    # `imagegen explain KEY` explains a key, such as disk.layout.
    fleet: {schema: 1, name: FLEETNAME, domain: example.internal, formed: false, imagegen: \(ToolVersion.number)}

    # Increase the sequence with every release. The outputs contain no other date than this one.
    release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}

    networks:
      lan: {cidr: 10.10.0.0/24, gateway: 10.10.0.1, dns: [10.10.0.1], names: hosts-file}

    # For a service that forms a cluster, name its voters. Three tolerate the loss of one.
    # groups:
    #   store: {service: store, voters: [node01, node02, node03]}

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
    # The firewall is on: it opens ssh, and the ports of each service for those in their `from`.
    defaults:
      # The state version: the release of the installation. It stays when nixpkgs moves on.
      target: {nixos: "\(NixOSRelease.newest)"}
      # The content of ~/.ssh/id_ed25519.pub, for example. Without a key nobody could log in.
      access: {authorized-keys: [<YOUR_SSH_PUBLIC_KEY>]}

    """

  private static let serviceFile = """
    # One service: imagegen generates its unit and the firewall from this file.
    # This one reports the machine's load, memory and disks for Prometheus. It stores and changes nothing.
    service: metrics
    description: Metrics of the machine
    program:
      # A package of nixpkgs. Programs of your own need payload and sha256.
      server: {nix: "nixpkgs#prometheus-node-exporter", executable: node_exporter}
    # References such as {listen: http} are filled in for each node; see `imagegen explain references`.
    command: [{program: server}, --web.listen-address, {listen: http}]
    ports:
      # The exporter has no password, so the firewall admits only `peers`: the hosts of the node's networks.
      # `clients` would admit anyone, and `local` only the node itself.
      http: {tcp: 9100, from: [peers]}
    # The service runs as a user of its own, and cannot write to the system.
    sandbox: {preset: network-daemon}
    health:
      # A node that fails this health check after an update rolls back.
      ready: {http: http, path: /metrics}

    """

  private static let roleFile = """
    # Settings that several nodes share.
    role: server
    # With `+`, the services of all roles of a node add up.
    services+: [metrics]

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
