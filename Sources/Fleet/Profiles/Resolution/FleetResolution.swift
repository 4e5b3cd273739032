public import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// Makes the fleet out of its files: the first of the two passes over nodes.
public struct FleetResolution {
  private let profiles: ProfileSet
  private var report = Report()
  private var templates: [Name: ServiceTemplate] = [:]
  private var knownLists: Set<[Name]> = []
  private var incomplete: Set<Name> = []
  /// Services of which something was found already.
  private var broken: Set<Name> = []
  private var disks: [TargetPath: Sourced<Name>] = [:]
  private var powerUses: [Name: Origin] = [:]
  private var startPrerequisites: StartPrerequisites = .init()
  private var stepTwins: StepTwins = StepTwins()
  private var flakeSettings: FlakeSettings = .init()
  private var bases: ComposedNode.Bases = [:]
  /// The merged settings of each node, in a fleet with `flake`.
  private var ownFlakeSettings: [YAMLNode] = []
  private var effects: EffectCheck
  private var droppedItems: DroppedItemCheck = .init()
  private let sources: SourceReader

  /// Decodes the fleet, reads every node once for its roster entry and keeps nothing else of it.
  public static func resolve(_ profiles: ProfileSet) -> Checked<FleetContext> {
    var resolution = FleetResolution(profiles: profiles)
    let context = resolution.resolve()
    return Checked(context, resolution.report)
  }

  private init(profiles: ProfileSet) {
    self.profiles = profiles
    effects = EffectCheck(profiles)
    sources = SourceReader(for: profiles.location)
  }

  private mutating func resolve() -> FleetContext? {
    var decoder = FleetDecoder(profiles.fleet)
    let decoded = decoder.decodeFleet(requiresRelease: profiles.reading == .strict)
    report.merge(decoder.report)
    for (name, document) in profiles.services.sorted(by: { $0.key < $1.key }) {
      templates[name] = template(of: document, name)
    }
    guard var fleet = decoded, profiles.isWhole else {
      for file in profiles.nodes { report.merge(ProfileDocument.read(file).report) }
      return nil
    }
    fleet.lock = profiles.lock
    report.merge(InputDirectory.read(&fleet.inputs, of: profiles))
    var context = FleetContext(fleet: fleet, profiles: profiles, sources: sources, templates: templates)
    var ports: [Name: [Name: Port]] = [:]
    for name in profiles.services.keys.sorted() {
      guard !broken.contains(name), let template = templates[name] else {
        fleet.services[name] = ServiceFacts(
          name: Sourced(name, .standard("service")), dependencies: [], posture: [])
        continue
      }
      let facts = findingFaults(of: name) { $0.declaredFacts(template, context) }
      ports[name] = Dictionary(
        facts.ports.map { ($0.name.value, $0) }, uniquingKeysWith: { first, _ in first })
      fleet.services[name] = ServiceFacts(
        name: template.fixed.name, dependencies: template.fixed.dependencies.map(\.service),
        posture: facts.posture)
    }
    for (name, template) in templates {
      fleet.services[name]?.hasExistingUnit = template.fixed.existingUnit != nil
    }
    context = FleetContext(
      fleet: fleet, profiles: profiles, sources: sources, templates: templates, ports: ports, broken: broken)
    fleet.roster.reserveCapacity(profiles.nodes.count)
    for file in profiles.nodes {
      if let entry = entry(file, context) { fleet.roster.append(entry) }
    }
    for template in templates.values { startPrerequisites.add(template, groups: fleet.groups) }
    startPrerequisites.record(in: &fleet.services)
    for (name, use) in powerUses { fleet.secrets[name]?.powerUse = use }
    report.merge(ClusterConfigCheck.report(on: profiles.fleet[FleetKeys.clusterConfig], in: context))
    // Who is a member of what cannot be said then.
    if fleet.groups.values.contains(where: { profiles.services[$0.service.value] == nil }) {
      incomplete.formUnion(profiles.nodes.map(\.name))
    }
    var places: [Name: Int32] = [:]
    var runners: [Name: [Int32]] = [:]
    places.reserveCapacity(fleet.roster.count)
    for (place, entry) in zip(Int32(0)..., fleet.roster) {
      places[entry.name.value] = places[entry.name.value] ?? place
      for service in entry.services { runners[service, default: []].append(place) }
    }
    if incomplete.isEmpty, !report.hasErrors, !fleet.roster.isEmpty {
      findUnusedServices(Set(runners.keys).union(fleet.groups.values.map(\.service.value)))
      report.merge(effects.report)
      if fleet.hasOwnFlake, fleet.roster.allSatisfy(\.macs.isEmpty) {
        report.merge(OwnFlakeFilter.reportBootKeys(in: profiles, nodeSettings: ownFlakeSettings))
      }
    }
    report.merge(profiles.reading.weigh(droppedItems.report))
    if !fleet.hasOwnFlake, profiles.fleet[FleetKeys.release]?[written: ReleaseKeys.from] != nil {
      let git = GitRelease(
        sources: sources, profilePaths: profiles.filePaths, isValidVersion: Grammar.fileName.accepts)
      fleet.release = git.completing(fleet.release)
    }
    return FleetContext(
      fleet: fleet, profiles: profiles, sources: sources, templates: templates, ports: ports, places: places,
      runners: runners,
      broken: broken, incomplete: incomplete, bases: bases, stepTwins: stepTwins.firsts,
      flakeParts: flakeSettings.parts)
  }

