internal import Diagnostics
internal import SystemdUnits

/// Turns a line of crypttab into units, as systemd-cryptsetup-generator(8) does on a running system.
struct CrypttabLine {
  private static let randomDevices: Set<String> = [
    "/dev/hw_random", "/dev/hwrng", "/dev/random", "/dev/urandom",
  ]

  private(set) var units: TableUnits
  private let name: String
  private let service: String
  private let options: MountOptions
  private let version: SystemdVersion

  /// Returns `nil` for a line that the generator skips.
  init?(_ line: MountTable.Line, version: SystemdVersion) {
    options = line.options(inColumn: 3)
    guard let name = line[0], let source = line[1].map(MountTable.devicePath), source.hasPrefix("/"),
      !(options.has("swap") && options.has("tmp"))
    else { return nil }
    units = TableUnits(for: line)
    self.name = name
    self.version = version
    service = "systemd-cryptsetup@\(UnitEscaping.escape(name)).service"
    addService()
    addSource(source)
    let mayFail = version.isAtLeast(256) && options.isNofail
    if let key = line[2] { addFile(key, as: "keydev", mayFail: mayFail || options.has("keyfile-timeout")) }
    if let header = options.named("header").last?.value { addFile(header, as: "headerdev", mayFail: mayFail) }
  }

  private mutating func addService() {
    units.addEarlyService(service)
    for earlier in ["cryptsetup-pre.target", "systemd-udevd-kernel.socket"] {
      units.add([.after], on: earlier, to: service)
    }
    if version.isAtLeast(255) { units.add([.after], on: "systemd-tpm2-setup-early.service", to: service) }
    let network = options.named("_netdev").first
    if let network { units.add([.after], on: "remote-fs-pre.target", to: service, for: network) }

    // A mount pulls the service in through the device, and waits for it through the target.
    let device = "/dev/mapper/" + name
    units.add([.wants, .before], on: device.blockDeviceTarget, to: service)
    if let unit = device.unitName(.device) { units.link(service, into: unit, as: .requires) }

    let target = network == nil ? "cryptsetup.target" : "remote-cryptsetup.target"
    if !options.isNofail { units.add([.before], on: target, to: service) }
    if !options.isNoauto { units.link(service, into: target, as: options.isNofail ? .wants : .requires) }
    if !options.has("x-initrd.attach") { units.add([.conflicts, .before], on: "umount.target", to: service) }
  }

  private mutating func addSource(_ source: String) {
    guard !source.hasPrefix("/dev/") else {
      return units.add([.bindsTo, .after], on: source.unitName(.device), to: service)
    }
    units.addMounts(for: source, to: service)
    if version.isAtLeast(254) {
      units.add([.wants, .after], on: "modprobe@loop.service", to: service)
    } else {
      units.add([.requires, .after], on: "systemd-tmpfiles-setup-dev.service", to: service)
    }
  }

  /// Adds what the service needs to read a key or a header.
  ///
  /// - Parameter role: The word with which the names of the units for a file on another device begin.
  private mutating func addFile(_ text: String, as role: String, mayFail: Bool) {
    let need: DependencyKind = mayFail ? .wants : .requires
    let parts = text.pieces(at: ":", omitEmpty: false)
    if parts.count > 1, let device = parts.last.map({ MountTable.devicePath(String($0)) }),
      device.hasPrefix("/")
    {
      return addMount(of: device, as: role, need: need)
    }
    let path = MountTable.devicePath(text)
    guard path.hasPrefix("/"), path != "/dev/null" else { return }
    if Self.randomDevices.contains(path) {
      units.add([.after], on: "systemd-random-seed.service", to: service)
    } else if path.hasPrefix("/dev/") {
      units.add([need, .after], on: path.unitName(.device), to: service)
    } else {
      units.addMounts(for: path, to: service, isRequired: !mayFail || !version.isAtLeast(256))
    }
  }

  private mutating func addMount(of device: String, as role: String, need: DependencyKind) {
    let path = "/run/systemd/cryptsetup/\(role)-\(name)"
    guard let mount = path.unitName(.mount) else { return }
    units.set("DefaultDependencies", "no", in: mount)
    units.set("What", device, in: mount, section: "Mount")
    units.set("Where", path, in: mount, section: "Mount")
    units.add([need, .after], on: mount, to: service)
  }
}
