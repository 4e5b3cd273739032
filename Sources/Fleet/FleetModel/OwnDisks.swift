/// Disks that a disko file of the user's describes: its layout is disko's to read, and not ours.
public struct OwnDisks: Sendable {
  /// A file on the installer from which disko reads a LUKS or ZFS key.
  public struct KeyFile: Sendable {
    public let path: Sourced<TargetPath>
    /// The secret that becomes the file's contents.
    public let key: DiskRequest.Encryption

    public init(path: Sourced<TargetPath>, key: DiskRequest.Encryption) {
      self.path = path
      self.key = key
    }
  }

  /// The file, by its path in the fleet's folder. In a fleet with `flake`, this is the flake's directory.
  public var file: Sourced<String>
  /// Its text; `nil` where it could not be read.
  public var text: [UInt8]?
  /// The file with those that it refers to, if there are any.
  public var module: OwnModule?
  /// What the firmware boots from.
  public var firmware: Sourced<DiskRequest.Firmware>
  /// Generations of the system that can be booted.
  public var generations: Sourced<Int>
  /// The disks that it partitions, in order of name, as far as the profile lists them.
  public var disks: [DiskRequest.Disk]
  /// The files that the installer gets before disko runs, sorted by path.
  public var keyFiles: [KeyFile] = []

  /// Makes the description.
  public init(
    file: Sourced<String>, firmware: Sourced<DiskRequest.Firmware>, generations: Sourced<Int>,
    disks: [DiskRequest.Disk]
  ) {
    self.file = file
    self.firmware = firmware
    self.generations = generations
    self.disks = disks
  }

  /// Whether the file, or one that it refers to, contains a text.
  public func mentions(_ word: String) -> Bool {
    (module?.files.map(\.bytes) ?? [text ?? []]).contains { $0.firstRange(of: word.utf8) != nil }
  }

  /// The disks that the profile lists, else those that the file names plainly: their sizes are not known.
  public var machineDisks: [DiskRequest.Disk] { disks.isEmpty ? named : disks }

  /// What stands in the file as `device = "/dev/…"`. disko evaluates the rest, and so does the guard.
  private var named: [DiskRequest.Disk] {
    var seen = Set<TargetPath>()
    let sign = "device = \""
    let devices = String(decoding: text ?? [], as: UTF8.self).split(separator: "\n").compactMap { line in
      line.firstRange(of: sign).flatMap { TargetPath(String(line[$0.upperBound...].prefix { $0 != "\"" })) }
    }.filter {
      $0.description.hasPrefix("/dev/") && !$0.description.contains("$") && seen.insert($0).inserted
    }
    return devices.enumerated().map { index, device in
      DiskRequest.Disk(
        name: Sourced(Name("disk\(index + 1)") ?? .main, file.origin), device: Sourced(device, file.origin),
        serial: nil, size: Sourced(ByteCount(bytes: 0), file.origin), volumes: [])
    }
  }
}
