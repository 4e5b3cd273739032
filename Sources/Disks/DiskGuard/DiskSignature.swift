internal import Digests
public import DiskPlanning
public import FleetModel

/// The UUID by which `imagegen-decide` knows a disk without partitions as its node's. Such a disk has no room for a mark.
///
/// Its first 20 digits stand for the node and the disk. An installer may replace the other 12 by those of its order.
public struct DiskSignature: Sendable {
  /// Gives so many digits of an order's nonce, or shell that does.
  public typealias Order = @Sendable (_ digits: Int) -> String

  private let uuid: String
  private let order: Order

  /// - Parameter node: `FLEET/NODE`.
  public init(of disk: Name, on node: String, order: Order? = nil) {
    let uuid: String = Self.uuid(of: "content", on: node, disk: disk, partition: 0)
    self.uuid = uuid
    self.order = order ?? { String(uuid.suffix(12).prefix($0)) }
  }

  /// A UUID of version 8 (RFC 9562) for something of a disk, or of its partition with that number.
  public static func uuid(of purpose: String, on node: String, disk: Name, partition: Int) -> String {
    let words: String = "\(node) \(disk) \(partition) \(purpose)"
    var digits: [Character] = Array(SHA256.digest(of: Array(words.utf8)).description)
    (digits[12], digits[16]) = ("8", "8")
    let parts: [Range<Int>] = [0..<8, 8..<12, 12..<16, 16..<20, 20..<32]
    return parts.map { String(digits[$0]) }.joined(separator: "-")
  }

  private var signed: String { uuid.dropLast(12) + order(12) }

  /// The arguments that make mkfs, mkswap, cryptsetup or pvcreate set it. None where the profile sets a UUID itself, or
  /// where the content has none of its own.
  public func arguments(for content: DiskContent) -> [String] {
    switch content {
    case .fileSystem(let system): arguments(for: system)
    case .swap(let swap): swap.isEncrypted.value ? [] : ["--uuid=" + signed]
    case .encrypted(let luks): unless(luks.arguments, have: ["--uuid"], ["--uuid=" + signed])
    case .physicalVolume: ["--norestorefile", "--uuid=" + signed]
    case .arrayMember, .poolMember, .several: []
    }
  }

  /// The arguments of mdadm for an array with such disks, all of which then have the signature of the first.
  public static func arguments(
    for array: DiskPlan.RAIDArray, in plan: DiskPlan, on node: String, order: Order? = nil
  )
    -> [String]
  {
    let first: DiskPlan.Disk? = plan.disks.first {
      if case .arrayMember(let name)? = $0.content { name.value == array.name } else { false }
    }
    guard let signature = first.map({ DiskSignature(of: $0.name.value, on: node, order: order) }) else {
      return []
    }
    return signature.unless(array.arguments, have: ["--uuid", "-u"], ["--uuid=" + signature.signed])
  }

  private func arguments(for system: DiskContent.FileSystem) -> [String] {
    switch system.format.value {
    // Its serial number has 8 digits, and its label 11 characters.
    case "vfat":
      unless(system.arguments, have: ["-i", "-n"], ["-i", String(uuid.prefix(8)), "-n", "IG" + order(9)])
    case "xfs": system.arguments.contains { $0.value.contains("uuid=") } ? [] : ["-m", "uuid=" + signed]
    default: unless(system.arguments, have: ["-U", "--uuid"], ["-U", signed])
    }
  }

  private func unless(_ given: [Sourced<String>], have options: [String], _ arguments: [String]) -> [String] {
    given.contains { options.contains(where: $0.value.hasPrefix) } ? [] : arguments
  }
}
