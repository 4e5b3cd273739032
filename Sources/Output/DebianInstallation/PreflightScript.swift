internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel

/// The checks that the installer runs before its first write, as calls of the functions in `Resources/checks.sh`.
struct PreflightScript {
  private let plan: DiskPlan
  private var lines: [String] = []

  var text: String { lines.map { $0 + "\n" }.joined() }

  init(for plan: DiskPlan) {
    self.plan = plan
    if !plan.arrays.isEmpty { add(["check_array_kernel", ArrayFormat.firstKernel]) }
    for target in Set(plan.volumeGroups.flatMap(\.volumes).compactMap(Self.mapperTarget)).sorted() {
      add(["check_mapper_target", target])
    }
    for array in plan.arrays { addTrial(of: array) }
    for place in plan.places {
      switch place.content {
      case .encrypted(let luks)?:
        let arguments = luks.arguments.map(\.value)
        addTrial("LUKS device \(luks.name.value)", on: [place], ["try_luks"] + arguments, using: arguments)
      case .fileSystem(let fileSystem)?:
        addTrial(of: fileSystem, on: place)
        addSpaceChecks(for: fileSystem, on: place)
      default:
        break
      }
    }
  }

  /// Returns the target of the device mapper that a volume needs, or `nil` if every kernel has it.
  private static func mapperTarget(for volume: DiskPlan.Volume) -> String? {
    guard let kind = volume.kind?.value else { return nil }
    if kind == .thinPool { return "thin-pool" }
    return kind.rawValue.hasPrefix("raid") ? "raid" : nil
  }

  /// Returns whether an argument or a mount option involves a real device, or needs special hardware.
  ///
  /// A trial with it could write to that device, or fail although the real command would work.
  private static func needsRealDevice(_ word: String) -> Bool {
    ["/", "LABEL=", "UUID=", "dax", "zoned", "opal"].contains { word.contains($0) }
      || word.hasPrefix("-U") || word.hasPrefix("--uuid")
  }

  /// Adds a command, which is skipped if `place` is on a disk whose data is kept.
  private mutating func add(_ words: [String], for place: DiskPlan.Place? = nil) {
    let keptDisk = plan.disks.first { disk in
      disk.keep != nil && plan.only(disk).places.contains { $0.source == place?.source }
    }
    let condition = keptDisk.map { ["if_blank", "\($0.name.value)"] } ?? []
    lines.append((condition + words).map(shellWord).joined(separator: " "))
  }

  /// Adds a trial of `command` on stand-ins for `places`, unless the profile's `settings` need the real devices.
  private mutating func addTrial(
    _ subject: String, on places: [DiskPlan.Place], _ command: [String], using settings: [String]
  ) {
    guard let first = places.first, !settings.contains(where: Self.needsRealDevice) else { return }
    let sources = places.flatMap(plan.sectorSources).map(\.description).joined(separator: " ")
    let bytes = places.map(\.bytes).max() ?? first.bytes
    add(["trial", subject, "\(places.count)", "\(bytes)", sources] + command, for: first)
  }

  private mutating func addTrial(of array: DiskPlan.RAIDArray) {
    let members = plan.members(ofArray: array.name)
    let arguments = array.creationArguments(memberCount: members.count)
    addTrial("array \(array.name)", on: members, ["try_array"] + arguments, using: arguments)
  }

  private mutating func addTrial(of fileSystem: DiskPlan.FileSystem, on place: DiskPlan.Place) {
    let otherSources = (fileSystem.btrfs?.devices ?? []).map { plan.source(of: $0.value) }
    let places = [place] + plan.places.filter { otherSources.contains($0.source) }
    let mounts = plan.debianMounts.filter { $0.planned.source == place.source }
    // The trial has no subvolumes.
    let options = mounts.map { $0.planned.options.filter { !$0.hasPrefix("subvol") }.joined(separator: ",") }
    let format = fileSystem.format.value
    addTrial(
      "\(format) " + (mounts.first.map { "at \($0.place)" } ?? "on \(place.source)"), on: places,
      ["try_file_system", format, Set(options).sorted().joined(separator: "\n")] + fileSystem.creationCommand,
      using: fileSystem.arguments.map(\.value) + options)
  }

  private mutating func addSpaceChecks(for fileSystem: DiskPlan.FileSystem, on place: DiskPlan.Place) {
    let mounts = plan.debianMounts.filter { $0.planned.format != "tmpfs" }
    for mount in mounts where mount.planned.source == place.source {
      add(["check_mount_point", mount.place], for: place)
      // With compression or further devices, the size says little about how much fits.
      guard !mount.planned.options.contains(where: { $0.hasPrefix("compress") }),
        fileSystem.btrfs?.devices.isEmpty ?? true
      else { continue }
      // An ESP gets a copy of the kernel and the initrd.
      let directory = mount.isESP ? "/boot" : mount.place
      let prefix = mount.place == "/" ? "/" : mount.place + "/"
      let innerPlaces = mounts.map(\.place).filter { $0 != mount.place && $0.hasPrefix(prefix) }
      add(
        ["check_space", mount.place, "\(place.bytes)", place.grows ? "grows" : "fixed", directory]
          + innerPlaces, for: place)
    }
  }
}
