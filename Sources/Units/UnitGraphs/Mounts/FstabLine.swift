internal import Diagnostics
internal import SystemdUnits

/// Turns a line of fstab into units, as systemd-fstab-generator(8) does on a running system.
struct FstabLine {
  /// The options that only say when a file system is mounted. They mean nothing for one that the boot cannot do without.
  private static let timingOptions: Set<String> = [
    "noauto", "nofail", "x-systemd.automount", "x-systemd.wanted-by", "x-systemd.required-by",
  ]

  private(set) var units: TableUnits
  private var mount: Mount
  private let version: SystemdVersion

  /// Returns `nil` for a line that the generator skips.
  init?(_ line: MountTable.Line, version: SystemdVersion) {
    guard let source = line[0].map(Self.unescaped), let path = line[1].map(Self.unescaped) else { return nil }
    units = TableUnits(for: line)
    self.version = version
    mount = Mount(
      source: MountTable.devicePath(source), path: path.simplifiedPath,
      type: line[2] == "auto" ? "" : line[2] ?? "",
      options: line.options(inColumn: 3))
    if mount.type == "swap" {
      guard let name = mount.source.unitName(.swap) else { return nil }
      addSwap(named: name)
      return
    }
    guard path.hasPrefix("/"), mount.type != "autofs", !mount.isKernelInterface,
      let name = mount.path.unitName(.mount)
    else { return nil }
    normalizeOptions()
    addMount(named: name)
    addOrderingOptions(to: name)
    addStart(of: name)
    if line[5].flatMap({ Int($0) }) ?? 0 != 0, mount.source.isDevicePath { addCheck(before: name) }
    if mount.options.has("x-systemd.makefs"), !mount.type.isEmpty {
      addFormatting(by: "systemd-makefs", before: name)
    }
    if mount.options.has("x-systemd.growfs") { addLaterStep("systemd-growfs", after: name) }
    if version.isAtLeast(256), mount.needsQuotaServices(in: version) { addQuotas(after: name) }
  }

  /// Decodes escapes such as `\040`, with which a column can contain a blank.
  private static func unescaped(_ text: String) -> String {
    [("\\040", " "), ("\\011", "\t"), ("\\134", "\\")].reduce(text) { $0.replacing($1.0, with: $1.1) }
  }

  private var isAutomount: Bool {
    mount.options.has("x-systemd.automount")
      || mount.options.named("comment").contains { $0.value == "systemd.automount" }
  }

  /// The links that the options ask for, in place of the usual one.
  private var ownLinks: [(dependent: String, kind: DependencyKind)] {
    let links = [("x-systemd.wanted-by", DependencyKind.wants), ("x-systemd.required-by", .requires)]
    return links.flatMap { name, kind in mount.options.named(name).compactMap(\.value).map { ($0, kind) } }
  }

  /// The target that waits for the mount. Since systemd 255, none does if the options say who starts it.
  private var target: String? {
    if version.isAtLeast(255), !ownLinks.isEmpty { return nil }
    return mount.isNetwork ? "remote-fs.target" : "local-fs.target"
  }

  private mutating func normalizeOptions() {
    if mount.path == "/" || mount.path == "/usr" && version.isAtLeast(255) {
      mount.options.all.removeAll { Self.timingOptions.contains($0.name) }
    }
    if ["nfs", "nfs4"].contains(mount.type), mount.options.has("bg", unless: "fg"), !isAutomount {
      mount.options.all += MountOptions("nofail").all
    }
  }

  private mutating func addSwap(named name: String) {
    units.set("What", mount.source, in: name, section: "Swap")
    if !mount.options.isNoauto {
      units.link(name, into: "swap.target", as: mount.options.isNofail ? .wants : .requires)
    }
    if mount.options.has("x-systemd.makefs") { addFormatting(by: "systemd-mkswap", before: name) }
  }

