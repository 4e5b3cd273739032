internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// A node's settings, put together: the fleet's defaults, then its roles in order, then its own.
struct ComposedNode: Sendable {
  let name: Sourced<Name>
  /// All settings but overrides as one tree.
  let tree: YAMLNode
  /// What is put over a service, in order: the fleet's, the roles', the node's own. Kept apart because
  /// `key+` and null in them are about the service, not about one another.
  let overrides: [Name: [YAMLNode]]
  let roles: [Sourced<Name>]
  let services: [Sourced<Name>]
  /// Whether every file it is made of is whole.
  let isWhole: Bool
  /// What its system disk lacks, and its machine can report. That stops only the commands that need this node's disk.
  let openDisk: Report
  /// The services and packages that one layer listed and a later layer's plain list dropped.
  let droppedItems: [DroppedItem]

  /// The same, with the way to let the machine report it.
  var openDiskFindings: Report {
    openDisk.diagnostics.reduce(into: Report()) { report, found in
      var finding: Diagnostic = found
      finding.help = found.help.map {
        $0 + "; or let the machine report it, for `\(imagegen: .importDiscovered)`"
      }
      report.add(finding)
    }
  }

  /// What stands before a node's own file, put together.
  struct Base: Sendable {
    fileprivate var tree: YAMLNode?
    fileprivate var layers: [YAMLNode]
    fileprivate var composition = Composition()
    fileprivate var isWhole = true

    /// The fleet's defaults, then those of these roles that there are.
    fileprivate init(_ roles: [Name], in profiles: ProfileSet) {
      layers = profiles.defaults
      for role in roles.compactMap({ profiles.roles[$0] }) {
        isWhole = isWhole && role.isWhole
        layers += [role.tree].compactMap(\.self)
      }
      for layer in layers {
        tree = composition.merge(tree, ComposedNode.settings(of: layer), as: NodeKeys.schema)
      }
    }
  }

  /// By the roles of a node: of thousands of nodes most have those of others.
  typealias Bases = [[Name]: Base]

  /// Composes a node's file with what stands before it; unknown roles and services are reported.
  ///
  /// - Parameter bases: What was put together for other nodes; the node's own is added where it is not there.
  static func compose(
    _ file: YAMLNode, in profiles: ProfileSet, _ bases: inout Bases
  ) -> Checked<ComposedNode> {
    var report = Report()
    guard let name = file[NodeKeys.node] else { return Checked(nil, report) }
    let roles = file[NodeKeys.roles]
    for role in roles where profiles.roles[role.value] == nil {
      unknown(MeaningRules.unknownRole, "role", role, profiles.roles.keys, &report)
    }
    let words = roles.map(\.value)
    let base = bases[words] ?? Base(words, in: profiles)
    if bases[words] == nil { bases[words] = base }
    var composition = base.composition
    var tree = composition.merge(base.tree, settings(of: file), as: NodeKeys.schema)
    let layers = base.layers + [file]
    // Outputs come last: a later file may change the system, and with it what `outputs+` adds to.
    composition.standardOutputs = Output.defaults(isNixOS: tree.targetsNixOS)
    for change in layers.flatMap({ $0.entries.filter(isOutputs) }) {
      tree = composition.merge(
        tree, YAMLNode(content: .mapping([change]), span: tree.span), as: NodeKeys.schema)
    }
    let hasOwnFlake = profiles.ownFlake != nil
    if hasOwnFlake { tree = OwnFlakeFilter.removeNodeKeys(from: tree, report: &report) }
    var isWhole = base.isWhole
    // What is taken away may be in a list of a role that cannot be read.
    if isWhole, !report.hasErrors { report.merge(composition.report) }
    let services = services(in: tree, profiles, &report)
    isWhole = isWhole && services.allSatisfy { profiles.services[$0.value]?.isWhole ?? true }
    let settled =
      layers.flatMap { $0.namedEntries(in: NodeKeys.override) } + tree.namedEntries(in: NodeKeys.parameters)
    for (service, _) in settled where profiles.services[service.value] == nil {
      unknown(MeaningRules.unknownService, "service", service, profiles.services.keys, &report)
    }
    var openDisk: Report = Report()
    if isWhole, !report.hasErrors {
      let schema = hasOwnFlake ? OwnFlakeKeys.composedNodeSchema : NodeKeys.composedSchema
      let missing: Report = Completeness.report(on: tree, as: schema)
      if !hasOwnFlake { openDisk = discoverable(of: missing, in: tree) }
      for finding in missing.diagnostics where !openDisk.diagnostics.contains(finding) { report.add(finding) }
      if report.hasErrors { report.merge(openDisk) }
      report.merge(unused(in: file, name: name.value, services: services))
    }
    let composed = ComposedNode(
      name: name, tree: tree, overrides: overrides(in: layers), roles: roles,
      services: services.sorted { $0.value < $1.value }, isWhole: isWhole, openDisk: openDisk,
      droppedItems: composition.droppedItems)
    return Checked(composed, report)
  }

