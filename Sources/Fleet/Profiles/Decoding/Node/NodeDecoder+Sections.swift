internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension NodeDecoder {
  /// Returns the node's operating system, with its version of systemd and its architecture.
  func decodeTarget() -> Target {
    let target = tree.section(NodeKeys.target)
    let system: Sourced<Target.System> =
      if let id = target[TargetKeys.distribution] {
        id.map { .distribution(id: $0, version: target[TargetKeys.version]?.value ?? "") }
      } else if let release = target[TargetKeys.nixos] {
        release.map { .nixos(stateVersion: $0) }
      } else {
        Sourced(.nixos(stateVersion: TargetKeys.defaultNixOSRelease), .standard("target.nixos"))
      }
    return Target(
      system: system, systemdVersion: target[TargetKeys.systemd] ?? defaultSystemdVersion(on: system.value),
      architecture: target[TargetKeys.architecture])
  }

  /// Returns how operators log in to the node. `ConsolePasswordResolution` adds the password at the console.
  func decodeAccess() -> Access {
    let section = tree.section(NodeKeys.access)
    let sshHost = section[AccessKeys.ssh]
    var access = Access(
      sshHost: sshHost ?? Sourced(fleet.fullName(of: entry), .standard("access.ssh")),
      user: section[AccessKeys.user], authorizedKeys: section[AccessKeys.authorizedKeys])
    access.namesHost = sshHost != nil
    access.port = section[AccessKeys.port]
    access.jump = section[AccessKeys.jump]
    let admins = section[AccessKeys.admins]?.entries ?? []
    access.admins = admins.sorted { $0.key < $1.key }.compactMap { admin in
      guard let name = AccountName(admin.key) else { return nil }
      return Admin(
        name: Sourced(name, admin.origin),
        keys: admin.value.elements.compactMap { $0.value(as: AccessKeys.publicKey) })
    }
    access.users = section.section(AccessKeys.users).entries.sorted { $0.key < $1.key }.compactMap { user in
      guard let name = AccountName(user.key) else { return nil }
      return Person(
        name: Sourced(name, user.origin), keys: user.value[PersonKeys.keys],
        groups: user.value[PersonKeys.groups].sorted { $0.value.description < $1.value.description },
        userID: user.value[PersonKeys.uid])
    }
    return access
  }

  /// Returns the settings of the node's first-boot units, with the defaults for what `first-boot` leaves out.
  func decodeFirstBoot() -> FirstBoot {
    let firstBoot = tree.section(NodeKeys.firstBoot)
    return FirstBoot(
      isEnabled: firstBoot[FirstBootKeys.enable], stateDirectory: firstBoot[FirstBootKeys.stateDirectory],
      executable: firstBoot[FirstBootKeys.executable]
        ?? (tree.targetsNixOS ? FirstBootKeys.nixosExecutable : FirstBootKeys.otherExecutable),
      clusterHealth: firstBoot[FirstBootKeys.clusterHealth],
      clusterHealthTimeout: firstBoot[FirstBootKeys.clusterHealthTimeout])
  }

  /// Returns the node's memory and processors, and whether it is a virtual machine.
  func decodeMachine() -> Machine {
    let section = tree.section(NodeKeys.machine)
    var machine = Machine(
      memory: section[MachineKeys.memory] ?? MachineKeys.defaultMemory,
      processors: section[MachineKeys.processors])
    machine.isVirtual = section[MachineKeys.virtual]
    return machine
  }

  /// Returns the archives from which a Debian node gets its packages and its security updates.
  func decodeMirrors() -> Mirrors {
    let section = tree.section(NodeKeys.mirrors)
    var mirrors = Mirrors()
    mirrors.main = section[MirrorKeys.main]
    if let security = section[MirrorKeys.security] {
      mirrors.security = security.value == "false" ? .none : .archive(security)
    }
    return mirrors
  }

  /// Returns how the boot server identifies the node, and what the node boots from the network.
  func decodeNetboot() -> Netboot {
    let section = tree.section(NodeKeys.netboot)
    var netboot = Netboot()
    netboot.uuid = section[NetbootKeys.uuid]
    netboot.serial = section[NetbootKeys.serial]
    netboot.isTagged = section[NetbootKeys.tagged].value
    netboot.drivers = section[NetbootKeys.drivers].value
    netboot.firmwareFiles = section[NetbootKeys.firmwareFiles]
    netboot.image = section[NetbootKeys.image].flatMap(decodeImageSource(from:))
    return netboot
  }

  /// Returns the name of the secret with the password of the BMC, even if `power` has no address.
  func decodePowerSecret() -> Sourced<Name>? { tree[NodeKeys.power]?[PowerKeys.secret] }

  /// Returns the node's BMC, or `nil` if `power` is incomplete or names a secret that the fleet does not declare.
  func decodePower() -> PowerControl? {
    guard let section = tree[NodeKeys.power], let address = section[PowerKeys.address],
      let interface = section[PowerKeys.protocol]?.value, let user = section[PowerKeys.user],
      let secretName = section[PowerKeys.secret], let secret = fleet.secrets[secretName.value]
    else { return nil }
    var power = PowerControl(interface, address: address, user: user, secret: secret)
    switch interface {
    case .redfish: power.system = section[PowerKeys.system]
    case .ipmi: power.cipher = section[PowerKeys.cipher]?.value
    }
    power.via = section[PowerKeys.via]?.value
    return power
  }

  /// Returns the version of systemd that comes with a system. On NixOS, it depends on the fleet's nixpkgs.
  private func defaultSystemdVersion(on system: Target.System) -> Sourced<Int> {
    let knownSystem = KnownSystem.of(system)
    let release = knownSystem == .nixos ? fleet.nixosRelease : nil
    let version = release?.systemdVersion ?? knownSystem?.systemdVersion ?? TargetKeys.fallbackSystemdVersion
    return Sourced(version, .standard("target.systemd"))
  }

  /// Returns the kernel file, package or NixOS build that `netboot.image` names.
  private func decodeImageSource(from image: YAMLNode) -> Sourced<ImageSource>? {
    if let kernel = image[NetbootImageKeys.kernel] {
      return kernel.map { .kernel(path: $0, modules: image[NetbootImageKeys.modules]?.value) }
    }
    if let package = image[NetbootImageKeys.package] { return package.map { .package($0) } }
    return image[NetbootImageKeys.nixos]?.map { .nixos(folder: $0) }
  }
}
