internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Names of disks. A link in /dev/disk/by-id is made of the disk's own serial number, so that it says
/// more than a path: it can be held against the serial that is given, and two machines never share one.
enum DiskIdentity {
  private static let folder = "/dev/disk/by-id/"

  /// The `device` of a disk, or else the link that the installer of Debian makes for its serial number.
  static func device(of disk: YAMLNode) -> Sourced<TargetPath>? {
    guard !disk.contains(DiskKeys.device) else { return disk[DiskKeys.device] }
    guard let serial = disk[DiskKeys.serial] else { return nil }
    return TargetPath("/dev/disk/by-serial/" + serial.value).map { Sourced($0, serial.origin) }
  }

  /// disko opens a path, which nothing makes for a serial number.
  static func missingDevice(beside serial: Sourced<String>) -> Diagnostic {
    Diagnostic(
      ProfileRules.missingKey, "a disk needs device on NixOS; a serial number alone is enough only on Debian",
      at: serial.span,
      help: "run `ls -l \(folder)` on the machine, and add `device` with the link that has \(serial.value)")
  }

  /// Whether a device is a whole disk, and the one with that serial number.
  static func report(on device: Sourced<TargetPath>, serial: Sourced<String>?) -> Report {
    let path = device.value.description
    if let disk = disk(ofPartition: path) {
      return Report(
        Diagnostic(
          MeaningRules.wrongDisk, "\(path) is a partition", at: device.span,
          help: "use the whole disk: \(disk)"))
    }
    if ["label", "uuid", "partlabel", "partuuid"].contains(where: { path.hasPrefix("/dev/disk/by-\($0)/") }) {
      return Report(
        Diagnostic(
          MeaningRules.wrongDisk, "\(path) names contents of a disk, and is gone once the disk is wiped",
          at: device.span, help: "run `ls -l \(folder)` on the machine and use the link of the whole disk"))
    }
    guard path.hasPrefix(folder) else { return Report() }
    let name = path.dropFirst(folder.utf8.count)
    // virtio shows twenty bytes of a serial number; eui and wwn links are made of another number.
    guard let serial, ["virtio-", "ata-", "nvme-"].contains(where: name.hasPrefix),
      !["nvme-eui.", "nvme-uuid.", "nvme-nvme."].contains(where: name.hasPrefix),
      !name.hasSuffix(serial.value), !name.contains(serial.value.prefix(20))
    else { return Report() }
    return Report(
      Diagnostic(
        MeaningRules.wrongDisk, "\(name) is not the disk with serial number \(serial.value)", at: device.span,
        related: serial.span.map { [Label("the serial number is set here", at: $0)] } ?? [],
        help: "run `ls -l \(folder)` on the machine: the link's name ends in the disk's serial number"))
  }

  /// The disk that a path names a partition of: by udev's `-part1`, or by the kernel's `sda1` and `nvme0n1p1`.
  private static func disk(ofPartition path: String) -> Substring? {
    let stem = path.dropLast(path.utf8.reversed().prefix { (48...57).contains($0) }.count)
    guard stem.endIndex != path.endIndex else { return nil }
    if stem.hasSuffix("-part") { return stem.dropLast(5) }
    if ["/dev/sd", "/dev/vd"].contains(where: stem.hasPrefix) { return stem }
    return ["/dev/nvme", "/dev/mmcblk"].contains(where: stem.hasPrefix) && stem.hasSuffix("p")
      ? stem.dropLast() : nil
  }

  /// What is said of a device that another node has.
  ///
  /// - Parameter serial: The serial number, if the profile has nothing else.
  static func duplicate(
    _ device: Sourced<TargetPath>, serial: String?, of node: Name, _ first: Sourced<Name>
  ) -> Report {
    guard serial != nil || device.value.description.hasPrefix(folder) else { return Report() }
    let disk: String = serial ?? device.value.description
    return Report(
      Diagnostic(
        MeaningRules.duplicateDisk, "\(disk) is already the disk of \(first.value)", at: device.span,
        related: first.span.map { [Label("first used here", at: $0)] } ?? [],
        help: "run `ls -l \(folder)` on \(node) and use its own disk", node: node.description))
  }
}