  /// The missing keys of the system disk, if the node boots from the network.
  private static func discoverable(of missing: Report, in tree: YAMLNode) -> Report {
    var found: Report = Report()
    guard let disk = tree[NodeKeys.disk], tree.nodeOutputs.contains(.netboot) else {
      return found
    }
    for finding in missing.diagnostics where finding.span == disk.span { found.add(finding) }
    if tree.targetsNixOS, !disk.contains(DiskKeys.device), let serial = disk[DiskKeys.serial] {
      found.add(DiskIdentity.missingDevice(beside: serial))
    }
    return found
  }

  private static func overrides(in layers: [YAMLNode]) -> [Name: [YAMLNode]] {
    var overrides: [Name: [YAMLNode]] = [:]
    for layer in layers {
      if layer[NodeKeys.override]?.isUnset ?? false { overrides.removeAll() }
      for (service, node) in layer.namedEntries(in: NodeKeys.override) {
        if node.isUnset {
          overrides[service.value] = nil
        } else {
          overrides[service.value, default: []].append(node)
        }
      }
    }
    return overrides
  }

  private static func services(in tree: YAMLNode, _ profiles: ProfileSet, _ report: inout Report) -> [Sourced<
    Name
  >] {
    var services: [Sourced<Name>] = []
    for service in tree[NodeKeys.services] {
      if profiles.services[service.value] == nil {
        unknown(MeaningRules.unknownService, "service", service, profiles.services.keys, &report)
      } else if !services.contains(where: { $0.value == service.value }) {
        services.append(service)
      }
    }
    return services
  }

  /// What the node's own file says of services that the node does not run. A role may do so: it is for
  /// many nodes.
  private static func unused(in file: YAMLNode, name: Name, services: [Sourced<Name>]) -> Report {
    var report = Report()
    for key in [NodeKeys.override, NodeKeys.parameters] {
      for (service, _) in file.namedEntries(in: key)
      where !services.contains(where: { $0.value == service.value }) {
        report.add(
          Diagnostic(
            MeaningRules.settingWithoutService, "\(name) does not run \(service.value)", at: service.span,
            help: "add it to the node's services, or remove the setting", node: name.description))
      }
    }
    return report
  }

  /// What is composed into one tree: neither names nor overrides, and not yet outputs.
  private static func settings(of layer: YAMLNode) -> YAMLNode {
    let others = [NodeKeys.node.name, NodeKeys.roles.name, RoleKeys.role.name, NodeKeys.override.name]
    return YAMLNode(
      content: .mapping(layer.entries.filter { !others.contains($0.key) && !isOutputs($0) }), span: layer.span
    )
  }

  private static func isOutputs(_ entry: YAMLEntry) -> Bool {
    ListOperator.split(entry.key).name == NodeKeys.outputs.name
  }

  private static func unknown(
    _ rule: Rule, _ kind: String, _ name: Sourced<Name>, _ known: some Sequence<Name>, _ report: inout Report
  ) {
    let words = known.map(\.description).sorted()
    let help = Suggestion.nearest(to: name.value.description, in: words).map { "did you mean \($0)?" }
    report.add(
      Diagnostic(
        rule, "no \(kind) named \(name.value)", at: name.span,
        help: help ?? "add \(kind)s/\(name.value).yaml, or remove it here"))
  }

  /// The settings that all nodes have, put together.
  static func defaults(of profiles: ProfileSet) -> YAMLNode? {
    guard let first = profiles.defaults.first else { return nil }
    var composition = Composition()
    return profiles.defaults.dropFirst().reduce(settings(of: first)) {
      composition.merge($0, settings(of: $1), as: NodeKeys.schema)
    }
  }

  /// Whether anything of a service differs here from how it is declared.
  func changes(_ service: Name) -> Bool {
    overrides[service] != nil || tree[NodeKeys.parameters]?.member(named: service.description) != nil
  }

  /// The system the node gets or has.
  var isNixOS: Bool { tree.targetsNixOS }

  /// Links in order, the short form (`mac`, `addresses`) as one link.
  var linkNodes: [(name: Sourced<Name>, node: YAMLNode)] {
    if tree.contains(NodeKeys.links) { return tree.namedEntries(in: NodeKeys.links) }
    let card = tree[written: NodeKeys.mac] ?? tree[written: NodeKeys.interface]
    guard let firstKey = card ?? tree[NodeKeys.addresses] else { return [] }
    let network = tree.namedEntries(in: NodeKeys.addresses).first?.name
    guard let name = network ?? Name("lan").map({ Sourced($0, firstKey.origin) }) else { return [] }
    let keys = [NodeKeys.mac.name, NodeKeys.interface.name, NodeKeys.addresses.name]
    let entries = tree.entries.filter { keys.contains($0.key) }
    return [(name, YAMLNode(content: .mapping(entries), span: firstKey.span))]
  }

  /// The mappings that may have `addresses`: the links, and beside `links` the node itself.
  var addressHolders: [YAMLNode] {
    linkNodes.map(\.node) + (tree.contains(NodeKeys.links) && tree.contains(NodeKeys.addresses) ? [tree] : [])
  }
}
