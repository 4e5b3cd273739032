internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Finds the merged settings of a node that contradict each other.
struct NodeSettingsCheck {
  private(set) var report: Report = .init()
  private let tree: YAMLNode
  /// The value of `target.distribution`, which only a node without NixOS has.
  private let distribution: YAMLNode?

  /// The setting that removes an inherited distribution from a node.
  private static let nixosTarget: String = "`target: {distribution: null, version: null}`"
  private static let nixosOnlyHelp: String = "remove it, or choose NixOS with \(nixosTarget)"

  /// Checks the merged settings in `tree`, whose addresses are in the fleet's `networks`.
  init(_ tree: YAMLNode, networks: [Name: Network]) {
    self.tree = tree
    let target = tree[NodeKeys.target]
    distribution = target?[written: TargetKeys.distribution]
    let nixos = target?[written: TargetKeys.nixos]
    reportConflict(
      of: distribution, with: nixos, message: "a target is either NixOS or another distribution, not both",
      help: "in the node, choose NixOS with \(Self.nixosTarget), or the other with `target: {nixos: null}`")
    if let disk = tree[NodeKeys.disk] { checkDisk(disk) }
    if let links = tree[NodeKeys.links] { checkSingleInterfaceKeys(beside: links, networks: networks) }
    reportConflict(
      of: tree[written: NodeKeys.interface], with: tree[written: NodeKeys.mac],
      message: "a card has either `mac` or `interface`, not both",
      help: "remove one of them; `interface: null` removes an inherited name")
    if let target { checkDistribution(in: target) }
    if distribution != nil { checkNixOSOnlyKeys() }
    reportConflict(
      of: tree[written: NodeKeys.networkd], with: nixos,
      message: "networkd only works on hosts without NixOS",
      help: "remove it: NixOS nodes always get their network's configuration")
    checkOutputs()
    checkSecretsDirectory()
  }

  /// Reports a ready-made layout without volumes, and a disko file on a node without NixOS.
  private mutating func checkDisk(_ disk: YAMLNode) {
    if let layout = disk[written: DiskKeys.layout], !disk.contains(DiskKeys.volumes),
      layout.scalarText != DiskRequest.Layout.custom.rawValue
    {
      report.add(.missingKey(DiskKeys.volumes, of: DiskKeys.schema, at: disk.span))
    }
    let diskoFile = disk[written: DiskoFileKeys.file] ?? (disk.scalarText == nil ? nil : disk)
    reportConflict(
      of: diskoFile, with: distribution, message: "a disko file only works on nodes that run NixOS",
      help: "use a `layout`, or choose NixOS with \(Self.nixosTarget)")
  }

  /// Reports `mac`, `interface` and `addresses` on a node that has `links`.
  private mutating func checkSingleInterfaceKeys(beside links: YAMLNode, networks: [Name: Network]) {
    // The addresses of an unmanaged network belong to no link.
    let addresses = tree.namedEntries(in: NodeKeys.addresses)
    let areAllUnmanaged =
      !addresses.isEmpty && addresses.allSatisfy { networks[$0.name.value]?.isManaged == false }
    for key in [NodeKeys.mac.field, NodeKeys.interface.field] + (areAllUnmanaged ? [] : [NodeKeys.addresses])
    {
      reportConflict(
        of: tree[key], with: links, message: "\(key.name) only works on a node without links",
        help: "set it on the link that it belongs to")
    }
  }

  /// Reports a version without a distribution, and a distribution or version that is probably a mistake.
  private mutating func checkDistribution(in target: YAMLNode) {
    if let version = target[written: TargetKeys.version], distribution == nil {
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "version needs a distribution", at: version.span,
          help:
            "add `distribution`, such as debian; in a NixOS node that inherits the version, set `version: null`"
        ))
    }
    report.merge(Distribution.report(on: target))
  }

  /// Reports `nix`, `facter` and `firewall: modules` on a node without NixOS.
  private mutating func checkNixOSOnlyKeys() {
    if tree[NodeKeys.firewall]?.value == .modules {
      reportConflict(
        of: tree[written: NodeKeys.firewall], with: distribution,
        message: "`firewall: modules` only works on nodes that run NixOS",
        help: "write `firewall: false`, which leaves this system's own rules as they are")
    }
    for key in [NodeKeys.nix, NodeKeys.facter.field] {
      reportConflict(
        of: tree[key], with: distribution, message: "\(key.name) only works on nodes that run NixOS",
        help: Self.nixosOnlyHelp)
    }
  }

  /// Reports the outputs that the node's system cannot use.
  private mutating func checkOutputs() {
    let outputs = tree[written: NodeKeys.outputs]?.elements ?? []
    reportConflict(
      of: outputs.first { $0.scalarText == Output.nixos.rawValue }, with: distribution,
      message: "output nixos only works on nodes that run NixOS", help: Self.nixosOnlyHelp)
    guard distribution == nil,
      let cloudInit = outputs.first(where: { $0.scalarText == Output.cloudInit.rawValue })
    else { return }
    report.add(
      Diagnostic(
        ProfileRules.exclusiveKeys, "output cloud-init only works on hosts without NixOS", at: cloudInit.span,
        help:
          "remove it, and install NixOS over the cloud's image with nixos-anywhere; or set `target.distribution`"
      ))
  }

  /// Reports a `secrets-directory` at a path that is reserved for something else.
  private mutating func checkSecretsDirectory() {
    guard let path = tree[written: NodeKeys.secretsDirectory]?.sourcedText,
      let owner = ReservedPath.owner(ofSecretPath: path.value)
    else { return }
    report.add(
      Diagnostic(
        ProfileRules.reservedPath, "\(path.value) is \(owner)", at: path.span,
        help: "choose a directory in /etc or /var/lib, or in /nix/persist if the root is in memory"))
  }

  /// Reports an error at `value` if both it and `other` are set.
  private mutating func reportConflict(
    of value: YAMLNode?, with other: YAMLNode?, message: String, help: String
  ) {
    guard let value, let other else { return }
    report.add(
      Diagnostic(
        ProfileRules.exclusiveKeys, message, at: value.span,
        related: [Label("the other one is here", at: other.span)], help: help))
  }
}
