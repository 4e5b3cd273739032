internal import Diagnostics
internal import SystemdUnits

/// The dependencies that systemd adds to mounts and swaps for what they use ("Implicit Dependencies" in systemd.mount(5)
/// and systemd.swap(5)).
extension DependencyFacts {
  mutating func readMountUnit(_ unit: LoadedUnit, version: SystemdVersion) {
    let mount = Mount(
      source: unit.value(.what) ?? "", path: unit.value(.wherePath)?.simplifiedPath ?? pathOfName,
      type: unit.value(.mountType) ?? "", options: MountOptions(unit.value(.options) ?? ""))
    self.mount = MountFacts(
      isNetwork: mount.isNetwork, isNofail: mount.options.isNofail, isMemory: mount.type == "tmpfs",
      outlivesSystem: mount.outlivesSystem(in: version))
    requireParent(of: mount.path, setting: unit.index(of: .wherePath))
    guard let source = unit.index(of: .what).map(Int32.init) else { return }
    if mount.needsMountsOfSource {
      mounts.append(RequiredMount(path: mount.source, isRequired: true, setting: source))
    }
    if mount.needsDevice {
      let binding = mount.options.named("x-systemd.device-bound").last
      let isBound = binding.map { $0.value.flatMap(ValueReading.boolean) ?? true } ?? false
      require(device: mount.source, as: isBound ? .bindsTo : .requires, setting: source)
    }
    // Later versions leave quotas to the generator of fstab.
    if !version.isAtLeast(256), mount.needsQuotaServices(in: version), let options = unit.index(of: .options)
    {
      for service in ["systemd-quotacheck.service", "quotaon.service"] {
        implied += [.wants, .before].map { Implied(kind: $0, name: service, setting: Int32(options)) }
      }
    }
  }

  mutating func readSwapUnit(_ unit: LoadedUnit) {
    let setting = Int32(unit.index(of: .what) ?? -1)
    let source = unit.value(.what) ?? pathOfName
    guard source.hasPrefix("/") else { return }
    mounts.append(RequiredMount(path: source, isRequired: true, setting: setting))
    if source.isDevicePath {
      require(device: source, as: .requires, setting: setting)
    } else {
      implied.append(Implied(kind: .after, name: "systemd-remount-fs.service", setting: setting))
    }
  }

  mutating func readAutomountUnit() {
    triggered = (name.withoutType + ".mount", -1)
    requireParent(of: pathOfName, setting: nil)
  }

  /// The path that the unit's name stands for.
  private var pathOfName: String {
    String(decoding: UnitEscaping.unescape(name.withoutType) ?? [], as: UTF8.self).simplifiedPath
  }

  private mutating func requireParent(of path: String, setting: Int?) {
    guard path != "/", let slash = path.lastIndex(of: "/") else { return }
    let parent = String(path[..<slash]).simplifiedPath
    mounts.append(
      RequiredMount(path: parent, isRequired: true, setting: Int32(setting ?? -1), isWritten: false))
  }

  private mutating func require(device path: String, as kind: DependencyKind, setting: Int32) {
    guard let device = path.unitName(.device) else { return }
    implied += [kind, .after].map { Implied(kind: $0, name: device, setting: setting) }
    if let target = path.blockDeviceTarget {
      implied.append(Implied(kind: .after, name: target, setting: setting))
    }
  }
}
