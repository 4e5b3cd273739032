public import Diagnostics
public import FleetModel
internal import YAMLSources

/// Resolves one node in full, after `FleetResolution` has resolved what all nodes share.
public struct NodeResolution {
  private let context: FleetContext
  private let composed: ComposedNode
  private let entry: NodeEntry
  private let includedFiles: IncludedFileReader

  /// Reads a node's file again, and resolves everything in it.
  ///
  /// There is no value for an incomplete node, whose errors `FleetResolution` has reported. Salvaged profiles give a
  /// value for such a node too, unless it is unknown how the node is reached.
  public static func resolve(_ name: Name, in context: FleetContext) -> Checked<ResolvedNode> {
    let isSalvaged = context.profiles.reading == .salvaging
    guard let file = context.profiles.file(of: name), let entry = context.entry(name),
      isSalvaged || !context.incomplete.contains(name)
    else { return Checked(nil) }
    let document = ProfileDocument.read(file)
    var bases = context.bases
    let composition = document.tree.map { ComposedNode.compose($0, in: context.profiles, &bases) }
    guard let digest = document.digest, let composition, let composed = composition.value
    else { return Checked(nil, document.report) }
    guard isSalvaged || context.awaitsHardware || !composed.openDisk.hasErrors else {
      return Checked(nil, composed.openDiskFindings)
    }
    var doubts = NodeDoubts()
    if isSalvaged {
      doubts = NodeDoubts(composed, own: document.damage, composition: composition.report, in: context)
      guard !doubts.access.hasErrors else { return Checked(nil, doubts.access) }
    }
    let resolution = NodeResolution(
      context: context, composed: composed, entry: entry,
      includedFiles: IncludedFileReader(context: context, nodeDirectory: file.folder))
    guard let (node, record) = resolution.runPasses() else { return Checked(nil) }
    doubts.services.formUnion(record.doubtfulServices)
    let resolved = ResolvedNode(
      node: node, inputDigest: record.inputDigest(startingWith: digest), source: file.source, doubts: doubts,
      hasOpenDisk: composed.openDisk.hasErrors)
    return Checked(resolved, context.profiles.reading.weigh(record.report))
  }

  /// Runs the stages once, and a second time if a service refers to the finished node.
  private func runPasses() -> (node: Node, record: ResolutionRecord)? {
    guard let firstPass = runStages(draft: nil) else { return nil }
    guard firstPass.record.needsDraft else { return firstPass }
    // `{node: data-directories}` depends on all services and memberships of the node, which are unknown while its own
    // service is resolved. The first pass has left it empty. The second pass starts afresh, and reads the value from
    // the node of the first pass, the draft. Only the findings of the second pass count.
    return runStages(draft: firstPass.node)
  }

  /// Resolves the node stage by stage. Returns `nil` if it has no valid host name.
  ///
  /// A stage may read what earlier ones have added. Their order is also that of the findings and the included digests.
  ///
  /// - Parameter draft: The node of the first pass, or `nil` during that pass.
  private func runStages(draft: Node?) -> (node: Node, record: ResolutionRecord)? {
    var record = ResolutionRecord()

    // These stages read the node's own settings.
    let decoder = NodeDecoder(tree: composed.tree, entry: entry, fleet: context.fleet)
    guard var node = decoder.decodeNode(roles: composed.roles) else { return nil }
    let secretsDirectory = decoder.decodeSecretsDirectory()
    addNetwork(to: &node)
    addDisks(to: &node, record: &record)
    record.report.merge(NodeSettingsCheck(composed.tree, networks: context.fleet.networks).report)
    addModulesAndHardware(to: &node, record: &record)
    addConsolePassword(to: &node, secretsDirectory: secretsDirectory, report: &record.report)

    // This stage resolves the services one by one.
    let services = NodeServiceResolution(
      context: context, composed: composed, entry: entry, secretsDirectory: secretsDirectory, draft: draft
    ).resolveServices(of: node)
    add(services, to: &node, record: &record)

    // These stages add what follows from all services together.
    record.report.merge(ReloadCheck.report(on: node))
    if node.target.hasApt {
      let entries = context.profiles.fleet.namedEntries(in: FleetKeys.repositories) + services.repositories
      node.repositories = RepositoryResolution(node: node, includedFiles: includedFiles).resolve(
        entries, record: &record)
    }
    addStateSizes(to: &node)
    let peers = PeerResolution(for: node, entry: entry, references: services.peerReferences, in: context)
    node.memberships = peers.resolveMemberships()
    configureBackup(to: &node, evaluation: peers.evaluation, report: &record.report)
    node.hosts = peers.resolveHosts(memberships: node.memberships)
    node.neighbours = peers.resolveNeighbours(of: node)
    node.unknownNeighbours = peers.resolveUnknownNeighbours(of: node)
    node.accounts = resolveAccounts(of: node.services)
    node.clusterConfig = ClusterConfigResolution(context: context, entry: entry, settings: composed.tree)
      .resolve(for: node, secretsDirectory: secretsDirectory)
    addHostKey(to: &node, secretsDirectory: secretsDirectory, report: &record.report)
    node.deliveries = DeliveryResolution.mergeDeliveries(of: node, report: &record.report)
    record.report.merge(PowerCheck(node, settings: composed.tree, secrets: context.fleet.secrets).report)
    return (node, record)
  }

