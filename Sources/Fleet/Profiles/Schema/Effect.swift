internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Where a key has an effect, for the keys that do not have one on every node. The keys below it share it.
enum Effect: Sendable {
  /// In any of these outputs.
  case outputs([Output])
  /// In the output netboot; what identifies the machine, also beside `power`.
  case netboot
  /// In the system that Nix builds.
  case nixos(instead: String)
  /// The same, for a key beside which a profile may have another one for other systems.
  case nixosAlternative
  /// In a bundle.
  case withoutNixOS(instead: String)
  /// In a bundle for Debian or Ubuntu.
  case apt(instead: String)
  /// The same, and on other nodes as far as this goes.
  indirect case withApt(otherwise: Effect)
  /// In the user-data of a new machine, and on nodes without that as far as this goes.
  indirect case cloudInit(otherwise: Effect)
  /// In a fleet with `flake`.
  case ownFlake
  /// On NixOS; elsewhere only in a Debian that installs itself, and perhaps in the boot image.
  case installation(isInBootImage: Bool, instead: String)
  /// In a Debian that imagegen installs.
  case installedDebian
  /// On NixOS; elsewhere in a file that is read at boot.
  case boot(instead: String)
  /// Where imagegen configures the network interfaces. A fact describes the network, whoever configures it.
  case interfaces(isFact: Bool)
  /// Where systemd-networkd reads the files of a release.
  case networkd
  /// Where imagegen installs the node.
  case partitioning
  /// In the first-boot units.
  case firstBoot
  /// In the last of them.
  case clusterHealth
  /// In `cluster-config.json` and `{node: role}`.
  case clusterRole
  /// Where the service is restarted.
  case restart
  /// Beside a `format`.
  case fileSystem
  /// Beside `format: btrfs`.
  case btrfs
  /// It states a fact that other keys are checked against, also where no output has it.
  case fact
  /// In no output of `build`, but in this command.
  case command(String)

  /// What decides, of one node, whether a key has an effect.
  struct Circumstances: Hashable {
    var isNixOS: Bool
    var hasApt: Bool
    var outputs: Set<Output>
    /// Whether imagegen can put its Debian on a disk, also without the output netboot.
    var isInstallable: Bool
    var hasNetworkFiles: Bool
    var hasFirstBoot: Bool
    var hasClusterHealth: Bool
    var readsRole: Bool
  }

  /// Why a key does less on a node than it says.
  struct Lack: Hashable {
    /// Whether it has an effect later, which `deploy` does not bring about.
    var isDeferred = false
    var reason: String
    var help: String
    /// Whether a sound profile may have the key there.
    var isExpected = false
    /// Whether the key describes something that references and checks read all the same.
    var isFact: Bool = false
  }

