internal import Archives
internal import DebianInstallation
internal import DiskPlanning
internal import FleetModel

/// The files that an installer writes once it has seen the disks, and the units that finish an image on its machine.
struct ImageSettings {
  let node: Node
  let image: ImagePlan

  static let state: String = "var/lib/imagegen-os"

  var members: [ArchiveMember] {
    let volumes: [ImagePlan.Volume] = image.volumes
    let esps: [String] = volumes.compactMap(\.mount).filter(\.isESP).map(\.place)
    let table: String = image.uuid("table", of: 0)
    var texts: [(String, [String])] = [
      ("etc/fstab", fstab(volumes)),
      // systemd fills an empty one.
      ("etc/machine-id", []),
      ("\(Self.state)/esps", esps), ("\(Self.state)/bios-disks", [table]),
      // Without a version in it, the first run of imagegen-update-boot installs GRUB properly.
      ("\(Self.state)/loader", []),
      // No order to wipe made this disk, so it has no mark to finish, and no nonce.
      ("\(Self.state)/order", ["none none \(node.identity)"]),
      ("\(Self.state)/growing", volumes.compactMap(growth)),
    ]
    let encrypted: [String] = volumes.compactMap(crypttab)
    if !encrypted.isEmpty { texts.append(("etc/crypttab", encrypted)) }
    return texts.map { ArchiveMember($0, mode: 0o644, .file(Array($1.map { $0 + "\n" }.joined().utf8))) }
      + Self.growing + growingData
  }

  private func fstab(_ volumes: [ImagePlan.Volume]) -> [String] {
    var lines: [String] = image.plan.debianMounts.map { mount in
      let planned: DiskPlan.Mount = mount.planned
      let source: String = volumes.first { $0.mount == mount }.map { "UUID=" + $0.uuid } ?? planned.source
      let place: String = mount.place.replacing(" ", with: "\\040")
      return
        "\(source) \(place) \(planned.format) \(planned.options.joined(separator: ",")) 0 \(planned.pass)"
    }
    for volume in volumes {
      guard case .swap(let swap) = volume.content else { continue }
      let source: String = swap.isEncrypted.value ? "/dev/mapper/" + mapping(volume) : "UUID=" + volume.uuid
      lines.append("\(source) none swap \(swap.mountOptions) 0 0")
    }
    return lines
  }

  private func mapping(_ volume: ImagePlan.Volume) -> String {
    "swap\(volume.disk)p\(volume.partition?.number ?? 0)"
  }

  private func crypttab(_ volume: ImagePlan.Volume) -> String? {
    guard case .swap(let swap) = volume.content, swap.isEncrypted.value else { return nil }
    let source: String =
      volume.partition.map { "PARTUUID=" + image.uuid("table", of: volume.disk, $0) }
      ?? image.plan.disks[volume.disk].device.value.description
    return "\(mapping(volume)) \(source) /dev/urandom plain,swap,cipher=aes-xts-plain64,size=512"
  }

  /// For `Resources/grow.sh`: the sectors that the plan leaves free behind a disk's last file system, and its place.
  private func growth(_ volume: ImagePlan.Volume) -> String? {
    guard let mount = volume.mount, ImageFileSystem(rawValue: mount.planned.format) == .ext4 else {
      return nil
    }
    guard let own = volume.partition?.sectors else { return "0 \(mount.place)" }
    let disk: DiskPlan.Disk = image.plan.disks[volume.disk]
    guard disk.partitions.allSatisfy({ $0.sectors.upperBound <= own.upperBound }) else { return nil }
    return "\(Geometry(bytes: disk.size.value.bytes).limit - 1 - own.upperBound) \(mount.place)"
  }

  /// What the first boot does in the place of an installer.
  var firstBoot: [(String, String)] {
    let resume: ImagePlan.Volume? = image.volumes.first {
      if case .swap(let swap) = $0.content { swap.hibernates.value } else { false }
    }
    return [
      ("is_image", "yes"), ("boot_modules", node.bootModules.map(\.value).joined(separator: " ")),
      ("resume", resume.map { "UUID=" + $0.uuid } ?? ""),
    ]
  }

  /// A data disk grows once it is mounted.
  private var growingData: [ArchiveMember] {
    let places: [String] = image.volumes.filter { growth($0) != nil }.compactMap { $0.mount?.place }
    let stems: [String] = DataDisks(image.plan).mounts.filter { places.contains($0.place) }
      .compactMap(\.unitStem)
    guard !stems.isEmpty else { return [] }
    let text: String = """
      [Unit]
      Description=Grow %f with its disk
      Requires=%i.mount
      After=%i.mount imagegen-os.service
      Before=imagegen-first-release.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/usr/local/lib/imagegen/grow

      """
    let links: [ArchiveMember] = stems.map { stem in
      ArchiveMember(
        "etc/systemd/system/\(stem).mount.wants/imagegen-grow@\(stem).service", mode: 0o777,
        .link("../imagegen-grow@.service"))
    }
    return [ArchiveMember("etc/systemd/system/imagegen-grow@.service", mode: 0o644, .file(Array(text.utf8)))]
      + links
  }

  /// It runs before the system shows its host key, starts sshd and installs a release.
  private static var growing: [ArchiveMember] {
    let text: String = """
      [Unit]
      Description=Grow the last partitions with their disks
      Before=imagegen-first-boot.service imagegen-os.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/usr/local/lib/imagegen/grow

      """
    return [
      ArchiveMember("usr/local/lib/imagegen/grow", mode: 0o755, .file(Array(Resource.grow.utf8))),
      ArchiveMember("etc/systemd/system/imagegen-grow.service", mode: 0o644, .file(Array(text.utf8))),
      .enabling("imagegen-grow.service"),
    ]
  }
}
