internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import NetbootEmission
internal import Profiles

/// Finds a node's system disk in its machine's report. That disk will be wiped, so nothing is guessed.
struct SystemDisk {
  let node: NodeText
  let seen: Sighting
  /// That of `--disk`.
  let wanted: ByteCount?

  /// The keys of `disk` that the node lacks.
  func values() throws(Diagnostic) -> [NodeValue] {
    guard !node.hasOwnDisks, node.words(at: ["disk"])?.value.isEmpty != true else { return [] }
    let isNamed: Bool = node[.device] != nil || node[.diskSerial] != nil && !node.isNixOS
    var words: [NodeKey: String] = [:]
    if !isNamed || node[.size] == nil {
      words = try description(of: chosen())
    } else if node[.diskSerial] != nil, !seen.disks.contains(where: { $0.serial == node[.diskSerial] }) {
      throw absence
    }
    if node[.layout] == nil {
      words[.layout] = "single-ext4"
      if node.words(at: ["disk", "volumes"]) == nil { words[.rootVolume] = "rest" }
    }
    words = words.filter { node[$0.key] == nil }
    // A node that lacks nothing may be installed, with the default firmware. A custom layout has that of its partitions.
    if !words.isEmpty || node[.mac] == nil, node[.layout] != "custom",
      node[.firmware] != "both", node[.firmware] != "none"
    {
      words[.firmware] = seen.firmware
    }
    return words.map { NodeValue(key: $0.key, words: [$0.value], source: .machine(seen.mac)) }
  }

  private func chosen() throws(Diagnostic) -> BootMachine.Disk {
    var disks: [BootMachine.Disk] = seen.fixedDisks
    if let serial = node[.diskSerial] {
      disks = seen.disks.filter { $0.serial == serial }
      if disks.count == 1 { return disks[0] }
      if disks.isEmpty { throw absence }
    }
    if let device = node[.device] {
      guard let disk = seen.disks.first(where: { $0.device == device }) else { throw absence }
      return disk
    }
    if let size = wanted.map({ Double($0.bytes) }) {
      disks = disks.filter { abs(Double($0.bytes) - size) <= size / 10 }
    }
    guard disks.count != 1 else { return disks[0] }
    let file: String = node.former == nil ? "a node's file with this `mac`" : node.path
    throw refusal(
      "it has \(disks.isEmpty ? "no disk" : "\(disks.count) disks") "
        + (wanted == nil ? "that may hold the system" : "of about the size of --disk"),
      help: "choose one by its size with --disk, or set disk.serial or disk.device in \(file)")
  }

  private func description(of disk: BootMachine.Disk) throws(Diagnostic) -> [NodeKey: String] {
    if let size = node[.size], let stated = ByteCount(size), stated.bytes > disk.bytes {
      throw refusal(
        "\(disk.device) is smaller than the \(size) in the profile of \(node.name)",
        help: "correct or remove disk.size")
    }
    // Without a serial number, the size must be right to a tenth.
    let isCoarse: Bool = disk.bytes >= 16 << 30 || disk.bytes.isMultiple(of: 1 << 30)
    var words: [NodeKey: String] = [.size: isCoarse ? "\(disk.bytes >> 30)GiB" : "\(disk.bytes >> 20)MiB"]
    // A plus stands for any sign that a report cannot carry.
    words[.diskSerial] = disk.serial.flatMap {
      NodeKey.diskSerial.accepts($0) && !$0.contains("+") ? $0 : nil
    }
    // The kernel's name may be another disk's after the next boot.
    let isUnique: Bool =
      words[.diskSerial] != nil && seen.disks.count(where: { $0.serial == disk.serial }) == 1
    if disk.device.hasPrefix("/dev/disk/") || node.isNixOS || !isUnique { words[.device] = disk.device }
    return words
  }

  private var absence: Diagnostic {
    refusal(
      "it does not report the disk that the profile of \(node.name) names",
      help: "correct or remove disk.serial and disk.device in \(node.path)")
  }

  private func refusal(_ message: String, help: String) -> Diagnostic {
    var finding = node.unclearMachineFinding(for: seen, message, help: help)
    finding.node = node.former == nil ? nil : node.name.description
    finding.quotation = seen.disks.map {
      "\($0.device)  serial \($0.serial ?? "none")  \($0.bytes / 1_000_000_000)GB"
        + (seen.fixedDisks.contains($0) ? "" : "  removable or too small")
    }
    return finding
  }
}