  // MARK: Services

  /// Services of a fleet that this one uses may be for others. That nobody runs a group's is another finding.
  private mutating func findUnusedServices(_ used: Set<Name>) {
    for (name, document) in profiles.services.sorted(by: { $0.key < $1.key })
    where !used.contains(name) && document.folder.path == profiles.folder {
      report.add(
        Diagnostic(
          ProfileRules.unusedService, "service \(name) runs on no node",
          at: templates[name]?.fixed.name.span ?? document.tree?.span,
          help: "add it to `services` of a role or node"))
    }
  }

  private mutating func template(
    of document: ProfileSet.ServiceDocument, _ name: Name
  ) -> ServiceTemplate? {
    if !document.isWhole { broken.insert(name) }
    guard let tree = document.tree else { return nil }
    var decoder = ServiceDecoder(tree, folder: document.folder)
    let template = decoder.decode()
    guard document.isWhole, let template else { return template }
    return findingFaults(of: name) { resolution in
      let checked = PayloadInspection.inspect(template, noteOutgoing: resolution.sources.noteOutgoing)
      let reading = resolution.profiles.reading
      let decoderReport = reading.weigh(decoder.report)
      resolution.report.merge(decoderReport)
      // A payload that is missing here says nothing about a node that runs.
      if reading != .salvaging { resolution.report.merge(reading.weigh(checked.report)) }
      guard !decoderReport.hasErrors else { return template }
      return SourceInspection(reader: resolution.sources)
        .inspect(checked.value ?? template)
    }
  }

  /// Does something with a service; one in which something wrong is found is not looked at any further.
  private mutating func findingFaults<Result>(of service: Name, _ body: (inout FleetResolution) -> Result)
    -> Result
  {
    let former = report.count(of: .error)
    let result = body(&self)
    if report.count(of: .error) > former { broken.insert(service) }
    return result
  }

  /// Ports and posture as they are where no node changes anything.
  private mutating func declaredFacts(_ template: ServiceTemplate, _ context: FleetContext) -> (
    ports: [Port], posture: [PostureFact]
  ) {
    let nobody = NodeEntry(
      name: template.fixed.name, mode: NodeKeys.mode.defaultValue.map { _ in .bootstrap })
    let parameters = ParameterResolution.resolve(template, settings: ComposedNode.defaults(of: profiles))
    report.merge(parameters.report)
    return facts(template, entry: nobody, parameters: parameters.value ?? [:], context)
  }

  private mutating func facts(
    _ template: ServiceTemplate, entry: NodeEntry, parameters: [Name: Sourced<String>],
    _ context: FleetContext
  ) -> (ports: [Port], posture: [PostureFact]) {
    var evaluation = Evaluation(
      context: context, entry: entry, role: "", service: template.fixed, parameters: parameters)
    evaluation.declaredParameters = template.parameters
    evaluation.evaluatePosture(in: template.tree)
    let ports = PortResolution.resolvePorts(in: template.tree, using: &evaluation)
    report.merge(evaluation.report)
    return (ports, evaluation.postureFacts)
  }

  // MARK: Nodes

  /// The list, in the memory of an equal one: nodes of a role have the same services.
  private mutating func shared(_ list: [Name]) -> [Name] { knownLists.insert(list).memberAfterInsert }

