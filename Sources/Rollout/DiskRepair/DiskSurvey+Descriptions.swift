internal import FleetModel
internal import NodeConnections

extension DiskSurvey {
  /// The descriptions of all disks of the node, separated by commas.
  var diskList: String { disks.isEmpty ? "no disks" : disks.map(\.text).joined(separator: ", ") }
}

extension DiskSurvey.Disk {
  /// The size as a profile would state it: rounded down to whole GiB, or to whole MiB for a small disk.
  var roundedSize: ByteCount {
    let mebibyte: UInt64 = 1 << 20
    let gibibyte: UInt64 = 1 << 30
    let unit = bytes >= 16 * gibibyte ? gibibyte : mebibyte
    return ByteCount(bytes: bytes / unit * unit)
  }

  /// A description such as `/dev/sda (serial S64A, 894GiB)`.
  var text: String { "/dev/\(name) (\(serial.map { "serial " + $0 } ?? "no serial number"), \(roundedSize))" }
}

extension DiskSurvey.Candidate {
  /// The first link to the disk, or the kernel's device path if it has none.
  var preferredPath: String { links.first ?? "/dev/\(disk.name)" }

  /// A description of the existing data on the disk, such as `ext4 on sdb1`.
  var contentList: String { contents.map { "\($0.value) on \($0.device)" }.joined(separator: ", ") }
}
