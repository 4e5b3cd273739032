public import Diagnostics
internal import Digests
internal import Host

/// The fleet of one Debian virtual machine in libvirt's default network, with all that its image needs.
public struct MachineStarter {
  /// The operator's public ssh key.
  public struct Key {
    let text: String
    /// A path, or words for ssh's agent.
    public let origin: String

    /// The one that ssh would try by itself.
    public init() throws(CommandFailure) {
      let home: String = HostEnvironment.value("HOME") ?? ""
      for name in ["id_ed25519", "id_ecdsa", "id_rsa", "id_ed25519_sk", "id_ecdsa_sk"] {
        let path: String = "\(home)/.ssh/\(name).pub"
        guard let text = (try? HostFile.read(path, limit: 1 << 16)).flatMap(Self.first) else { continue }
        (self.text, origin) = (text, path)
        return
      }
      guard let agent = try? HostProgram.run(["ssh-add", "-L"], seconds: 10), agent.status == 0,
        let text = Self.first(in: agent.output)
      else {
        throw CommandFailure(
          status: .environment,
          message: "the machine needs your public ssh key, and neither ~/.ssh nor ssh's agent has one",
          help: "run `ssh-keygen -t ed25519`, or `ssh-add FILE` for a key elsewhere; then run this again")
      }
      (self.text, origin) = (text, "ssh's agent")
    }

    /// Without its comment, which may be any text.
    private static func first(in bytes: [UInt8]) -> String? {
      String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline).lazy.map {
        $0.split(whereSeparator: \.isWhitespace).prefix(2)
      }.first { words in
        words.count == 2 && ["ssh-", "ecdsa-", "sk-"].contains(where: words[0].hasPrefix)
          && !words[0].contains("-cert-")
      }?.joined(separator: " ")
    }
  }

  public static let node: String = "vm1"
  private static let subnet: String = "192.168.122"

  private let fleet: String
  private let key: Key
  /// Of the fleet's name, so that two such fleets can share the network.
  private let digits: [Character]

  public init(fleet: String, key: Key) {
    (self.fleet, self.key) = (fleet, key)
    digits = Array(SHA256.digest(of: Array(fleet.utf8)).description)
  }

  public var address: String { "\(Self.subnet).\(10 + (Int(String(digits[6..<10]), radix: 16) ?? 0) % 240)" }
  private var mac: String {
    "52:54:00:" + [0, 2, 4].map { String(digits[$0..<$0 + 2]) }.joined(separator: ":")
  }

  /// What the operator has to know of the profile.
  public var assumptions: [String] {
    [
      "\(Self.node) gets \(address) in libvirt's default network, with \(Self.subnet).1 as its gateway and DNS server, "
        + "and Debian's time servers; for another network, change fleet.yaml and nodes/\(Self.node).yaml",
      "root logs in with the key of \(key.origin)",
    ]
  }

  public var files: [NewFleet.File] {
    [.fleet(fleetFile), NewFleet.File("nodes", Self.node, nodeFile)] + Starter.service
  }

  private var fleetFile: String {
    """
    # Settings of the whole fleet. `imagegen check` reports mistakes, with line and column;
    # `imagegen explain KEY` explains a key, such as disk.layout.
    fleet: {schema: 1, name: \(fleet), imagegen: \(ToolVersion.number)}

    # Increase the sequence with every release, or write `release: {from: git}`.
    release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}

    networks:
      # libvirt's default network. For Proxmox or a bridge, write that network's values here.
      lan:
        cidr: \(Self.subnet).0/24
        gateway: \(Self.subnet).1
        dns: [\(Self.subnet).1]
        # A node installs a release only when a time server has set its clock.
        ntp: [0.debian.pool.ntp.org, 1.debian.pool.ntp.org]
        names: dns

    # Default settings for every node.
    defaults:
      target: {distribution: debian, version: "13"}
    \(Starter.firewallDefault)
      access:
        authorized-keys:
          - \(ProfileText.scalar(key.text))

    """
  }

  private var nodeFile: String {
    """
    node: \(Self.node)
    services+: [hello]
    # The machine must get this MAC address: it finds its network card by it.
    mac: "\(mac)"
    addresses: {lan: \(address)}
    access: {ssh: \(address)}
    machine: {memory: 2GiB, processors: 2}
    # These packages are in the image. Those of a service come with the release.
    packages+: [python3]
    disk:
      layout: single-ext4
      device: /dev/disk/by-id/virtio-\(diskName)
      serial: \(diskName)
      size: 20GiB
      volumes: {root: rest}

    """
  }

  private var diskName: String { Self.node + "-system" }
}