  private mutating func addMount(named name: String) {
    for (key, value) in [
      ("What", mount.source), ("Where", mount.path), ("Type", mount.type), ("Options", mount.options.text),
    ]
    where !value.isEmpty {
      units.set(key, value, in: name, section: "Mount")
    }
    units.add([.after], on: mount.source.blockDeviceTarget, to: name)
    if !mount.options.isNofail { units.add([.before], on: target, to: name) }
    if target == nil {
      units.set("DefaultDependencies", "no", in: name)
      units.add([.conflicts, .before], on: "umount.target", to: name)
    }
    if let option = mount.options.named("_netdev").first, !mount.outlivesSystem(in: version),
      mount.source.isDevicePath,
      let device = mount.source.unitName(.device)
    {
      let dropIn = device + ".d/50-netdev-dependencies.conf"
      units.add([.wants, .after], on: "network-online.target", to: dropIn, for: option)
      units.add([.after], on: "network.target", to: dropIn, for: option)
    }
  }

  private mutating func addOrderingOptions(to name: String) {
    for option in mount.options.all {
      guard let value = option.value.map(Self.unescaped) else { continue }
      switch option.name {
      case "x-systemd.after": units.add([.after], on: Self.unit(namedBy: value), to: name, for: option)
      case "x-systemd.before": units.add([.before], on: Self.unit(namedBy: value), to: name, for: option)
      case "x-systemd.requires":
        units.add([.requires, .after], on: Self.unit(namedBy: value), to: name, for: option)
      case "x-systemd.wants" where version.knowsSetting(since: 257):
        units.add([.wants, .after], on: Self.unit(namedBy: value), to: name, for: option)
      case "x-systemd.requires-mounts-for": units.addMounts(for: value, to: name, for: option)
      case "x-systemd.wants-mounts-for": units.addMounts(for: value, to: name, isRequired: false, for: option)
      default: break
      }
    }
  }

  /// An option names a unit, or the path of a device or a mount.
  private static func unit(namedBy value: String) -> String? {
    if value.hasPrefix("/") { return value.unitName(value.isDevicePath ? .device : .mount) }
    return UnitName(value) == nil ? value + ".mount" : value
  }

  /// Adds the links that start the mount, or the automount that stands in for it.
  private mutating func addStart(of name: String) {
    let started = isAutomount ? mount.path.unitName(.automount) ?? name : name
    if isAutomount { units.set("Where", mount.path, in: started, section: "Automount") }
    let links = isAutomount && !version.isAtLeast(255) ? [] : ownLinks
    for (dependent, kind) in links { units.link(started, into: dependent, as: kind) }
    if links.isEmpty, isAutomount || !mount.options.isNoauto, let target {
      units.link(started, into: target, as: mount.options.isNofail ? .wants : .requires)
    }
  }

  private mutating func addCheck(before name: String) {
    guard mount.path != "/" else {
      return units.link("systemd-fsck-root.service", into: "local-fs.target", as: .wants)
    }
    units.add(
      [mount.path == "/usr" ? .wants : .requires, .after], on: mount.source.instance(of: "systemd-fsck"),
      to: name)
  }

  private mutating func addFormatting(by template: String, before name: String) {
    guard mount.source.isDevicePath, let service = mount.source.instance(of: template) else { return }
    units.addEarlyService(service)
    units.add([.bindsTo, .after], on: mount.source.unitName(.device), to: service)
    units.add([.before], on: name, to: service)
    if mount.type != "swap" {
      units.add([.before], on: mount.source.instance(of: "systemd-fsck"), to: service)
    }
    units.link(service, into: name, as: .requires)
  }

  /// Adds a service that works on the mounted file system, and that its target waits for even with `nofail`.
  private mutating func addLaterStep(_ template: String, after name: String) {
    guard let service = mount.path.instance(of: template) else { return }
    units.addEarlyService(service)
    units.add([.bindsTo, .after], on: name, to: service)
    if mount.path == "/" { units.add([.after], on: "systemd-remount-fs.service", to: service) }
    units.add([.before], on: target, to: service)
    units.link(service, into: name, as: .wants)
  }

  private mutating func addQuotas(after name: String) {
    for template in ["systemd-quotacheck", "quotaon"] { addLaterStep(template, after: name) }
    guard let service = mount.path.instance(of: "quotaon") else { return }
    units.add([.after], on: mount.path.instance(of: "systemd-quotacheck"), to: service)
  }
}