  /// For `explain` and the manual, with values in backticks.
  var manual: String {
    switch self {
    case .outputs(let outputs): "Only with the output \(Self.words(outputs, quote: "`"))."
    case .netboot: "Only with the output `netboot`; `uuid` and `serial` also with `power`."
    case .nixos, .nixosAlternative: "Only on NixOS."
    case .withoutNixOS: "Not on NixOS."
    case .apt: "On Debian and Ubuntu."
    case .withApt: "On Debian, Ubuntu and NixOS."
    case .cloudInit(let other): other.manual + " Also with the output `cloud-init`."
    case .ownFlake: "Only with `flake`."
    case .installation(let isInBootImage, _):
      "On NixOS. Elsewhere only \(isInBootImage ? "in the boot image and " : "")when imagegen installs Debian or "
        + "writes its image; `deploy` does not apply it."
    case .installedDebian: "When imagegen installs Debian or writes its image; `deploy` does not apply it."
    case .boot: "On NixOS at once. Elsewhere at the next boot; `deploy` only delivers the file."
    case .interfaces:
      "On NixOS, with `networkd: true`, and when imagegen installs Debian or writes its image."
    case .networkd:
      "Without NixOS, at the next boot or `networkctl reload`; `deploy` only delivers the files."
    case .partitioning: "When imagegen installs the node. Elsewhere the bundle only checks the mounts."
    case .firstBoot: "Only with first-boot units."
    case .clusterHealth: "Only with first-boot units and `cluster-health`."
    case .clusterRole: "Only in `cluster-config` and `{node: role}`."
    case .restart: "Not with `restart: no`."
    case .fileSystem: "Only with `format`."
    case .btrfs: "Only with `format: btrfs`."
    case .fact: "Also where no output has it, imagegen checks other keys against it."
    case .command(let name): "In `imagegen \(name)`."
    }
  }

  /// `nil` where the key has its whole effect.
  ///
  /// - Parameter siblings: The mapping that has the key.
  func lack(on node: Circumstances, siblings: YAMLNode) -> Lack? {
    switch self {
    case .outputs(let outputs): return Self.lack(of: outputs, on: node)
    case .netboot:
      let keys: Set<String> = Set((siblings[NodeKeys.netboot]?.entries ?? []).map(\.key))
      return siblings.contains(NodeKeys.power)
        && keys.isSubset(of: [NetbootKeys.uuid.name, NetbootKeys.serial.name])
        ? nil : Self.lack(of: [.netboot], on: node)
    case .nixos(let instead):
      return node.isNixOS
        ? Self.lack(of: [.nixos], on: node) : Lack(reason: "it only works on NixOS", help: instead)
    case .nixosAlternative:
      guard !node.isNixOS else { return Self.lack(of: [.nixos], on: node) }
      return Lack(
        reason: "it only works on NixOS", help: "remove it, unless NixOS nodes need it", isExpected: true)
    case .withoutNixOS(let instead):
      return node.isNixOS
        ? Lack(reason: "it does not work on NixOS", help: instead) : Self.lack(of: [.units], on: node)
    case .apt(let instead):
      return node.hasApt ? Self.lack(of: [.files], on: node) : Lack(reason: "it needs apt", help: instead)
    case .withApt(let other):
      if node.hasApt, node.outputs.contains(.bundle) { return Self.lack(of: [.files], on: node) }
      guard case .nixos(let instead) = other, !node.isNixOS else {
        return other.lack(on: node, siblings: siblings)
      }
      return node.hasApt
        ? Self.lack(of: [.bundle], on: node) : Lack(reason: "it needs Debian, Ubuntu or NixOS", help: instead)
    case .cloudInit(let other):
      guard node.outputs.contains(.cloudInit) else { return other.lack(on: node, siblings: siblings) }
      return Lack(
        isDeferred: true, reason: "it takes effect when a cloud creates the machine",
        help: "for a node that runs already, make the change on the node", isExpected: true)
    case .installation(let isInBootImage, let instead):
      return Self.lackOfInstallation(on: node, isInBootImage: isInBootImage, instead: instead)
    case .installedDebian:
      return node.isInstallable
        ? nil
        : Lack(
          reason: "imagegen does not install Debian on it",
          help: "set it only for the nodes that get their Debian from imagegen"
            + (node.isNixOS ? "" : ", and edit apt's sources on the others"))
    case .boot(let instead):
      guard !node.isNixOS else { return Self.lack(of: [.nixos, .files], on: node) }
      return Self.lack(of: [.files], on: node)
        ?? Lack(isDeferred: true, reason: "it takes effect at the next boot", help: instead, isExpected: true)
    case .interfaces(let isFact): return Self.lackOfInterfaces(on: node, isFact: isFact)
    case .networkd:
      guard !node.isNixOS else {
        return Lack(reason: "NixOS nodes always get their network's configuration", help: "remove it")
      }
      return Self.lack(of: [.files], on: node)
        ?? Lack(
          isDeferred: true, reason: "changes of the network take effect at the next boot",
          help: "after a change, run `networkctl reload` on the node", isExpected: true)
    case .partitioning:
      guard !node.isNixOS, !node.isInstallable else { return nil }
      return Lack(
        isDeferred: true, reason: "imagegen does not install the node, so the bundle only checks its mounts",
        help: "partition the disk yourself, or use Debian 12 or 13 on x86_64",
        isExpected: true)
    case .firstBoot:
      return node.hasFirstBoot
        ? Self.lack(of: [.files], on: node)
        : Lack(reason: "first boot is not enabled", help: "remove it, or set `first-boot: {enable: true}`")
    case .clusterHealth:
      return Self.firstBoot.lack(on: node, siblings: siblings)
        ?? (node.hasClusterHealth
          ? nil : Lack(reason: "cluster-health is false", help: "remove it, or set `cluster-health: true`"))
    case .clusterRole:
      return node.readsRole
        ? nil
        : Lack(
          reason: "the node gets no cluster-config, and no service uses {node: role}", help: "remove it",
          isExpected: true)
    case .restart:
      return siblings.explicitValue(of: StartKeys.restart)?.value == .no
        ? Lack(reason: "the service has `restart: no`", help: "remove it, or set `restart: on-failure`") : nil
    case .fileSystem:
      return !siblings.contains(DiskContentKeys.format)
        ? Lack(reason: "there is no file system here", help: "remove it, or move it beside a `format`") : nil
    case .btrfs:
      return siblings[DiskContentKeys.format]?.value == "btrfs"
        ? nil : Lack(reason: "it only works with btrfs", help: "remove it, or set `format: btrfs`")
    case .ownFlake: return Lack(reason: "the fleet has no `flake`", help: "remove it")
    case .fact, .command: return nil
    }
  }

  private static func lack(of outputs: [Output], on node: Circumstances) -> Lack? {
    guard node.outputs.isDisjoint(with: outputs) else { return nil }
    let possible = outputs.filter { node.isNixOS || $0 != .nixos }
    return Lack(
      reason: "it needs the output \(words(possible))",
      help:
        "add \(possible.first?.rawValue ?? "") to `outputs`, or remove the key; `outputs+:` keeps the default outputs"
    )
  }

  private static func lackOfInstallation(on node: Circumstances, isInBootImage: Bool, instead: String)
    -> Lack?
  {
    if node.isNixOS { return lack(of: isInBootImage ? [.nixos, .netboot] : [.nixos], on: node) }
    if node.isInstallable { return nil }
    if isInBootImage, node.outputs.contains(.netboot) {
      return Lack(
        isDeferred: true, reason: "it only reaches the boot image",
        help: "for the node's own system, " + instead,
        isExpected: true)
    }
    return Lack(reason: "imagegen does not install the system, and deploy does not apply it", help: instead)
  }

  private static func lackOfInterfaces(on node: Circumstances, isFact: Bool) -> Lack? {
    if node.isNixOS { return lack(of: [.nixos], on: node) }
    if node.hasNetworkFiles { return lack(of: [.files], on: node) }
    // A boot server hands out the facts of a network.
    if node.isInstallable || isFact && node.outputs.contains(.netboot) { return nil }
    return Lack(
      reason: "imagegen does not configure the network there",
      help: "leave the network to the host, or set `networkd: true` if systemd-networkd alone configures it",
      isExpected: isFact, isFact: isFact)
  }

  private static func words(_ outputs: [Output], quote: String = "") -> String {
    let names = outputs.map { quote + $0.rawValue + quote }
    return names.count < 2
      ? names.joined() : names.dropLast().joined(separator: ", ") + " or " + names[names.count - 1]
  }
}
