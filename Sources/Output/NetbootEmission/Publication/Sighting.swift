public import Encodings
public import FleetModel

/// What a machine last said of itself. Any machine on the boot network can say anything, so this never allows a wipe
/// that an operator has not asked for.
public struct Sighting: Hashable, Sendable {
  public let mac: MACAddress
  private var facts: [String: String] = [:]

  private static let keys = [
    "time", "fit", "reason", "stage", "product", "uuid", "serial", "memory", "firmware", "disks", "links",
    "undriven", "key", "removable", "left", "waiting", "address", "conflicts",
  ]
  /// Those that may have commands for the operator.
  private static let sentences: Set<String> = ["reason", "stage"]

  /// Seconds since 1970.
  public var time: Int { facts["time"].flatMap { Int($0) } ?? 0 }
  /// Whether the machine matches its profile.
  public var fits: Bool? { facts["fit"].map { $0 == "yes" } }
  /// Why it does not.
  public var reason: String? { text("reason") }
  /// How far its installation is.
  public var stage: String? { text("stage") }
  public var installStage: InstallStage? {
    stage.flatMap { InstallStage(rawValue: String($0.prefix { $0 != ":" })) }
  }
  /// When the boot image last gave a sign of life, which it does every 20 seconds while it waits.
  public var lastHeard: Int { max(time, facts["waiting"].flatMap { Int($0) } ?? 0) }
  public var product: String? { text("product") }
  /// When it restarted for an order, if it has not reported since.
  public var leftAt: Int? { facts["left"].flatMap { Int($0) } }
  public var uuid: SystemUUID? { facts["uuid"].flatMap(SystemUUID.init) }
  /// That of its firmware, which the label on its chassis shows.
  public var serial: String? { facts["serial"] }
  public var memory: Int? { facts["memory"].flatMap { Int($0) } }
  /// The address that its boot image has: one of the profile's if it could take one, and else its lease.
  public var address: IPAddress? { facts["address"].flatMap(IPAddress.init) }
  /// The addresses of its profile that another host has answered for.
  public var conflicts: [IPAddress] { list("conflicts").compactMap { IPAddress(String($0)) } }
  /// The fingerprint of its SSH host key.
  public var hostKey: String? { facts["key"] }
  /// `network:14e4:168e`, `firmware:FILE`.
  public var undriven: [String] { list("undriven").map(String.init) }

  public var disks: [BootMachine.Disk] { disks(except: []) }
  /// Those that may hold a system: no memory card, no USB disk, and none below 1 GiB.
  public var fixedDisks: [BootMachine.Disk] {
    disks(except: list("removable")).filter { $0.bytes >= 1 << 30 }
  }
  /// `bios` or `uefi`.
  public var firmware: String? { facts["firmware"].map { $0 == "bios" ? $0 : "uefi" } }
  /// The value for `machine.memory`, if it has less than a node is taken to have.
  public var smallMemory: String? { memory.flatMap { $0 < 4 << 30 ? "\($0 >> 20)MiB" : nil } }

  /// Those of `undriven` that a node may miss. A machine that fits has its disks, and has reported through one card.
  public func undriven(missedBy machine: BootMachine?) -> [String] {
    guard let machine, fits == true else { return undriven }
    return undriven.filter {
      $0.hasPrefix("firmware:") || $0.hasPrefix("network:") && machine.cards.count > 1
    }
  }

  private func disks(except names: [Substring]) -> [BootMachine.Disk] {
    list("disks").compactMap { entry in
      let parts = entry.split(separator: ":")
      guard parts.count >= 3, !names.contains(parts[0]), let bytes = parts.last.flatMap({ Int($0) }) else {
        return nil
      }
      let serial = parts.dropFirst().dropLast().joined(separator: ":")
      let link = list("links").first { $0.hasPrefix(parts[0] + ":") }?.dropFirst(parts[0].count + 1)
      return BootMachine.Disk(
        device: link.map { "/dev/disk/by-id/\($0)" } ?? "/dev/\(parts[0])",
        serial: serial == "none" ? nil : serial,
        bytes: bytes)
    }
  }

