public import Artifacts
public import Diagnostics
internal import Digests
public import DiskPlanning
internal import Encodings
public import FleetModel
internal import NixOSAnywhere
public import NodeDescriptions

extension NixEmission {
  /// `install.json`, relative to the node's folder; no file for a node without NixOS or without a disk layout.
  ///
  /// Its `argv` is run without a shell in the folder above the fleet's, whose paths it has. Host keys
  /// are not checked by nixos-anywhere, and `--chown` cuts long paths: modes and owners are those of
  /// `extra-files`.
  public static func installPlan(for node: Node, plan: DiskPlan?) -> Checked<[Artifact]> {
    guard let command = NixOSAnywhereCommand(for: node) else { return Checked([]) }
    let file = bytes(
      InstallPlan(node: node, plan: plan).json(for: command).pretty, at: "install.json", .install,
      node.name.origin)
    return Checked([file].compactMap { $0 })
  }
}

extension NixEmission {
  /// `disks.json`, relative to the node's folder: the plan of a node whose system something else installs; no file for
  /// NixOS nodes, whose `install.json` has it.
  public static func diskPlan(for node: Node, plan: DiskPlan?) -> Checked<[Artifact]> {
    guard !node.target.isNixOS, let disk = node.disk else { return Checked([]) }
    let file = bytes(
      InstallPlan(node: node, plan: plan).diskPlan.pretty, at: diskPlanName, .install, disk.device.origin)
    return Checked([file].compactMap { $0 })
  }

  static let diskPlanName = "disks.json"

  /// Describes `install.json` or `disks.json`: the layout that is made once, and the mounts of every boot.
  public static func settings(ofDiskPlanIn files: [Artifact], plan: DiskPlan?, on node: Node) -> [Setting] {
    let installation = ChangeMeaning(.content, "changes the next installation")
    guard let whole = Setting("installation", covering: files, meaning: installation) else { return [] }
    let storage = InstallPlan(node: node, plan: plan).storage
    let layout = ["disks", "arrays", "groups", "pools"].flatMap { storage?[$0]?.elements ?? [] }.map { part in
      // An installation checks what a disk is known by, but that does not change what is on the disk.
      part["partitions"] == nil
        ? part : .object((part.members ?? []).filter { !["bytes", "device", "serial"].contains($0.key) })
    }
    let parts = [
      ("disk layout", .array(layout), OptionRules.diskLayout),
      ("mounts", storage?["mounts"] ?? JSONValue.null, OptionRules.mounts),
    ]
    return [whole]
      + parts.map { name, value, meaning in
        var setting = Setting(
          name, digest: SHA256.digest(of: value.compact), files: whole.files, meaning: meaning)
        (setting.addition, setting.removal) = (installation, installation)
        return setting
      }
  }
}

/// How nixos-anywhere is called for a node, and what must hold before it is.
private struct InstallPlan {
  let node: Node
  private let plan: DiskPlan?

  init(node: Node, plan: DiskPlan?) { (self.node, self.plan) = (node, plan) }

  /// What will be on the disks, as far as the profile says.
  var storage: JSONValue? { plan.map(storage) ?? node.ownDisks.map(storage) }

  func json(for command: NixOSAnywhereCommand) -> JSONValue {
    let phases = NixOSAnywhereCommand.timeLimits.map(\.phase)
    return .object([
      "version": .integer(1),
      "node": .string(node.name.value.description),
      // Writes the secrets that `argv` names, also those of an encrypted store.
      "prepare": .strings(["imagegen", "build", "\(node.fleet)/\(node.name.value)", "--extra-files"]),
      "argv": .strings(command.arguments(fleetDirectory: node.fleet.description, phases: phases)),
      "phases": .strings(phases),
      "timeLimits": .object(
        NixOSAnywhereCommand.timeLimits.map { JSONValue.Member($0.phase, .integer($0.seconds)) }),
      "disk": plan?.disks.first.map(identity) ?? node.ownDisks?.disks.first.map(identity),
      "storage": storage,
    ])
  }

  /// The same plan without what installs it.
  var diskPlan: JSONValue {
    .object([
      "version": .integer(1),
      "node": .string(node.name.value.description),
      "storage": plan.map(storage),
    ])
  }