  // MARK: The node's own settings

  /// Adds the links, the addresses in unmanaged networks, and the sysctl settings that these addresses need.
  private func addNetwork(to node: inout Node) {
    let network = LinkResolution(networks: context.fleet.networks)
    node.links = network.resolveLinks(of: composed)
    node.unmanagedAddresses = network.resolveUnmanagedAddresses(of: entry)
    if !context.fleet.hasOwnFlake { UnmanagedNetworks.allowEarlyBinding(on: &node) }
  }

  /// Adds the disk layout, or the user's disko file with the files that it imports.
  private func addDisks(to node: inout Node, record: inout ResolutionRecord) {
    let decoder = DiskDecoder(settings: composed.tree, secrets: context.fleet.secrets)
    node.disk = decoder.decodeLayout(allowingUnknownHardware: context.awaitsHardware)
    node.disk?.isForNixOS = composed.isNixOS
    node.ownDisks = decoder.decodeDiskoFile(inFlake: context.profiles.ownFlake)
    guard !context.fleet.hasOwnFlake, let path = node.ownDisks?.file,
      let text = includedFiles.readFile(at: path, describedAs: "disko file", record: &record)
    else { return }
    let module = includedFiles.readModule(at: path, record: &record)
    node.ownDisks?.text = text
    node.ownDisks?.module = module.files.count > 1 ? module : nil
  }

  /// Reads and adds the NixOS modules that `nix` names, and the hardware report that `facter` names.
  private func addModulesAndHardware(to node: inout Node, record: inout ResolutionRecord) {
    if composed.isNixOS, let paths = composed.tree[NodeKeys.nix]?.elements {
      node.ownModules = paths.compactMap(\.sourcedText).map {
        includedFiles.readModule(at: $0, record: &record)
      }
    }
    if let path = composed.tree[NodeKeys.facter] {
      node.hardware = includedFiles.readHardwareReport(at: path, record: &record)
    }
  }

  /// Adds root's password at the console, and the delivery of the secret that it comes from.
  private func addConsolePassword(to node: inout Node, secretsDirectory: TargetPath, report: inout Report) {
    let resolution = ConsolePasswordResolution(
      settings: composed.tree, secrets: context.fleet.secrets, secretsDirectory: secretsDirectory)
    guard let (password, delivery) = resolution.resolve(for: node, report: &report) else { return }
    node.access.consolePassword = password
    if let delivery { node.deliveries.append(delivery) }
  }

  // MARK: Services and what follows from them

  /// Adds the resolved services and their deliveries to the node, and their findings to the record.
  private func add(_ resolved: ResolvedNodeServices, to node: inout Node, record: inout ResolutionRecord) {
    node.services = resolved.services
    node.deliveries += resolved.deliveries
    record.report.merge(resolved.report)
    record.doubtfulServices = resolved.doubtfulServices
    record.needsDraft = resolved.needsDraft
  }

  /// Tells the disk layout how much space the services need, for each state directory that declares a size.
  private func addStateSizes(to node: inout Node) {
    var sizes: [DiskRequest.State] = []
    for state in node.services.flatMap(\.state) {
      guard let size = state.size, let path = TargetPath(state.hostPath.value) else { continue }
      sizes.append(DiskRequest.State(path: path, size: size))
    }
    node.disk?.state = sizes.sorted { $0.path < $1.path }
  }

  /// Reports the data that no backup saves, and adapts the node's backup job to the fleet's clusters.
  private func configureBackup(to node: inout Node, evaluation: Evaluation, report: inout Report) {
    report.merge(BackupCheck(node, in: context).report)
    report.merge(DisposablePathCheck(node: node).report)
    guard let backup = ClusterBackup(node, in: evaluation) else { return }
    report.merge(backup.report)
    backup.configure(&node)
  }

  /// Returns the accounts that have to be created for these services, sorted by name.
  private func resolveAccounts(of services: [Service]) -> [Account] {
    var accounts: [AccountName: Account] = [:]
    // The user of an existing unit comes with its package.
    for service in services where service.existingUnit == nil {
      if case .account(let name) = service.identity, name.value != .root {
        accounts[name.value] = Account(name: name, home: service.workingDirectory?.value)
      }
    }
    return accounts.values.sorted { $0.name.value.description < $1.name.value.description }
  }

  /// Adds the deliveries of the ssh host key, if the node gets one from the secret store.
  private func addHostKey(to node: inout Node, secretsDirectory: TargetPath, report: inout Report) {
    let resolution = HostKeyResolution(settings: composed.tree, secretsDirectory: secretsDirectory)
    let deliveries = resolution.resolveDeliveries(for: node, report: &report)
    node.deliveries += deliveries
  }
}