  private mutating func entry(_ file: ProfileSet.NodeFile, _ context: FleetContext) -> NodeEntry? {
    let document = ProfileDocument.read(file)
    report.merge(document.report)
    if !document.isWhole { incomplete.insert(file.name) }
    guard let tree = document.tree else { return nil }
    let composition = ComposedNode.compose(tree, in: profiles, &bases)
    report.merge(composition.report)
    guard let node = composition.value else { return nil }
    if !node.isWhole || composition.report.hasErrors { incomplete.insert(file.name) }
    // The voters of an existing unit have no join step: they start together.
    let founds = context.fleet.groups.values.contains { group in
      context.fleet.services[group.service.value]?.hasExistingUnit == true
        && group.voters.contains { $0.value == node.name.value }
    }
    let defaultMode = NodeKeys.mode.defaultValue.map { founds ? ClusterMode.bootstrap : $0 }
    var entry = NodeEntry(name: node.name, mode: node.tree.explicitValue(of: NodeKeys.mode) ?? defaultMode)
    entry.hostName = node.tree[NodeKeys.hostname]
    entry.hostID = node.tree[NodeKeys.hostID]
    entry.isNixOS = node.isNixOS
    entry.firewall =
      context.fleet.hasOwnFlake
      ? .modules : node.tree[NodeKeys.firewall]?.value ?? (node.isNixOS ? .enabled : .disabled)
    if let netboot = node.tree[NodeKeys.netboot] {
      let uuid = netboot[NetbootKeys.uuid]
      entry.machineNumbers =
        [uuid?.map { "uuid \($0)" }, netboot[NetbootKeys.serial]?.map { "serial \($0)" }].compactMap(\.self)
    }
    entry.roles = shared(node.roles.map(\.value))
    entry.services = shared(node.services.map(\.value))
    if sources.hasBuildSteps { stepTwins.add(node) }
    for link in node.addressHolders {
      if let mac = link[LinkKeys.mac] { entry.macs.append(mac) }
      entry.macs += link[LinkKeys.bond]
      var known: Set<Name> = []
      for (network, address) in link.nodeAddresses {
        if context.fleet.networks[network.value] == nil {
          report.add(.undeclaredNetwork(network, among: context.fleet.networks))
          incomplete.insert(file.name)
        }
        switch address.value {
        case .fixed(let value, let prefix):
          entry.addresses.append(
            NodeEntry.Address(
              network: network.value, address: Sourced(value, address.origin),
              prefix: prefix.map { UInt8(clamping: $0) }, isFurther: !known.insert(network.value).inserted))
        case .automatic(let method) where context.fleet.networks[network.value]?.isManaged == false:
          report.add(
            UnmanagedNetworks.error(
              for: Sourced(method, address.origin), of: node.name.value, in: network.value))
          incomplete.insert(file.name)
        case .automatic(let method):
          entry.automatic.append(
            NodeEntry.AutomaticAddress(network: network.value, method: Sourced(method, address.origin)))
        }
      }
    }
    for (group, list) in node.tree.namedEntries(in: NodeKeys.initialPeers) {
      entry.initialPeers[group.value] = list.elements.compactMap { $0.value(as: Grammar.name) }
      if context.fleet.groups[group.value] == nil {
        report.add(Diagnostic(MeaningRules.unknownGroup, "no group named \(group.value)", at: group.span))
      }
    }
    if node.services.contains(where: { lacksDependency($0.value, context) || context.isBroken($0.value) }) {
      incomplete.insert(file.name)
    }
    guard !incomplete.contains(file.name) else { return entry }
    let ownTemplates = addDifferences(of: node, to: &entry, context)
    droppedItems.add(node, declared: context.templates, overridden: ownTemplates)
    let overridden = ownTemplates.mapValues(\.tree)
    let decoder = NodeDecoder(tree: node.tree, entry: entry, fleet: context.fleet)
    if context.fleet.hasOwnFlake {
      ownFlakeSettings.append(node.tree)
      let services = entry.services.compactMap { overridden[$0] ?? context.templates[$0]?.tree }
      for tree in services where tree.contains(ServiceKeys.existingUnit) {
        OwnFlakeFilter.removeKeys(from: tree, except: OwnFlakeKeys.service, report: &report)
      }
    } else {
      effects.add(node, decoder: decoder, declared: context.templates, overridden: overridden)
      if node.isNixOS {
        flakeSettings.add(node, access: decoder.decodeAccess(), templates: context.templates)
      }
    }
    if let secret = decoder.decodePowerSecret() { powerUses[secret.value] = secret.origin }
    if let power = decoder.decodePower() {
      let system: String = power.system.map { "system \($0.value) of " } ?? ""
      entry.bmc = Sourced("\(system)BMC \(power.endpoint)", power.address.origin)
    }
    checkDisk(of: node)
    checkBinding(of: entry, context)
    return entry
  }

  private func lacksDependency(_ service: Name, _ context: FleetContext) -> Bool {
    context.templates[service]?.fixed.dependencies.contains { profiles.services[$0.service.value] == nil }
      ?? false
  }

