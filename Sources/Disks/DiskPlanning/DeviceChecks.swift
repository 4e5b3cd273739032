internal import Diagnostics
internal import FleetModel

extension DiskPlanner {
  /// No device may be used twice: the second use would destroy the first, or fail after the wipe.
  static func checkUse(of plan: DiskPlan, _ report: inout Report) {
    let places: [DiskPlan.Place] = plan.places
    var seen: [String: DiskPlan.Place] = [:]
    for place in places {
      guard let first = seen.updateValue(place, forKey: place.source) else { continue }
      report.add(
        Diagnostic(
          .deviceTwice, "two parts of the layout are both \(place.source)", at: place.span ?? first.span,
          related: related("the other one", place.span == nil ? nil : first.span), help: "rename one of them")
      )
    }
    var taken: Set<String> = []
    for device in places.flatMap({ $0.content?.isEncrypted == true ? [] : $0.content?.furtherDevices ?? [] })
    {
      let source: String = plan.source(of: device.value)
      let isTable: Bool = plan.disks.contains { $0.device.value.description == source }
      let help: String = "list a partition that holds nothing else, such as `second: {size: rest}`"
      if seen[source] == nil, !isTable {
        report.add(
          Diagnostic(
            .deviceOutsidePlan,
            "\(device.value) is not a part of the layout, so nothing checks it before it is formatted",
            at: device.span, help: "add its disk to `disks`, and " + help))
      } else if isTable || seen[source]?.content != nil || !taken.insert(source).inserted {
        report.add(
          Diagnostic(
            .deviceTwice, "\(device.value) already holds something else", at: device.span,
            related: related("its other use", seen[source]?.span), help: help))
      }
    }
  }

  /// A disk can be kept only if it is whole in itself, and the new system needs nothing from the installer on it.
  static func checkKept(in plan: DiskPlan, _ report: inout Report) {
    for disk in plan.disks {
      guard let keep = disk.keep, let (reason, help) = obstacle(toKeeping: disk, in: plan) else { continue }
      report.add(
        Diagnostic(
          .unkeepableDisk, "\(disk.name.value) cannot be kept: \(reason)", at: keep.span,
          help: "remove `keep`, or " + help))
    }
  }

  private static func obstacle(toKeeping disk: DiskPlan.Disk, in plan: DiskPlan) -> (String, String)? {
    let contents: [DiskContent] = disk.parts.compactMap(\.content)
    let alone: String = "give the disk volumes of its own"
    if let container = contents.lazy.compactMap(\.container).first {
      return (
        "it is a member of the \(container.kind) \(container.name.value), which an installation recreates",
        alone
      )
    }
    let own: DiskPlan = plan.only(disk)
    let joined: [String] = plan.contents.flatMap(\.furtherDevices).map { plan.source(of: $0.value) }
    if contents.contains(where: { !$0.furtherDevices.isEmpty })
      || own.places.contains(where: { joined.contains($0.source) })
    {
      return ("it is a device of a btrfs with several, which an installation recreates", alone)
    }
    if contents.contains(where: { if case .swap? = $0.innermost { true } else { false } }) {
      return (
        "the system would overwrite its swap space, whatever that holds",
        "move the swap space to another disk"
      )
    }
    if disk.partitions.contains(where: { $0.type == .biosBoot || $0.type == .efiSystem }) {
      return ("the installer writes a boot loader to it", "move that partition to the first disk")
    }
    let system: [String] = [
      "/boot", "/etc", "/etc/imagegen", "/etc/ssh", "/nix", "/nix/store", "/root", "/usr",
      "/var/lib/imagegen",
    ]
    return own.mounts.first { $0.mountPoint == "/" || system.contains($0.mountPoint) }.map {
      ("the installer writes the new system to \($0.mountPoint)", "move \($0.mountPoint) to another disk")
    }
  }
}

extension DiskContent {
  fileprivate var isEncrypted: Bool { if case .encrypted = self { true } else { false } }
}

extension Rule {
  private static func further(_ settings: String) -> String {
    """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-node01
      size: 100GiB
      volumes: {root: rest}
      disks:
        srv: {device: /dev/disk/by-id/virtio-srv, size: 100GiB, \(settings)}
    """
  }

  static let unkeepableDisk = Rule(
    "DK030", "unkeepable-disk",
    finds:
      "`keep` on a member of an array, volume group or pool, or on a disk with swap space or a part of the system.",
    why: "An installation has to write to such a disk.",
    example: further("keep: true"), instead: further("keep: true, volumes: {srv: rest}"))

  static let deviceTwice = Rule(
    "DK031", "device-used-twice",
    finds: "A partition, volume or encrypted device that a layout uses for two things.",
    why: "The second use destroys the first, or fails after the disks are wiped.",
    example: further("format: btrfs, mount: /srv, devices: [/dev/pool/root]"),
    instead: further("format: btrfs, mount: /srv"))

  static let deviceOutsidePlan = Rule(
    "DK032", "device-outside-layout", .warning,
    finds: "A further device of a btrfs that is on none of the profile's disks.",
    why:
      "The installer compares only the profile's disks with the machine, so it could format any disk of that name.",
    example: further("format: btrfs, mount: /srv, devices: [/dev/sdc]"),
    instead: further("format: btrfs, mount: /srv"))
}
