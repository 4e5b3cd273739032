import Archives
import Diagnostics
import FleetModel
import Host
import NetbootEmission
import Pipeline
import Profiles
import Testing

@testable import MachineInstallation
@testable import PortableInstaller

/// A profile, and a machine whose disks, /sys and /proc are files in a directory.
final class RentedMachine {
  let folder: String
  let node: Node
  let release: Release

  static let card: String = "52:54:00:00:01:01"
  static let disk: String =
    "layout: lvm, firmware: bios, volumes: {root: rest}, size: 20GiB, device: /dev/vda"

  init(
    network: String = "{gateway: 172.31.1.1, on-link: true}", more: String = "",
    links: String = "mac: \"\(card)\"\naddresses: {public: 100.64.7.11}", disk: String = disk,
    target: String = "{distribution: debian, version: \"13\"}"
  ) throws {
    folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-rented")
    let fleet: String = """
      fleet: {schema: 1, name: rent, imagegen: 0.6.0}
      release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
      networks:
        public: \(network)
        \(more)

      """
    let profile: String = """
      node: v1
      target: \(target)
      access: {authorized-keys: [ssh-ed25519 \(Admin.exampleKey)]}
      disk: {\(disk)}
      \(links)

      """
    try Self.write(fleet, to: folder + "/profiles/rent/fleet.yaml")
    try Self.write(profile, to: folder + "/profiles/rent/nodes/v1.yaml")
    let selection = try FleetSelection(profiles: folder + "/profiles", operands: ["v1"])
    let part = try #require(selection.parts.first, "\(selection.report.diagnostics.map(\.message))")
    let loaded = FleetLoading.node(try #require(Name("v1")), in: part.context)
    node = try #require(loaded.value?.node, "\(loaded.report.diagnostics.map(\.message))")
    release = part.context.fleet.release
    try write("MemTotal:        983040 kB\n", to: "proc/meminfo")
    try write("first\n", to: "proc/sys/kernel/random/boot_id")
    try write(Self.card + "\n", to: "sys/class/net/eth0/address")
    // That of this host has keys of its own.
    try write("#!/bin/sh\n", to: "sbin/sshd")
    _ = try run("mkdir -p run dev block")
  }

  deinit { try? HostFile.removeTree(folder) }

  private static func write(_ text: String, to path: String) throws {
    try HostFile.makeDirectories(WorkingFolder.parent(of: path), mode: 0o755)
    try HostFile.write(Array(text.utf8), to: path, mode: 0o755)
  }

  func write(_ text: String, to path: String) throws { try Self.write(text, to: folder + "/" + path) }

  /// Only its first mebibytes exist.
  func addDisk(_ name: String, gibibytes: Int, serial: String = "") throws {
    try write("\(gibibytes << 21)\n", to: "block/\(name)/size")
    try write("512\n", to: "block/\(name)/queue/logical_block_size")
    try write(serial, to: "block/\(name)/serial")
    _ = try run("truncate -s 8M dev/\(name)")
  }

  /// Unpacks the boot image's scripts for an order.
  func boot(_ order: InstallOrder) throws {
    try boot(InstallerOverlay.members(for: node, order), words: order.words)
  }

  func boot(_ overlay: [ArchiveMember], words: [String]) throws {
    let parts = BuiltInImage.Parts(busybox: [], applets: [], modules: [], programs: [])
    for member in BuiltInImage.base(parts) + overlay {
      guard case .file(let bytes) = member.content, !member.path.hasPrefix("bin/") else { continue }
      try write(String(decoding: bytes, as: UTF8.self), to: member.path)
    }
    try write("quiet " + words.joined(separator: " ") + "\n", to: "cmdline")
    _ = try run("rm -f run/*")
  }

  /// Runs shell in the directory, with all the scripts' paths below it.
  @discardableResult
  func run(_ script: String, _ arguments: [String] = [], shell: [String] = ["busybox", "sh"]) throws
    -> (status: Int32, output: String, errors: String)
  {
    let places: [String: String] = [
      "NODE": "/etc/imagegen/node", "RUN": "/run", "BLOCK": "/block", "DEVICES": "/dev", "SYS": "/sys",
      "ROOT": "",
      "CMDLINE": "/cmdline", "FIRMWARE": "/firmware", "UPTIME": "/uptime", "INCOMING": "/incoming",
    ]
    var environment: [String: String] = [
      "PATH": "\(folder)/sbin:/usr/sbin:/usr/bin:/sbin:/bin", "IMAGEGEN_DISK_TEST": "-f",
    ]
    for (name, path) in places { environment["IMAGEGEN_" + name] = folder + path }
    let result = try HostProgram.run(
      shell + ["-c", script, "test"] + arguments, environment: environment, directory: folder)
    return (
      result.status, String(decoding: result.output, as: UTF8.self),
      String(decoding: result.errors, as: UTF8.self)
    )
  }
}
