internal import Diagnostics
internal import FleetModel

/// A disk while its table is filled, from its first sector on.
struct PartitionTable {
  private(set) var disk: DiskPlan.Disk
  private var geometry: Geometry
  /// Whether it is the node's first disk, which messages call "the disk".
  private let isFirst: Bool
  private let isArray: Bool

  init(_ disk: DiskRequest.Disk, isFirst: Bool) {
    self.disk = DiskPlan.Disk(
      name: disk.name, device: disk.device, serial: disk.serial, size: disk.size, partitions: [],
      label: disk.label, content: disk.content, keep: disk.keep, isNamedBySerial: disk.isNamedBySerial)
    geometry = Geometry(bytes: disk.size.value.bytes)
    self.isFirst = isFirst
    isArray = false
  }

  /// The table on an array of so many bytes.
  init(on array: Sourced<Name>, bytes: UInt64, device: Sourced<TargetPath>) {
    disk = DiskPlan.Disk(
      name: array, device: device, serial: nil, size: array.map { _ in ByteCount(bytes: bytes) },
      partitions: [])
    geometry = Geometry(bytes: bytes)
    isFirst = false
    isArray = true
  }

  /// Adds a partition, or says why it does not fit.
  mutating func add(_ request: DiskComposition.Partition) -> Diagnostic? {
    let free = geometry.free * Geometry.sector
    let taken: ClosedRange<UInt64>? =
      switch request.size.value {
      case .bytes(let count): geometry.take(bytes: count.bytes)
      case .rest, .shared: geometry.takeRest(leaving: 0)
      case .allBut(let count): geometry.takeRest(leaving: count.bytes)
      }
    guard let taken else { return tooLarge(request.name.value, request.size, free: free) }
    var partition = DiskPlan.Partition(
      disk: disk.label?.value ?? disk.name.value.description, name: request.name.value,
      number: disk.partitions.count + 1, type: request.type.value, size: request.size, sectors: taken,
      content: request.content)
    partition.isOnArray = isArray
    partition.attributes = request.attributes
    partition.hybridType = request.hybridType
    disk.partitions.append(partition)
    return nil
  }

  func tooLarge(_ name: String, _ size: Sourced<DiskRequest.Volume.Size>, free: UInt64) -> Diagnostic {
    let left = ByteCount(bytes: free & ~0xF_FFFF)
    let whole = isFirst ? "the disk's \(disk.size.value)" : "\(disk.name.value)'s \(disk.size.value)"
    let message =
      switch size.value {
      case .bytes(let count): "\(name) needs \(count), but only \(left) of \(whole) are free"
      case .rest, .shared, .allBut: "no space of \(whole) is left for \(name)"
      }
    let related = disk.size.span.map { [Label("disk size set here", at: $0)] } ?? []
    return Diagnostic(
      .diskTooSmall, message, at: size.span ?? disk.size.span, related: related,
      help: "make the volumes smaller, or set the size of a larger disk")
  }
}