  /// The lines that a node file for this machine needs. They name the disk to wipe only where there is no choice.
  ///
  /// - Parameter shared: UUIDs that several machines have.
  public func profile(without shared: Set<SystemUUID>) -> [String] {
    var lines = ["mac: \"\(mac)\""]
    if let uuid, !shared.contains(uuid), !Netboot.stockIdentities.contains(uuid.description) {
      lines.append("netboot: {uuid: \(uuid)}")
    }
    if let smallMemory { lines.append("machine: {memory: \(smallMemory)}") }
    let large: [BootMachine.Disk] = disks.filter { $0.bytes >= 1 << 30 }
    let fixed: [BootMachine.Disk] = fixedDisks
    if fixed.count != 1, !large.isEmpty { lines.append("# choose the system disk:") }
    for disk in large {
      let serial = disk.serial.map { "serial: \"\($0)\", " } ?? ""
      let note: String = fixed.contains(disk) ? "" : "  # a memory card or a USB disk"
      lines.append(
        """
        \(fixed == [disk] ? "" : "# ")disk: {layout: single-ext4, device: "\(disk.device)", \(serial)size: \(disk.bytes >> 30)GiB, \
        firmware: \(firmware ?? "uefi"), volumes: {root: rest}}\(note)
        """)
    }
    return lines
  }

  private func text(_ key: String) -> String? { facts[key].map(ReportText.sentence) }
  private func list(_ key: String) -> [Substring] { facts[key]?.split(separator: ",") ?? [] }

  /// Adds the reports of an access log to what is known.
  ///
  /// - Parameter now: The time of lines that have none.
  public static func update(_ known: inout [MACAddress: Sighting], from log: String, now: Int) {
    for line in ReportLine.all(in: log) where ["fit", "stage", "left", "waiting"].contains(line.what) {
      guard let mac = line["mac"].flatMap(MACAddress.init) else { continue }
      let time = line.time ?? now
      guard time >= known[mac]?.time ?? 0 else { continue }
      if ["left", "waiting"].contains(line.what) {
        if known[mac]?.isRetired == false { known[mac]?.facts[line.what] = "\(time)" }
        continue
      }
      var sighting = Sighting(mac: mac) { line[$0] }
      if line.what == "stage" { sighting.facts.merge(known[mac]?.facts ?? [:]) { new, _ in new } }
      sighting.facts["time"] = "\(time)"
      sighting.facts["left"] = nil
      known[mac] = sighting
    }
  }

  /// Stands for a retired machine, so that what it reported before does not count when a log is read again.
  public init(retiring mac: MACAddress, at time: Int) {
    self.init(mac: mac) { $0 == "time" ? "\(time)" : nil }
  }

  /// Whether the machine has not been seen since it was retired.
  public var isRetired: Bool { facts.count == 1 }

  /// Keeps only characters that mean nothing to a terminal, and outside of sentences nothing in a quoted YAML string.
  private init(mac: MACAddress, value: (String) -> String?) {
    self.mac = mac
    for key in Self.keys {
      let isSentence: Bool = Self.sentences.contains(key)
      let text = (value(key) ?? "").prefix(4096).filter {
        ReportText.isPrintable($0) && (isSentence || $0.isLetter || $0.isNumber || "._:,/+-".contains($0))
      }
      if !text.isEmpty { facts[key] = text }
    }
  }

  public var json: JSONValue {
    .object([.init("mac", .string("\(mac)"))] + facts.map { .init($0.key, .string($0.value)) }).sorted
  }

  public init?(json: JSONValue) {
    guard let mac = json["mac"]?.text.flatMap(MACAddress.init) else { return nil }
    self.init(mac: mac) { json[$0]?.text }
  }
}
