import DebianInstallation
import Diagnostics
import FleetModel
import Host
import Pipeline
import Profiles
import Testing

/// A Debian node from the text of its profile.
struct ProfiledNode {
  /// `nil` if the profile has errors.
  let node: Node?
  let release: Release?

  static let disk: String =
    "{layout: lvm, device: /dev/disk/by-id/virtio-a, size: 20GiB, volumes: {root: rest}}"

  init(
    disk: String = disk, network: String = "gateway: 10.0.0.1, dns: [10.0.0.1]", address: String = "10.0.0.5",
    _ more: String = ""
  )
    throws
  {
    let folder: String = try HostFile.makeTemporaryDirectory(prefix: "imagegen-debian")
    defer { try? HostFile.removeTree(folder) }
    let files: [String: String] = [
      "fleet.yaml": """
      fleet: {schema: 1, name: shop, imagegen: 0.6.0}
      release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
      networks: {lan: {cidr: 10.0.0.0/24, \(network)}}
      secrets: {disk: {kind: password}}
      """,
      "nodes/n1.yaml": """
      node: n1
      target: {distribution: debian, version: "13"}
      access: {authorized-keys: [ssh-ed25519 \(Admin.exampleKey)]}
      mac: "52:54:00:00:01:01"
      addresses: {lan: \(address)}
      disk: \(disk)
      \(more)
      """,
    ]
    try HostFile.makeDirectories(folder + "/shop/nodes", mode: 0o755)
    for (path, text) in files {
      try HostFile.write(Array((text + "\n").utf8), to: "\(folder)/shop/\(path)", mode: 0o644)
    }
    let context = try FleetSelection(profiles: folder, operands: ["n1"]).parts.first?.context
    let loaded = try context.map { FleetLoading.node(try #require(Name("n1")), in: $0) }
    (node, release) = (loaded?.report.hasErrors == false ? loaded?.value?.node : nil, context?.fleet.release)
  }

  func system() throws -> DebianSystem { try #require(node.flatMap { DebianSystem.of($0).value }) }
}