  /// What a disk must be before it is wiped: an equal serial number, and at least this size.
  private func identity(_ disk: DiskPlan.Disk) -> JSONValue {
    identity(disk.device, disk.serial, disk.size)
  }

  private func identity(_ disk: DiskRequest.Disk) -> JSONValue {
    identity(disk.device, disk.serial, disk.size)
  }

  private func identity(
    _ device: Sourced<TargetPath>, _ serial: Sourced<String>?, _ size: Sourced<ByteCount>
  ) -> JSONValue {
    .object([
      "device": .string(device.value.description),
      "serial": serial.map { .string($0.value) },
      "bytes": .integer(Int(clamping: size.value.bytes)),
    ])
  }

  /// Of a disko file of the user's: where it is, the command that prints its plan, and the disks that the profile lists.
  private func storage(_ own: OwnDisks) -> JSONValue {
    .object([
      "file": .string("flake/nodes/\(node.name.value)/disko.nix"),
      "plan": .strings([
        "nix", "eval", "--json",
        "path:\(node.fleet)/flake#nixosConfigurations.\(node.name.value).config.imagegen.diskPlan",
      ]),
      "disks": .array(
        own.disks.map { disk in
          .object(
            [JSONValue.Member("name", .string(disk.name.value.description))] + (identity(disk).members ?? []))
        }),
    ])
  }

  /// What will be on the disks, and the lines of fstab that follow from it.
  private func storage(_ plan: DiskPlan) -> JSONValue {
    .object([
      "disks": .array(plan.disks.map(disk)),
      "arrays": plan.arrays.isEmpty ? nil : .array(plan.arrays.map(array)),
      "groups": plan.volumeGroups.isEmpty ? nil : .array(plan.volumeGroups.map(group)),
      "pools": plan.pools.isEmpty ? nil : .array(plan.pools.map(pool)),
      "mounts": .array((plan.mounts + plan.swaps).map(mount)),
    ])
  }

  private func disk(_ disk: DiskPlan.Disk) -> JSONValue {
    .object([
      "name": .string(disk.name.value.description),
      "device": .string(disk.device.value.description),
      "serial": disk.serial.map { .string($0.value) },
      "bytes": .integer(Int(clamping: disk.size.value.bytes)),
      "partitions": partitions(disk.partitions),
    ])
  }

  private func partitions(_ partitions: [DiskPlan.Partition]) -> JSONValue {
    .array(
      partitions.map { partition in
        .object([
          "number": .integer(partition.number),
          "name": .string(partition.name),
          "label": .string(partition.label),
          "type": .string(partition.type.rawValue),
          "first": .integer(Int(clamping: partition.sectors.lowerBound)),
          "last": .integer(Int(clamping: partition.sectors.upperBound)),
        ])
      })
  }

  private func array(_ array: DiskPlan.RAIDArray) -> JSONValue {
    .object([
      "name": .string(array.name), "level": .integer(array.level),
      "metadata": array.metadata.map { .string($0) },
      "disks": .strings(array.members), "bytes": .integer(Int(clamping: array.bytes)),
      "partitions": array.partitions.isEmpty ? nil : partitions(array.partitions),
    ])
  }

  private func group(_ group: DiskPlan.VolumeGroup) -> JSONValue {
    .object([
      "name": .string(group.name.value.description), "extents": .integer(Int(clamping: group.extents)),
      "volumes": .array(
        group.volumes.map { volume in
          .object([
            "name": .string(volume.name.value.description),
            "extents": .integer(Int(clamping: volume.extents)),
            "type": volume.kind.map { .string($0.value.rawValue) },
            "pool": volume.thinPool.map { .string($0.value.description) },
          ])
        }),
    ])
  }

  private func pool(_ pool: DiskPlan.Pool) -> JSONValue {
    .object([
      "name": .string(pool.name.value.description),
      "mode": pool.redundancy.map { .string($0.value.rawValue) },
      "bytes": .integer(Int(clamping: pool.bytes)),
      "datasets": .strings(pool.datasets.map(\.name.value.description)),
    ])
  }

  /// A line of fstab(5).
  private func mount(_ mount: DiskPlan.Mount) -> JSONValue {
    .object([
      "source": .string(mount.source), "target": .string(mount.mountPoint), "format": .string(mount.format),
      "options": .strings(mount.options), "pass": .integer(mount.pass),
    ])
  }
}
