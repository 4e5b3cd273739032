internal import Diagnostics
internal import DiskGuard
internal import DiskPlanning
internal import FleetModel

/// `hardware.nix`: what the kernel must know before it can mount `/`.
///
/// It is written beforehand, so that the whole system evaluates and is built before a machine is
/// touched: nixos-anywhere's hardware detection runs only after kexec.
struct HardwareModule {
  private let node: Node
  private let plan: DiskPlan?

  init(_ node: Node, plan: DiskPlan?) {
    self.node = node
    self.plan = plan
  }

  var expression: NixExpression {
    var boot = NixSet()
    // A report names the drivers that this machine needs, and so does the configuration of one that runs already.
    if node.hardware == nil, node.hasDiskLayout {
      let drivers = hasGuestDisks ? DiskDrivers.guest : DiskDrivers.server(node.target.architecture.value)
      boot.add(
        ["initrd", "availableKernelModules"], to: .literals(drivers), .standard("nixos.initrd-modules"))
    }
    boot.add("initrd", "kernelModules", list: DiskDrivers.wanted(by: node))
    // The launch script shows the serial line, and a hosting provider the screen. The last console is the main one.
    if node.hasDiskLayout, node.outputs.contains(.vm),
      !node.kernelArguments.contains(where: { $0.value.hasPrefix("console=") })
    {
      let line = isGuest && node.target.architecture.value == .aarch64 ? "ttyAMA0" : "ttyS0"
      let (serial, screen): (String, String) = ("console=\(line),115200", "console=tty0")
      boot.add(
        "kernelParams", to: .literals(isGuest ? [screen, serial] : [serial, screen]),
        .standard("nixos.serial-console"))
    }
    let storage = plan.map { StorageOptions(node: node, plan: $0) }
    storage?.add(toBoot: &boot)
    if let disks = node.ownDisks, hasOwnArray {
      // mdadm's monitor does not start without somebody to tell.
      boot.add(["swraid", "mdadmConf"], to: .literal("MAILADDR root\n").asDefault, disks.file.origin)
    }
    var module = NixSet()
    if isGuest {
      let profile = NixExpression.string([
        .interpolation(.name("modulesPath")), .literal("/profiles/qemu-guest.nix"),
      ])
      module.add("imports", to: .list([profile]), .standard("nixos.qemu-guest"))
    }
    module.add("boot", set: boot, startsGroup: true)
    module.add("hardware", set: hardware)
    storage?.add(to: &module)
    if let storage {
      var set: NixSet = guarding(storage.plan)
      set.add("dataDisks", set: storage.dataDisks)
      module.add("imagegen", set: set, startsGroup: true)
    }
    if let own = node.ownDisks { module.add("imagegen", set: guarding(own), startsGroup: true) }
    return arguments.isEmpty ? .set(module) : .function(.attributes(arguments, isOpen: true), .set(module))
  }

  private var hardware: NixSet {
    var set = NixSet()
    if !isGuest || !node.netboot.firmwareFiles.isEmpty, node.hasDiskLayout {
      set.add("enableRedistributableFirmware", flag: true, .standard("nixos.firmware"))
    }
    if needsMicrocode {
      for vendor in ["amd", "intel"] {
        set.add("cpu", vendor, "updateMicrocode", strongDefault: .boolean(true), .standard("nixos.microcode"))
      }
    }
    guard let report = node.hardware else { return set }
    var facter = NixSet()
    facter.add("reportPath", to: .path([.literal("./" + Self.reportName)]), report.path.origin)
    // Addresses are the profile's: for a card that it finds the module would ask DHCP.
    facter.add("detected", "dhcp", "enable", flag: false, report.path.origin)
    set.add("facter", set: facter)
    return set
  }

  /// The report's name beside the modules.
  static let reportName = "facter.json"

  /// What must be so before anything is wiped: modules/disk-guard.nix compares it with the machine.
  private func guarding(_ plan: DiskPlan) -> NixSet {
    var set = guarding(
      plan.disks.map { ($0.name, $0.device, $0.serial, $0.size, $0.keptContents, $0.unusualLabel) },
      plan.firmware)
    if let unlocking = node.disk?.unlocking { set.add("unlock", set: unlock(unlocking)) }
    return set
  }

  /// Of disks that the profile does not list, modules/disk-guard.nix knows what disko evaluates.
  private func guarding(_ own: OwnDisks) -> NixSet {
    var set = guarding(own.disks.map { ($0.name, $0.device, $0.serial, $0.size, [], nil) }, own.firmware)
    if own.disks.isEmpty, node.outputs.contains(.netboot) {
      set.add(
        "armedDevices", to: .list(own.machineDisks.map { .literal($0.device.value.description) }),
        own.file.origin)
    }
    return set
  }

  private typealias Disk = (
    name: Sourced<Name>, device: Sourced<TargetPath>, serial: Sourced<String>?, size: Sourced<ByteCount>,
    kept: [String], label: String?
  )

  private func guarding(_ disks: [Disk], _ firmware: Sourced<DiskRequest.Firmware>) -> NixSet {
    var set = NixSet()
    set.add("diskOwner", to: .literal("\(node.fleet)/\(node.name.value)"), node.name.origin)
    if [.uefi, .bios].contains(firmware.value) {
      set.add("diskFirmware", to: .literal(firmware.value.rawValue), firmware.origin)
    }
    if DiskGuard.refusesUnrecognisedDisks(of: node) {
      set.add("refusesUnrecognisedDisks", to: .boolean(true), node.name.origin)
    }
    var inner = NixSet()
    for disk in disks {
      var set = NixSet()
      set.add("device", disk.device.map(\.description))
      if let serial = disk.serial { set.add("serial", serial) }
      set.add("bytes", to: .integer(Int(clamping: disk.size.value.bytes)), disk.size.origin)
      if !disk.kept.isEmpty { set.add("keep", to: .literals(disk.kept), disk.name.origin) }
      if let label = disk.label { set.add("label", to: .literal(label), disk.name.origin) }
      inner.add(disk.name.value.description, to: .set(set), disk.device.origin)
    }
    set.add("disks", set: inner)
    return set
  }

  /// modules/disk-unlock.nix does the rest.
  private func unlock(_ unlocking: DiskRequest.Unlocking) -> NixSet {
    var set = NixSet()
    if let tpm = unlocking.way(.tpm) { set.add("tpm", to: .boolean(true), tpm.origin) }
    if let ssh = unlocking.way(.ssh) {
      set.add("sshPort", to: .integer(Int(unlocking.port.value.value)), ssh.origin)
      set.add("adminKeys", list: node.access.admins.flatMap(\.keys))
    }
    return set
  }

  private var isGuest: Bool { node.isVirtual }

  /// A hardware report names the processor's vendor, and so does the configuration of a machine that runs already.
  private var needsMicrocode: Bool {
    !isGuest && node.hasDiskLayout && node.hardware == nil && node.target.architecture.value == .x86_64
  }

  /// The arguments of the module's function.
  private var arguments: [String] {
    (needsMicrocode || hasOwnArray ? ["lib"] : []) + (isGuest ? ["modulesPath"] : [])
  }

  private var hasOwnArray: Bool { node.ownDisks?.mentions("mdadm") == true }

  /// Other hypervisors than QEMU have other disks.
  private var hasGuestDisks: Bool { isGuest && node.hasVirtioDisks }
}