  /// A service that is bound to a network runs on nodes that have an address there.
  private mutating func checkBinding(of entry: NodeEntry, _ context: FleetContext) {
    for service in entry.services {
      let unbound = (context.ports[service] ?? [:]).values.filter {
        $0.network.map { !entry.isIn($0.value) } ?? false
      }
      guard let port = unbound.min(by: { $0.name.value < $1.name.value }), let network = port.network
      else { continue }
      let alternative =
        context.fleet.networks[network.value]?.isManaged == false
        ? "" : "; if a VPN or something else configures it, also set `managed: false` in the network"
      report.add(
        Diagnostic(
          MeaningRules.unknownNetwork,
          "\(entry.name.value) has no address in network \(network.value), where \(service) listens",
          at: entry.addresses.first?.address.span ?? entry.name.span,
          related: network.span.map {
            [Label("port \(port.name.value) is bound to that network here", at: $0)]
          } ?? [],
          help: "add an address in that network to \(entry.name.value)" + alternative,
          node: entry.name.value.description))
      incomplete.insert(entry.name.value)
    }
  }

  private mutating func checkDisk(of node: ComposedNode) {
    guard let tree = node.tree[NodeKeys.disk] else { return }
    for disk in [tree] + (tree[DiskKeys.disks]?.entries ?? []).map(\.value) {
      guard let device = DiskIdentity.device(of: disk) else { continue }
      let lone: Sourced<String>? = disk.contains(DiskKeys.device) ? nil : disk[DiskKeys.serial]
      if let lone, node.isNixOS, !node.openDisk.hasErrors || disk != tree {
        report.add(DiskIdentity.missingDevice(beside: lone))
      }
      let found = DiskIdentity.report(on: device, serial: disk[DiskKeys.serial])
      report.merge(found)
      guard !found.hasErrors else { continue }
      let first = disks[device.value]
      disks[device.value] = first ?? Sourced(node.name.value, device.origin)
      // A node's own disks are held against each other by the plan.
      guard let first, first.value != node.name.value else { continue }
      report.merge(DiskIdentity.duplicate(device, serial: lone?.value, of: node.name.value, first))
    }
  }

  /// Returns the services that differ on the node, as it has them.
  private mutating func addDifferences(
    of node: ComposedNode, to entry: inout NodeEntry, _ context: FleetContext
  ) -> [Name: ServiceTemplate] {
    var overridden: [Name: ServiceTemplate] = [:]
    for service in node.services where node.changes(service.value) && !context.isBroken(service.value) {
      guard let checked = NodeTemplates.template(of: service.value, on: node, context) else { continue }
      report.merge(checked.report)
      guard let template = checked.value else { continue }
      overridden[service.value] = template
      startPrerequisites.add(template, groups: context.fleet.groups)
      let parameters = ParameterResolution.resolve(template, settings: node.tree)
      report.merge(parameters.report)
      let facts = facts(template, entry: entry, parameters: parameters.value ?? [:], context)
      entry.posture[service.value] = facts.posture
      for port in facts.ports {
        let declared = context.ports[service.value]?[port.name.value]
        let isSame =
          port.range == declared?.range && port.network?.value == declared?.network?.value
          && port.scopes.map(\.value) == declared?.scopes.map(\.value)
        if !isSame { entry.portOverrides[service.value, default: [:]][port.name.value] = port }
      }
    }
    return overridden
  }
}

/// The service as one node has it: its file with the node's overrides.
enum NodeTemplates {
  static func template(of service: Name, on node: ComposedNode, _ context: FleetContext) -> Checked<
    ServiceTemplate
  >? {
    guard let declared = context.templates[service] else { return nil }
    guard let overrides = node.overrides[service] else { return Checked(declared) }
    var composition = Composition()
    let tree = overrides.reduce(declared.tree) { composition.merge($0, $1, as: ServiceKeys.document) }
    var report = composition.report
    report.merge(Completeness.report(on: tree, as: ServiceKeys.document))
    var decoder = ServiceDecoder(tree, folder: declared.folder)
    let decoded = decoder.decode()
    report.merge(context.profiles.reading.weigh(decoder.report))
    guard let decoded, !report.hasErrors else { return Checked(nil, report) }
    let inspected = PayloadInspection.inspect(decoded, noteOutgoing: context.sources.noteOutgoing)
    report.merge(context.profiles.reading.weigh(inspected.report))
    let sources = SourceInspection(reader: context.sources)
    var template = inspected.value.map(sources.inspect)
    template?.droppedItems = composition.droppedItems
    return Checked(template, report)
  }
}
