internal import Diagnostics
internal import Digests
internal import FleetModel
internal import YAMLSources

/// The parts of a node that follow from its composed settings alone.
struct NodeSettings {
  let tree: YAMLNode
  let entry: NodeEntry
  let fleet: Fleet
  let fullName: String

  /// What the settings say against each other.
  var report: Report {
    var report = Report()
    let target = tree["target"]
    let exclude = { (key: YAMLNode?, other: YAMLNode?, message: String, help: String) in
      guard let key, let other else { return }
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, message, at: key.span,
          related: [Label("the other one is here", at: other.span)], help: help))
    }
    exclude(
      target?["distribution"], target?["nixos"], "a target is either NixOS or another distribution, not both",
      "set `nixos: null` if the node differs from its role")
    if let disk = tree["disk"], let layout = disk["layout"], disk["volumes"] == nil,
      layout.scalarText != DiskRequest.Layout.custom.rawValue,
      let field = DiskKeys.schema.field(named: "volumes")
    {
      report.add(.missingKey(field, of: DiskKeys.schema, at: disk.span))
    }
    exclude(
      tree["disk"].flatMap { $0["file"] ?? ($0.scalarText == nil ? nil : $0) }, target?["distribution"],
      "a disko file only works on nodes that run NixOS", "use a `layout`, or set `distribution: null`")
    let links = tree["links"]
    // The addresses of an unmanaged network belong to no link.
    let networks = tree.named("addresses").map { fleet.networks[$0.name.value] }
    let areAllUnmanaged = !networks.isEmpty && networks.allSatisfy { $0?.isManaged == false }
    for key in areAllUnmanaged ? ["mac"] : ["mac", "addresses"] {
      exclude(
        tree[key], links, "\(key) only works on a node without links",
        "set it on the link that it belongs to")
    }
    if let version = target?["version"], target?["distribution"] == nil {
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "version needs a distribution", at: version.span,
          help: "add `distribution`, such as debian"))
    }
    if let target { report.merge(Distribution.report(on: target)) }
    for key in ["nix", "facter"] {
      exclude(
        tree[key], target?["distribution"], "\(key) only works on nodes that run NixOS",
        "remove it, or set `distribution: null`")
    }
    exclude(
      tree["networkd"], target?["nixos"], "networkd only works on hosts without NixOS",
      "remove it: NixOS nodes always get their network's configuration")
    let nixos = tree["outputs"]?.elements.first { $0.scalarText == Output.nixos.rawValue }
    exclude(
      nixos, target?["distribution"], "output nixos only works on nodes that run NixOS",
      "remove it, or set `distribution: null`")
    if target?["distribution"] == nil,
      let cloudInit = tree["outputs"]?.elements.first(where: { $0.scalarText == Output.cloudInit.rawValue })
    {
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "output cloud-init only works on hosts without NixOS",
          at: cloudInit.span,
          help:
            "remove it, and install NixOS over the cloud's image with nixos-anywhere; or set `target.distribution`"
        ))
    }
    if let directory = tree["secrets-directory"], let path = directory.scalarText,
      let owner = ReservedPath.owner(ofSecretPath: path)
    {
      report.add(
        Diagnostic(
          ProfileRules.reservedPath, "\(path) is \(owner)", at: directory.span,
          help: "choose a directory in /etc or /var/lib, or in /nix/persist if the root is in memory"))
    }
    return report
  }

  var hostID: Sourced<String> {
    if let hostID = entry.hostID { return hostID }
    let digest = SHA256.digest(of: Array("imagegen host-id \(fleet.name.value)/\(entry.name.value)".utf8))
    return Sourced(String(digest.description.prefix(8)), .standard("node.host-id"))
  }

  var sysctl: [(key: String, value: Sourced<String>)] {
    (tree["sysctl"]?.entries ?? []).compactMap { entry in entry.value.sourced { $0 }.map { (entry.key, $0) } }
      .sorted { $0.key < $1.key }
  }

  /// The setting, else the first role that is called so, else all in one.
  func clusterRole(of roles: [Sourced<Name>]) -> String {
    let words = ["control-plane", "worker", "all-in-one"]
    return tree["cluster-role"]?.scalarText ?? roles.map(\.value.description).first(where: words.contains)
      ?? "all-in-one"
  }

  func outputs(isNixOS: Bool) -> Set<Output> { Self.outputs(in: tree, isNixOS: isNixOS) }

  static func outputs(in tree: YAMLNode, isNixOS: Bool) -> Set<Output> {
    guard tree["outputs"] == nil else {
      return Set(tree.list("outputs", Output.init(rawValue:)).map(\.value))
    }
    return Set(Output.defaults(isNixOS: isNixOS))
  }

  func secretsDirectory(isNixOS: Bool) -> TargetPath {
    tree.sourced("secrets-directory", TargetPath.init)?.value
      ?? TargetPath(isNixOS ? "/etc/nixos/secrets" : "/etc/imagegen/secrets") ?? .root
  }
}
