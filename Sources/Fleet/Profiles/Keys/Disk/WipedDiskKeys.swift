internal import FleetModel

/// The keys of a disk in a disko file's `wipes`.
enum WipedDiskKeys {
  static let schema: ObjectSchema = .init("a disk of a disko file", keys: [device, serial, size])

  static let device: Key<TargetPath> = .init(
    "device", type: Grammar.device.parsed(by: TargetPath.init), isRequired: true,
    summary: "Device path in /dev/disk/by-id.", example: "/dev/disk/by-id/virtio-node01")

  static let serial: Key<String> = DiskKeys.serial

  static let size: Key<ByteCount> = DiskKeys.size
}
