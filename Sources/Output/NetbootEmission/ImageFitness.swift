public import Diagnostics
public import FleetModel

/// What a boot image has, as far as a profile asks for it.
public struct ImageContents: Hashable, Sendable {
  /// What it is called in messages: `kernel 6.1.0-56-cloud-amd64`.
  public var name: String
  /// Which of `Drivers.known` it has, as files or inside the kernel.
  public var drivers: [String]
  /// The directories in its /lib/firmware.
  public var firmware: [String]
  /// For each module of the profiles that lists firmware of which the image has none, one of these files.
  public var missingFirmware: [String: String]

  /// Makes contents.
  public init(name: String, drivers: [String], firmware: [String], missingFirmware: [String: String]) {
    self.firmware = firmware
    self.missingFirmware = missingFirmware
    self.name = name
    self.drivers = drivers
  }
}

/// Whether an image can do on a machine what its profile says of it.
public enum ImageFitness {
  /// One of these drivers is needed, for a reason.
  private struct Need {
    let what: String
    let drivers: [String]
    let span: Span?
  }

  private static let network = Drivers.virtualCards + Drivers.serverCards
  /// Cards that QEMU emulates; its addresses start with 52:54:00.
  private static let emulated = ["virtio_net", "e1000", "e1000e", "igb", "vmxnet3"]
  private static let adapters = [
    "virtio_scsi", "ahci", "ata_piix", "megaraid_sas", "mpt3sas", "hv_storvsc", "vmw_pvscsi", "hpsa",
    "smartpqi", "aacraid", "mpi3mr", "isci", "mptsas", "mptspi", "sym53c8xx",
  ]

  /// What an image lacks for a node.
  public static func report(on node: Node, _ contents: ImageContents) -> Report {
    var report = Report()
    let name = node.name.value.description
    let has = Set(contents.drivers)
    for need in needs(of: node) where has.isDisjoint(with: need.drivers) {
      let drivers =
        need.drivers.count == 1 ? need.drivers[0] : "any of " + need.drivers.joined(separator: ", ")
      report.add(
        Diagnostic(
          NetbootRules.driverMissing, "\(contents.name) has no driver for \(need.what): \(drivers)",
          at: need.span, help: "use another kernel, such as netboot: {image: {package: linux-image-amd64}}",
          node: name))
    }
    if !report.hasErrors { checkServer(node, contents, &report) }
    checkNamed(node, contents, &report)
    return report
  }

  /// A profile does not say which controller or card a physical machine has, unless it names the driver: so the image needs
  /// all common ones.
  private static func checkServer(_ node: Node, _ contents: ImageContents, _ report: inout Report) {
    guard !node.seemsVirtual else { return }
    let named = Set((node.kernelModules + node.bootModules).map { KernelModules.name(of: $0.value) })
    let common = ["ahci", "megaraid_sas", "mpt3sas", "smartpqi", "igb", "ixgbe", "i40e", "tg3", "bnxt_en"]
    for need in needs(of: node) where named.isDisjoint(with: need.drivers) {
      let missing = need.drivers.filter { common.contains($0) && !contents.drivers.contains($0) }
      guard !missing.isEmpty else { continue }
      report.add(
        Diagnostic(
          NetbootRules.driverMissing,
          "\(contents.name) lacks drivers that \(need.what) of a physical machine may need: \(missing.joined(separator: ", "))",
          at: need.span,
          help: """
            use netboot: {image: {package: linux-image-amd64}, drivers: server}, name the driver in kernel: {modules: […]}, \
            or set machine: {virtual: true}
            """, node: node.name.value.description))
    }
  }

  /// Drivers that the profile names.
  private static func checkNamed(_ node: Node, _ contents: ImageContents, _ report: inout Report) {
    for module in node.kernelModules + node.bootModules {
      let name = KernelModules.name(of: module.value)
      if let driver = Drivers.known.first(where: { KernelModules.name(of: $0) == name }),
        !contents.drivers.contains(driver)
      {
        report.add(
          Diagnostic(
            NetbootRules.driverMissing, "\(contents.name) does not have the driver \(driver)",
            at: module.span,
            help: "use another kernel, such as netboot: {image: {package: linux-image-amd64}}",
            node: node.name.value.description))
      } else if let finding = firmwareFinding(for: module, of: node, in: contents) {
        report.add(finding)
      }
    }
  }

  /// Returns an error if all of the module's devices need their missing firmware, and a warning if some may.
  private static func firmwareFinding(for module: Sourced<String>, of node: Node, in contents: ImageContents)
    -> Diagnostic?
  {
    let name = KernelModules.name(of: module.value)
    let known = Drivers.firmware[name]
    let lacksDirectory = known.map { !contents.firmware.contains($0.directory) } ?? false
    let file = contents.missingFirmware[module.value]
    guard lacksDirectory || file != nil else { return nil }
    let help =
      known.map { "add netboot: {firmware-files: [\($0.package)]}\($0.remark)" }
      ?? "add the package that `apt-file search \(file ?? name)` names to netboot: {firmware-files: […]}"
    return Diagnostic(
      NetbootRules.firmwareMissing,
      "the boot image has no firmware files for \(name)" + (file.map { ", such as \($0)" } ?? ""),
      at: module.span, help: help, severity: lacksDirectory ? .error : .warning,
      node: node.name.value.description)
  }

  /// Refuses a machine with less memory than something needs.
  public static func report(on node: Node, needing bytes: Int, for what: String) -> Report {
    var report = Report()
    let memory = node.machine.memory
    if memory.value.bytes < bytes {
      report.add(
        Diagnostic(
          NetbootRules.memory,
          "\(what) needs about \(bytes >> 20)MiB of memory, but \(node.name.value) has \(memory.value)",
          at: memory.span ?? node.name.span,
          help: "give the machine more memory, and set it in machine: {memory: …}",
          node: node.name.value.description))
    }
    return report
  }

  private static func needs(of node: Node) -> [Need] {
    var needs: [Need] = []
    for disk in node.machineDisks where !disk.isNamedBySerial {
      let path = disk.device.value.description
      let last = path.split(separator: "/").last.map(String.init) ?? path
      let what = "disk \(path)"
      switch last {
      case _ where last.hasPrefix("virtio-") || last.hasPrefix("vd"):
        needs.append(Need(what: what, drivers: ["virtio_blk"], span: disk.device.span))
        needs.append(Need(what: what, drivers: ["virtio_pci"], span: disk.device.span))
      case _ where last.hasPrefix("nvme"):
        needs.append(Need(what: what, drivers: ["nvme"], span: disk.device.span))
      case _ where last.hasPrefix("ata-"):
        needs.append(Need(what: what, drivers: ["ahci", "ata_piix"], span: disk.device.span))
      case _ where last.hasPrefix("scsi-") || last.hasPrefix("wwn-") || last.hasPrefix("sd"):
        needs.append(Need(what: what, drivers: adapters, span: disk.device.span))
      case _ where last.hasPrefix("usb-"):
        needs.append(Need(what: what, drivers: ["usb-storage"], span: disk.device.span))
      default: break
      }
    }
    if let card = node.macAddresses.first {
      let isEmulated = card.value.description.hasPrefix("52:54:00")
      needs.append(
        Need(what: "network card \(card.value)", drivers: isEmulated ? emulated : network, span: card.span))
    }
    return needs
  }
}
