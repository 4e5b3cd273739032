public import FleetModel

/// What an order to wipe allows beyond its node's system disk, and for how long.
public struct WipeTerms: Hashable, Sendable {
  /// The disks that may be formatted although they are not blank, by their names in the profile.
  public var named: [Name]
  /// The seconds since 1970 in which the order wipes without a question; `nil` if it never expires.
  public var validity: ClosedRange<Int>?

  public init(named: [Name] = [], validity: ClosedRange<Int>? = nil) {
    (self.named, self.validity) = (named, validity)
  }

  /// For the kernel's command line.
  public var words: [String] {
    (named.isEmpty ? [] : ["imagegen.wipe=" + named.map(\.description).joined(separator: ",")])
      + (validity.map { ["imagegen.valid=\($0.lowerBound)-\($0.upperBound)"] } ?? [])
  }

  /// The `--wipe` options that earlier terms had, and these lack.
  public func dropped(from earlier: WipeTerms) -> [String] {
    earlier.named.filter { !named.contains($0) }.map { "--wipe \($0)" }
  }

  /// What the order does with each disk of its node.
  public func disks(of node: Node) -> [OrderedDisk] {
    node.machineDisks.map { disk in
      let isWiped: Bool = named.contains(disk.name.value) || disk.name.value == node.systemDisk?.name.value
      return OrderedDisk(
        node: node, disk: disk, fate: disk.keep != nil ? .kept : isWiped ? .wiped : .blankOnly)
    }
  }
}

/// A disk of an order, as an operator sees it before agreeing.
public struct OrderedDisk: Sendable {
  /// What happens to it unless it is blank.
  public enum Fate: String, Sendable {
    case wiped, kept
    /// The installation stops.
    case blankOnly = "blank-only"
  }

  public let node: Name
  public let disk: DiskRequest.Disk
  public let fate: Fate

  init(node: Node, disk: DiskRequest.Disk, fate: Fate) {
    (self.node, self.disk, self.fate) = (node.name.value, disk, fate)
  }

  /// What there is to say beside its device; nothing for a disk that is wiped.
  public var remark: String {
    switch fate {
    case .wiped: ""
    case .kept: "only if it is blank; otherwise it is kept"
    case .blankOnly: "only if it is blank; otherwise it needs --wipe \(disk.name.value)"
    }
  }
}
