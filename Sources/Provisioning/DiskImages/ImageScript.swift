internal import DebianInstallation
internal import DiskGuard
internal import DiskPlanning
internal import Encodings
internal import FleetModel

extension ImagePlan {
  /// The file of a disk in the script's directory.
  static func file(of disk: Int) -> String { "disk\(disk)" }

  /// The plan as calls of the functions in `Resources/make-image.sh`.
  ///
  /// - Parameter converted: For each disk, where to write it as qcow2; none for raw images.
  func script(converted: [String]) -> String {
    var lines: [[String]] = plan.disks.indices.map(table)
    let all: [Volume] = volumes
    lines.append(["unpack"] + all.compactMap(\.mount?.place) + plan.inMemory.map(\.mountPoint.value))
    // Each takes its files out of the tree, so inner mounts come first.
    lines += all.sorted { ($0.mount?.place ?? "") > ($1.mount?.place ?? "") }.compactMap(filling)
    lines.append(["bios", Self.file(of: 0), "\(bios.sectors.lowerBound)", "\(esp.number)"])
    lines += plan.disks.indices.filter { !plan.disks[$0].partitions.isEmpty }.map {
      ["mark", Self.file(of: $0), identity, plan.disks[$0].role]
    }
    lines += converted.enumerated().map { ["qcow2", Self.file(of: $0), $1] }
    return lines.map { $0.map(shellWord).joined(separator: " ") + "\n" }.joined()
  }

  private func table(of index: Int) -> [String] {
    let disk: DiskPlan.Disk = plan.disks[index]
    var words: [String] = ["disk", Self.file(of: index), "\(disk.size.value.bytes)"]
    if !disk.partitions.isEmpty { words.append("--disk-guid=" + uuid("table", of: index)) }
    for part in disk.partitions {
      words.append("--new=\(part.number):\(part.sectors.lowerBound):\(part.sectors.upperBound)")
      words.append("--partition-guid=\(part.number):\(uuid("table", of: index, part))")
      words += part.sgdiskArguments
    }
    return words
  }

  private func filling(_ volume: Volume) -> [String]? {
    let extent: [String] = [Self.file(of: volume.disk), "\(volume.offset)", "\(volume.bytes)"]
    if case .swap(let swap) = volume.content, !swap.isEncrypted.value {
      return ["swap"] + extent + [volume.uuid]
    }
    guard case .fileSystem(let system) = volume.content,
      let kind = ImageFileSystem(rawValue: system.format.value)
    else { return nil }
    let own: [String] =
      switch kind {
      case .ext4: [volume.uuid, uuid("hashes", of: volume.disk, volume.partition)]
      case .vfat: [volume.uuid.filter { $0 != "-" }]
      }
    let place: [String] = [volume.mount?.place ?? ""]
    // The UUID of ext4 is the signature already; that of vfat needs a label too.
    let signature: [String] =
      kind == .vfat && volume.partition == nil
      ? DiskSignature(of: plan.disks[volume.disk].name.value, on: identity).arguments(for: volume.content)
      : []
    return [[kind.rawValue], extent, place, own, system.arguments.map(\.value), signature].flatMap { $0 }
  }
}
