internal import FleetModel

extension DiskPlan {
  /// A line of the fstab that NixOS writes from the layout (fstab(5)), but for the
  /// `x-initrd.mount` that it adds where stage 1 mounts.
  public struct Mount: Hashable, Sendable {
    /// The device, by the link that stands for it.
    public var source: String
    /// Where; `none` for swap space.
    public var mountPoint: String
    /// The file system.
    public var format: String
    /// `defaults`, or others.
    public var options: [String]
    /// When fsck looks at it: 1 root, 2 others, 0 never.
    public var pass: Int
  }

  /// What fstab will say of file systems, parents before children.
  public var mounts: [Mount] {
    let data: [DataDisks.Mount] = DataDisks(self).mounts
    return declaredMounts.map { declared in
      var mount: Mount = declared
      mount.options += data.first { $0.place == declared.mountPoint }?.addedOptions ?? []
      return mount
    }
  }

  /// The same without the options that data disks get.
  var declaredMounts: [Mount] {
    var mounts: [Mount] = []
    for (content, source) in holders { mounts += self.mounts(of: content, source: source) }
    for pool in pools {
      mounts += ([pool.root] + pool.datasets).compactMap { dataset in
        self.mount(dataset, source: dataset.name == pool.root.name ? "" : "/\(dataset.name.value)", of: pool)
      }
    }
    mounts += inMemory.map { system in
      // Without a size the kernel takes half of the memory.
      let size = system.size.map { ["size=\($0.value.bytes)"] } ?? []
      let options = size + system.options.map(\.value)
      return Mount(
        source: "tmpfs", mountPoint: system.mountPoint.value, format: "tmpfs",
        options: options.isEmpty ? ["defaults"] : options, pass: 0)
    }
    return mounts.sorted { $0.mountPoint < $1.mountPoint }
  }

  /// What fstab will say of swap space, in order of device.
  public var swaps: [Mount] {
    let files = holders.flatMap { content, _ in
      guard case .fileSystem(let system) = content, let btrfs = system.btrfs else { return [Mount]() }
      let places =
        [(system.mountPoint, btrfs.swapFiles)] + btrfs.subvolumes.map { ($0.mountPoint, $0.swapFiles) }
      return places.flatMap { place, files in
        files.map { file in
          Mount(
            source: "\(place?.value ?? "")/\(file.path.value)", mountPoint: "none", format: "swap",
            options: ["defaults"], pass: 0)
        }
      }
    }
    let devices = holders.compactMap { content, source -> Mount? in
      guard case .swap(let swap) = content else { return nil }
      let discards = swap.discards.map { $0.value == "both" ? ["discard"] : ["discard=\($0.value)"] } ?? []
      let priority = swap.priority.map { ["pri=\($0.value)"] } ?? []
      // NixOS maps what is encrypted anew at every boot under a name made of the device's.
      let device = swap.isEncrypted.value ? "/dev/mapper/\(Self.mappedName(of: source))" : source
      return Mount(
        source: device, mountPoint: "none", format: "swap", options: ["defaults"] + priority + discards,
        pass: 0)
    }
    return (files + devices).sorted { $0.source < $1.source }
  }

  /// The name that NixOS gives an encrypted swap device: systemd's escape of its path without backslashes.
  private static func mappedName(of path: String) -> String {
    path.dropFirst().map { $0 == "/" ? "-" : $0 == "-" ? "x2d" : String($0) }.joined()
  }

  /// Everything that holds something, with the device that shows it.
  private var holders: [(content: Content, source: String)] {
    places.compactMap { place in place.content.map { ($0, place.source) } }
  }

  private func mounts(of content: Content, source: String) -> [Mount] {
    guard case .fileSystem(let system) = content else { return [] }
    let own = mount(source, system.mountPoint, system.format.value, system.options.map(\.value))
    let subvolumes = (system.btrfs?.subvolumes ?? []).compactMap { subvolume in
      mount(
        source, subvolume.mountPoint, system.format.value,
        (subvolume.options.isEmpty ? ["defaults"] : subvolume.options.map(\.value))
          + ["subvol=\(subvolume.name.value)"])
    }
    return [own].compactMap { $0 } + subvolumes
  }

  /// disko mounts each dataset that may be mounted. `mountpoint=legacy` leaves that to fstab alone (zfsprops(7)).
  private func mount(_ dataset: Dataset, source: String, of pool: Pool) -> Mount? {
    let property = { (key: String) in dataset.properties.first { $0.key == key }?.value.value }
    guard dataset.size == nil, property("mountpoint") != "none", property("canmount") != "off" else {
      return nil
    }
    let options = dataset.options.isEmpty ? ["defaults"] : dataset.options.map(\.value)
    return mount(
      pool.name.value.description + source, dataset.mountPoint, "zfs",
      options + (property("mountpoint") == "legacy" ? [] : ["zfsutil"]))
  }

  private func mount(
    _ source: String, _ mountPoint: Sourced<String>?, _ format: String, _ options: [String]
  ) -> Mount? {
    guard let mountPoint else { return nil }
    // btrfs and ZFS look after themselves (fsck.btrfs(8)); root goes first.
    let isChecked = !["btrfs", "zfs"].contains(format)
    return Mount(
      source: source, mountPoint: mountPoint.value, format: format,
      options: options.isEmpty ? ["defaults"] : options,
      pass: !isChecked ? 0 : mountPoint.value == "/" ? 1 : 2)
  }
}
