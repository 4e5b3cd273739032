internal import Diagnostics
public import FleetModel

/// What is on the disks that hold no part of the system. A node boots without them: docs/decisions.md.
public struct DataDisks: Sendable {
  /// A file system that the boot mounts.
  public struct Mount: Sendable {
    public let place: String
    /// What fstab has after the options of the profile.
    public let addedOptions: [String]
    /// Whether a path is on it, or on a file system inside it.
    public func holds(_ path: String) -> Bool { path.isWithin(place) }
  }

  /// Parents before children.
  public private(set) var mounts: [Mount] = []
  /// The names of their LUKS devices.
  public private(set) var encrypted: [String] = []

  /// Runs at every boot for each mount.
  public static var script: String { Resource.awaitDisk }
  /// For crypttab: the boot goes on, and the device is opened whenever it comes.
  public static let unlockOptions: [String] = ["nofail", timeout + "0"]
  private static let timeout: String = "x-systemd.device-timeout="
  /// mdadm starts an array that has lost a member after 30 seconds.
  private static let patience: String = timeout + "45s"

  /// What a boot, a login or the installer needs: these directories with all that is in them, and the next ones themselves.
  private static let systemTrees: [String] = [
    "/boot", "/efi", "/etc", "/home", "/nix", "/root", "/run", "/usr", "/var/lib/imagegen",
  ]
  private static let systemDirectories: [String] = [
    "/tmp", "/var/cache", "/var/lib/dpkg", "/var/lib/nixos", "/var/lib/systemd", "/var/log/journal",
    "/var/spool", "/var/tmp",
  ]

  public init(_ node: Node) {
    guard let request = node.disk, !request.others.isEmpty, let plan = DiskPlanner.plan(request).value
    else { return }
    self = DataDisks(plan)
  }

  public init(_ plan: DiskPlan) {
    guard plan.disks.count > 1 else { return }
    let parts: [DiskPlan] = Self.dataParts(of: plan)
    for case .encrypted(let luks)? in parts.flatMap(\.places).map(\.content) {
      encrypted.append(luks.name.value)
    }
    // With these options, the profile says when to mount.
    for mount in parts.flatMap(\.declaredMounts).sorted(by: { $0.mountPoint < $1.mountPoint })
    where !mount.options.contains("noauto") && !mount.options.contains("x-systemd.automount") {
      var added: [String] = (mount.options.contains("nofail") ? [] : ["nofail"]) + ["x-systemd.automount"]
      if !mount.options.contains(where: { $0.hasPrefix(Self.timeout) }) { added.append(Self.patience) }
      mounts.append(Mount(place: mount.mountPoint, addedOptions: added))
    }
  }

  /// The system needs what shares a device with one of its parts, and what one of its mount points is on.
  private static func dataParts(of plan: DiskPlan) -> [DiskPlan] {
    var rest: [(part: DiskPlan, ties: Set<String>)] = plan.parts
    var ties: Set<String> = []
    var needed: [String] = systemTrees + systemDirectories + plan.inMemory.map(\.mountPoint.value)
    // An installation marks the first disk as the system's, whatever is on it.
    var next: Int? = 0
    while let index = next {
      let taken = rest.remove(at: index)
      ties.formUnion(taken.ties)
      needed += taken.part.declaredMounts.map(\.mountPoint)
      next = rest.firstIndex { !ties.isDisjoint(with: $0.ties) || isOfSystem($0.part, needed: needed) }
    }
    return rest.map(\.part)
  }

  /// The boot also waits for swap space, and for the import of every pool.
  private static func isOfSystem(_ part: DiskPlan, needed: [String]) -> Bool {
    if !part.swaps.isEmpty || !part.pools.isEmpty { return true }
    if part.partitions.contains(where: { $0.type == .efiSystem }) { return true }
    return part.declaredMounts.contains { (mount: DiskPlan.Mount) -> Bool in
      mount.options.contains("x-initrd.mount") || systemTrees.contains(where: mount.mountPoint.isWithin)
        || needed.contains { $0.isWithin(mount.mountPoint) }
    }
  }
}

extension DiskPlan {
  /// Each disk, array, volume group and pool alone, with the containers and devices that tie it to others.
  fileprivate var parts: [(part: DiskPlan, ties: Set<String>)] {
    var found: [(part: DiskPlan, ties: Set<String>)] = []
    func add(_ own: String, _ fill: (inout DiskPlan) -> Void) {
      var part: DiskPlan = only(disks[0])
      part.disks = []
      fill(&part)
      let containers: [String] = part.contents.compactMap(\.container).map { "\($0.kind) \($0.name.value)" }
      let devices: [String] =
        part.places.map(\.source) + part.contents.flatMap(\.furtherDevices).map { source(of: $0.value) }
      found.append((part, Set([own] + containers + devices)))
    }
    for disk in disks { add("disk \(disk.name.value)") { $0.disks = [disk] } }
    for array in arrays { add("array \(array.name)") { $0.arrays = [array] } }
    for group in volumeGroups { add("group \(group.name.value)") { $0.volumeGroups = [group] } }
    for pool in pools { add("pool \(pool.name.value)") { $0.pools = [pool] } }
    return found
  }
}

extension String {
  fileprivate func isWithin(_ directory: String) -> Bool {
    directory == "/" || (self + "/").hasPrefix(directory + "/")
  }
}
