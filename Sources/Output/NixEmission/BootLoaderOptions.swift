internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// A node's `boot.loader`, and its place in the UEFI boot order.
struct BootLoaderOptions {
  /// The values of `imagegen.bootEntries` in boot-entries.nix.
  enum EntryPosition: String {
    case afterNetwork = "after-network"
    case first
  }

  let node: Node
  let plan: DiskPlan?

  /// The options below `boot.loader`. A node without a disk layout has them in its own modules.
  var options: NixSet {
    if let plan { return loader(for: plan) }
    return node.ownDisks.map(loader(for:)) ?? NixSet()
  }

  /// Where imagegen adds the disks to the boot order, or `nil` if the node has no UEFI or systemd-boot adds its own entry.
  var entryPosition: EntryPosition? {
    guard node.firmware?.hasUEFI == true else { return nil }
    if node.outputs.contains(.netboot) { return .afterNetwork }
    return usesSystemdBoot ? nil : .first
  }

  private var usesSystemdBoot: Bool {
    guard let plan else { return node.firmware == .uefi }
    return if case .systemdBoot = plan.loader { true } else { false }
  }

  /// With access to the variables, systemd-boot puts itself before the network.
  private func addVariableAccess(to loader: inout NixSet) {
    let origin = Origin.standard("nixos.efi-variables")
    if entryPosition == nil {
      loader.add("efi", "canTouchEfiVariables", flag: true, origin)
    } else {
      loader.add("efi", "canTouchEfiVariables", strongDefault: .boolean(false), origin)
    }
  }

  /// As many generations as the boot partition holds. The loader's editor would let whoever is at the
  /// console boot with `init=/bin/sh`.
  private func loader(for plan: DiskPlan) -> NixSet {
    var loader = NixSet()
    var options = NixSet()
    let firmware = plan.firmware
    let standard = Origin.standard("nixos.boot-loader")
    switch plan.loader {
    case .none:
      // NixOS installs GRUB unless it is told not to.
      loader.add("grub", "enable", flag: false, firmware.origin)
      return loader
    case .systemdBoot(let mountPoint):
      options.add("enable", to: .boolean(true), firmware.origin)
      options.add(
        "configurationLimit", strongDefault: .integer(plan.generations.value), plan.generations.origin)
      options.add("editor", to: .boolean(false), .standard("nixos.loader-editor"))
      loader.add("systemd-boot", set: options)
      addVariableAccess(to: &loader)
      addPlace(mountPoint, to: &loader)
    case .grub(let mountPoints):
      options.add("enable", to: .boolean(true), firmware.origin)
      options.add(
        "configurationLimit", strongDefault: .integer(plan.generations.value), plan.generations.origin)
      // disko adds the devices of the BIOS boot partitions.
      let devices = plan.disks.filter { $0.partitions.contains { $0.type == .biosBoot } }.map(\.device)
      if mountPoints.count > 1 {
        addMirroredBoots(plan, to: &options)
        addDevices(devices, to: &options)
      } else {
        if let mountPoint = mountPoints.first {
          options.add("efiSupport", to: .boolean(true), standard)
          options.add("efiInstallAsRemovable", to: .boolean(true), standard)
          addPlace(mountPoint, to: &loader)
        }
        if devices.isEmpty, node.ownModules.isEmpty {
          options.add("device", to: .literal("nodev"), standard)
        } else {
          addDevices(devices, to: &options)
        }
      }
      loader.add("grub", set: options)
    }
    return loader
  }

  /// A disko file of the user's says what is where, and not what starts it. Its own module can say otherwise.
  private func loader(for own: OwnDisks) -> NixSet {
    var loader = NixSet()
    var options = NixSet()
    let firmware = own.firmware
    guard firmware.value != .none else {
      loader.add("grub", "enable", flag: false, firmware.origin)
      return loader
    }
    if firmware.value.hasUEFI, let place = ["/boot/efi", "/efi"].first(where: { own.mentions("\"\($0)\"") }) {
      loader.add(
        ["efi", "efiSysMountPoint"], to: .literal(place).asDefault,
        own.file.origin)
    }
    options.add("enable", to: .boolean(true), firmware.origin)
    options.add(
      "configurationLimit", strongDefault: .integer(own.generations.value), own.generations.origin)
    if firmware.value == .uefi {
      options.add("editor", to: .boolean(false), .standard("nixos.loader-editor"))
      loader.add("systemd-boot", set: options)
      addVariableAccess(to: &loader)
    } else {
      if firmware.value == .both {
        options.add("efiSupport", to: .boolean(true), firmware.origin)
        options.add("efiInstallAsRemovable", to: .boolean(true), firmware.origin)
      }
      loader.add("grub", set: options)
    }
    return loader
  }

  private func addPlace(_ mountPoint: String, to loader: inout NixSet) {
    guard mountPoint != "/boot" else { return }
    loader.add(
      ["efi", "efiSysMountPoint"], to: .literal(mountPoint), .standard("nixos.esp"))
  }

  /// A module of the user's mostly names the disk as well.
  private func addDevices(_ devices: [Sourced<TargetPath>], to options: inout NixSet) {
    guard !node.ownModules.isEmpty else { return }
    let list = NixExpression.literals(devices.map(\.value.description))
    options.add(
      ["devices"], to: list, priority: 60,
      because: "Replaces a plain list of yours, as NixOS refuses a disk that is named twice; mkForce wins.",
      devices.first?.origin ?? .standard("nixos.mirrored-boots"))
  }

  /// systemd-boot knows one ESP. GRUB is written to the ESP of every disk, under the name that firmware
  /// tries when it knows no other, so that it starts from whichever disk is left.
  private func addMirroredBoots(_ plan: DiskPlan, to options: inout NixSet) {
    let origin = Origin.standard("nixos.mirrored-boots")
    options.add("efiSupport", to: .boolean(true), origin)
    options.add("efiInstallAsRemovable", to: .boolean(true), origin)
    let boots = plan.bootMounts.map { place in
      var boot = NixSet()
      boot.add("path", to: .literal(place), plan.firmware.origin)
      boot.add("devices", to: .literals(["nodev"]), origin)
      return NixExpression.set(boot)
    }
    options.add("mirroredBoots", to: .list(boots), origin)
  }
}
