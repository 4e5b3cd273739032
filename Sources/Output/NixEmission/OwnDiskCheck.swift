internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// What disks leave to files of the user's, and whether these can have it.
enum OwnDiskCheck {
  static func report(on node: Node, plan: DiskPlan?) -> Report {
    var report = Report()
    let name = node.name.value.description
    if let own = node.ownDisks, own.text != nil, !own.mentions("disko") {
      report.add(
        Diagnostic(
          .noDiskoDevices, "\(own.file.value) does not set disko.devices", at: own.file.span,
          help: "set `disko.devices.disk` there, or use `nix` for a module without disks", node: name))
    } else if let own = node.ownDisks, own.machineDisks.isEmpty, node.outputs.contains(.netboot) {
      report.add(
        Diagnostic(
          .unknownOwnDisks, "the disks that \(own.file.value) partitions are not known", at: own.file.span,
          help: "list them below `wipes`, or remove netboot from `outputs`", node: name))
    }
    if let own = node.ownDisks { report.merge(firmware(of: own, node: name)) }
    if let plan, !plan.mounts.contains(where: { $0.mountPoint == "/" }), !setsRoot(node) {
      report.add(
        Diagnostic(
          .noRootFileSystem, "nothing sets the root file system of \(name)",
          at: node.disk?.firmware.span ?? node.disk?.layout.span,
          help: "mount a file system of `disk` at /, or set `fileSystems.\"/\"` in a module of your own",
          node: name))
    }
    if !node.hasDiskLayout { report.merge(withoutLayout(node)) }
    if let disk = node.disk, !disk.inMemory.isEmpty {
      report.merge(MemoryCheck(node: node, disk: disk).report)
    }
    return report
  }

  /// The boot loader is installed after the wipe, and fails without its partition.
  private static func firmware(of own: OwnDisks, node: String) -> Report {
    let (hasESP, hasBIOS) = (own.mentions("EF00") || own.mentions("vfat"), own.mentions("EF02"))
    let firmware = own.firmware.value
    guard hasESP != hasBIOS, hasESP ? firmware.hasBIOS : firmware.hasUEFI else { return Report() }
    return Report(
      Diagnostic(
        .systemDoesNotFit,
        "\(own.file.value) has no \(hasESP ? "BIOS boot partition" : "ESP") for firmware \(firmware.rawValue)",
        at: own.firmware.span ?? own.file.span,
        help:
          "add the partition, or write `disk: {file: \(own.file.value), firmware: \(hasESP ? "uefi" : "bios")}`",
        node: node))
  }

  /// A machine that runs already has its file systems and its boot loader in modules of the user's.
  private static func withoutLayout(_ node: Node) -> Report {
    let name = node.name.value.description
    guard mentions(["fileSystems", "disko"] + elsewhere, on: node) else {
      return Report(
        Diagnostic(
          .noDisk, "\(name) runs NixOS but has no disk layout", at: node.name.span,
          help: "add a `disk`; for a machine that runs already, add its hardware-configuration.nix to `nix`",
          node: name))
    }
    guard !mentions(["loader"] + elsewhere, on: node) else { return Report() }
    return Report(
      Diagnostic(
        .noBootLoader, "nothing sets the boot loader of \(name)", at: node.name.span,
        help: "copy the `boot.loader` lines of the machine's configuration.nix to a module of your own",
        node: name))
  }

  /// Signs of a container, or of modules that imagegen cannot read: of flake inputs, and NixOS's own for clouds and images.
  private static let elsewhere = [
    "isContainer", "inputs", "fetch", "virtualisation/", "sd-card/", "netboot/",
  ]

  /// Modules can import others: only those that are certainly silent about it count as such.
  private static func setsRoot(_ node: Node) -> Bool { mentions(["fileSystems", "imports"], on: node) }

  static func mentions(_ words: [String], on node: Node) -> Bool {
    node.ownModules.flatMap(\.files).contains { file in
      let text = String(decoding: file.bytes, as: UTF8.self)
      return words.contains { text.contains($0) }
    }
  }
}

extension Rule {
  static let noBootLoader = Rule(
    "NX051", "no-boot-loader", .warning,
    finds: "A NixOS node without a disk layout whose own modules do not set a boot loader.",
    why: "NixOS refuses to build such a system. hardware-configuration.nix does not name the loader.",
    example: "nix: hardware-configuration.nix",
    instead: "nix: [hardware-configuration.nix, loader.nix]  # boot.loader.systemd-boot.enable = true;",
    ignoreWhen: "Another flake imports the node's modules, and sets the loader.")

  static let noDiskoDevices = Rule(
    "NX030", "no-disko-devices",
    finds: "A disko file that does not mention disko.",
    why: "disko has no disk to partition, so the installation stops.",
    example: "disk: services.nix", instead: "disk: disks.nix  # sets disko.devices.disk")

  static let unknownOwnDisks = Rule(
    "NX034", "unknown-own-disks",
    finds: "A disko file that computes its devices, on a node that boots from the network.",
    why:
      "`boot arm` could not show the disks, and the boot image could not tell whether it wiped them before.",
    example: "disk: disks.nix  # device = builtins.head devices;",
    instead: "disk: {file: disks.nix, wipes: {main: {device: /dev/disk/by-id/virtio-node01, size: 100GiB}}}")

  static let noRootFileSystem = Rule(
    "NX031", "no-root-file-system",
    finds: "A NixOS node whose disks have no root file system, and no module of its own that sets one.",
    why: "NixOS refuses to build such a system.",
    example:
      "disk: {layout: custom, firmware: none, partitions: {data: {size: rest, format: ext4, mount: /srv}}}",
    instead: """
      nix: root.nix  # sets fileSystems."/"
      disk: {layout: custom, firmware: none, partitions: {data: {size: rest, format: ext4, mount: /srv}}}
      """)
}
