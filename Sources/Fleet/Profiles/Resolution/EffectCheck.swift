internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Finds the keys that do less on a node than they say. A line of a profile gets one finding for all its nodes.
struct EffectCheck {
  private struct Finding: Hashable {
    /// `nil` for what a sound profile may have: one note is enough, however many files repeat the key.
    let span: Span?
    let path: String
    let lack: Effect.Lack
  }

  private typealias Placed = (finding: Finding, span: Span)

  /// A part of the profiles that many nodes share.
  private enum Part: Hashable {
    case fleet
    case network(Name)
    case service(Name)
  }

  private let fleet: YAMLNode
  /// The services that use `{node: role}`.
  private let roleReaders: Set<Name>
  private var known: [Effect.Circumstances: [Part: [Placed]]] = [:]
  private var nodes: [Finding: (first: Name, span: Span, count: Int)] = [:]
  /// Findings about keys that do their job if one node of the fleet needs them.
  private var fleetWide: Set<Finding> = []
  private var count = 0

  init(_ profiles: ProfileSet) {
    fleet = profiles.fleet
    roleReaders = Set(profiles.services.filter { $0.value.tree.map(Self.readsRole) ?? false }.keys)
  }

  /// - Parameter overridden: The services that differ on this node, each with its overrides.
  mutating func add(
    _ node: ComposedNode, decoder: NodeDecoder, declared: [Name: ServiceTemplate],
    overridden: [Name: YAMLNode]
  ) {
    // What contradicts the target is an error already.
    guard !NodeSettingsCheck(node.tree, networks: decoder.fleet.networks).report.hasErrors else { return }
    let circumstances = circumstances(of: node, decoder, overridden)
    var found = Self.findings(in: node.tree, .object(NodeKeys.composedSchema), path: [], circumstances)
    let general = shared(.fleet, circumstances) { [fleet] in
      let entries = fleet.entries.filter { $0.key != FleetKeys.networks.name }
      return (YAMLNode(content: .mapping(entries), span: fleet.span), FleetKeys.schema, [])
    }
    fleetWide.formUnion(general.map(\.finding))
    found += general
    for network in decoder.entry.addresses.map(\.network) + decoder.entry.automatic.map(\.network) {
      guard let tree = fleet[FleetKeys.networks]?.member(named: network.description) else { continue }
      found += shared(.network(network), circumstances) {
        (tree, NetworkKeys.schema, [FleetKeys.networks.name, network.description])
      }
    }
    // Where the services have no effect as a whole, their keys need no findings of their own.
    for service in found.contains(where: { $0.finding.path == NodeKeys.services.name })
      ? [] : node.services.map(\.value)
    {
      if let tree = overridden[service] {
        found += Self.findings(in: tree, .object(ServiceKeys.document), path: [], circumstances)
      } else if let tree = declared[service]?.tree {
        found += shared(.service(service), circumstances) { (tree, ServiceKeys.document, []) }
      }
    }
    count += 1
    var seen: Set<Finding> = []
    for (finding, span) in found where seen.insert(finding).inserted {
      nodes[finding, default: (node.name.value, span, 0)].count += 1
    }
  }

  var report: Report {
    var report = Report()
    // Each node may lack a key for another reason.
    let lacking: [String: Int] = fleetWide.reduce(into: [:]) {
      $0[$1.path, default: 0] += nodes[$1]?.count ?? 0
    }
    let found = nodes.filter { !fleetWide.contains($0.key) || lacking[$0.key.path] == count }
    for (finding, nodes) in found.sorted(by: {
      ($0.value.span, $0.value.first) < ($1.value.span, $1.value.first)
    }
    ) {
      let others = nodes.count - 1
      let names = "\(nodes.first)" + (others == 0 ? "" : " and \(others) more node\(others == 1 ? "" : "s")")
      let lack = finding.lack
      report.add(
        Diagnostic(
          lack.isDeferred ? IntentRules.deferredKey : IntentRules.idleKey,
          lack.isDeferred
            ? "deploy does not apply \(finding.path) on \(names): \(lack.reason)"
            : "\(finding.path) \(lack.isFact ? "only describes the network of" : "has no effect on") \(names): \(lack.reason)",
          at: nodes.span, help: lack.help, severity: lack.isExpected ? .note : nil))
    }
    return report
  }

  private func circumstances(of node: ComposedNode, _ decoder: NodeDecoder, _ overridden: [Name: YAMLNode])
    -> Effect.Circumstances
  {
    let outputs = node.tree.nodeOutputs
    let target = decoder.decodeTarget()
    let firstBoot = decoder.decodeFirstBoot()
    let readsRole = node.services.contains { service in
      overridden[service.value].map(Self.readsRole) ?? roleReaders.contains(service.value)
    }
    return Effect.Circumstances(
      isNixOS: node.isNixOS, hasApt: target.hasApt, outputs: outputs,
      isInstallable: target.isInstallable && node.tree.contains(NodeKeys.disk)
        && !node.linkNodes.contains { $0.node.contains(LinkKeys.interface) },
      hasNetworkFiles: node.tree[NodeKeys.networkd].value,
      hasFirstBoot: firstBoot.isEnabled.value, hasClusterHealth: firstBoot.clusterHealth.value,
      readsRole: readsRole || (fleet.contains(FleetKeys.clusterConfig) && outputs.contains(.extraFiles)))
  }

  private static func readsRole(_ node: YAMLNode) -> Bool {
    node[written: ReferenceKeys.node]?.scalarText == "role" || node.elements.contains(where: readsRole)
      || node.entries.contains { readsRole($0.value) }
  }

  private mutating func shared(
    _ part: Part, _ circumstances: Effect.Circumstances, _ source: () -> (YAMLNode, ObjectSchema, [String])
  ) -> [Placed] {
    if let found = known[circumstances]?[part] { return found }
    let (tree, schema, path) = source()
    let found = Self.findings(in: tree, .object(schema), path: path, circumstances)
    known[circumstances, default: [:]][part] = found
    return found
  }

  private static func findings(
    in node: YAMLNode, _ type: SchemaType, path: [String], _ circumstances: Effect.Circumstances
  ) -> [Placed] {
    let objects: [ObjectSchema]
    switch type {
    case .scalar, .value, .content, .list, .additive: return []
    case .either(_, let long): return findings(in: node, long, path: path, circumstances)
    case .map(_, let value):
      return node.entries.flatMap { findings(in: $0.value, value, path: path + [$0.key], circumstances) }
    case .object(let object): objects = [object]
    case .variants(let variants): objects = variants
    }
    return node.entries.flatMap { entry -> [Placed] in
      guard let field = objects.lazy.compactMap({ $0.field(named: entry.key) }).first else { return [] }
      let path = path + [entry.key]
      guard let lack = field.effect?.lack(on: circumstances, siblings: node), asks(entry.value, of: field)
      else {
        return findings(in: entry.value, field.type, path: path, circumstances)
      }
      let finding = Finding(
        span: lack.isExpected ? nil : entry.keySpan, path: path.joined(separator: "."), lack: lack)
      return [(finding, entry.keySpan)]
        + (lack.isDeferred ? findings(in: entry.value, field.type, path: path, circumstances) : [])
    }
  }

  /// Whether a value asks for anything: an empty one, `false` and the default do not.
  private static func asks(_ value: YAMLNode, of field: Field) -> Bool {
    guard let text = value.scalarText else { return !value.elements.isEmpty || !value.entries.isEmpty }
    if case .value(text)? = field.documentedDefault { return false }
    return !value.isNull && Grammar.truth(text) != false
  }
}
