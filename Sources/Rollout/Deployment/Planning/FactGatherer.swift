internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The first stage of planning: reads the records and the secret store, and queries the nodes and Nix.
///
/// It works in three rounds, so that `Deployer.plan` can skip the second for a plan that is refused anyway.
struct FactGatherer {
  private(set) var facts: PlanFacts
  private let flake: FleetFlake
  private let progress: ProgressLog

  /// The seconds to wait for switches that a killed run has left running.
  private static let settlingTimeout: Int = 300

  private var fleet: ConnectedFleet { facts.fleet }
  private var options: DeploymentOptions { facts.options }
  private var inspector: ReleaseInspector {
    .init(fleet: fleet, flake: flake, options: options, progress: progress)
  }

  /// Reads the checkout and its records, and selects the nodes.
  init(deployer: Deployer, options: DeploymentOptions, progress: ProgressLog) throws {
    let fleet = deployer.fleet
    var options = options
    // Profiles with errors may not say which nodes share a service.
    if fleet.profileErrors.errors.hasErrors { options.atOnce = .nodes(1) }
    // The hosts of a lab have the clock of the operator's machine.
    if fleet.secrets.isOfLab { options.skippedRules.append(NodeRule.clockSource.rawValue) }
    let checkout = Checkout(
      directory: fleet.profileDirectory, flakeDirectory: fleet.ownFlakeDirectory,
      releaseCommit: fleet.model.release.commit)
    let previous = try PreviousRollout(
      readingFrom: fleet.recordDirectory, isResuming: options.isResuming, suggestions: fleet.suggestions)
    if options.isResuming { options.nodes = options.nodes.filter { previous.record?[$0] != nil } }
    facts = PlanFacts(
      fleet: fleet, options: options, checkout: checkout, runName: deployer.runName.text,
      previousRollout: previous,
      removals: RemovalRecord(readingFrom: fleet),
      nodes: fleet.nodes.filter { options.nodes.contains($0.name) || !$0.groups.isEmpty })
    flake = deployer.flake
    self.progress = progress
  }

  // MARK: Rounds

  /// Runs the first round, which finds out what the nodes run and what they should get. It builds and copies
  /// nothing.
  mutating func gatherNodeState(isOffline: Bool) async throws {
    // No node is contacted while addresses are still those of an example.
    if !isOffline, !NodeStateCheck.placeholderFindings(of: facts.nodes).hasErrors { try await takeSnapshot() }
    facts.trustFindings = try await loadSecrets()
    guard facts.isTrusted else { return }
    if let snapshot = facts.snapshot {
      if options.sendsSecrets { try findReplacedKeysAndSecrets(in: snapshot) }
      await findTargetReleases(for: snapshot)
    }
    if options.isResuming { try requireSameBuild() }
    facts.steps = Planner(facts).makeSteps()
    guard facts.snapshot != nil else { return }
    let previews = await inspector.previewBundles(for: facts.steps)
    for (name, preview) in previews { facts.steps[name]?.bundlePreview = preview }
    facts.lockoutFindings = await inspector.findLockouts(in: facts.steps)
    await queryNodesAffectedByMoves()
  }

  /// Runs the second round, which builds NixOS systems, copies them to the nodes, and dry-runs their
  /// activation.
  mutating func gatherSystemPreviews() async {
    let result = await inspector.previewSystems(for: facts.steps)
    for (name, preview) in result.previews { facts.steps[name]?.addSystemPreview(preview) }
    facts.systemBuildFindings = result.findings
    await queryNodesAffectedByMoves()
  }

  /// Runs the last round, which inspects the data directories, the units and who has access, and collects the warnings of Nix.
  mutating func gatherDataChanges() async {
    if facts.isTrusted, let snapshot = facts.extendedSnapshot {
      let inspector = DataInspector(fleet: fleet, steps: facts.steps)
      var changes = await inspector.findChanges(snapshot: snapshot, searchesFleet: options.goal == .release)
      let restorableData = await inspector.fetchRestorableData()
      changes.inspectionErrors.merge(restorableData.errors) { first, _ in first }
      for (name, state) in restorableData.states {
        let data = facts.steps[name].map { NixOSData(state, of: $0.node.profile, options: options) }
        facts.steps[name]?.nixosData = data
      }
      for directory in changes.copies {
        facts.steps[directory.node]?.copiedDataDirectories.append(directory.path)
      }
      facts.data = changes
      let unitInspector = UnitInspector(fleet: fleet, steps: facts.steps, inspectsHomes: options.keepsHomes)
      for (name, comparison) in await unitInspector.compareUnits() {
        facts.steps[name]?.unitComparison = comparison
      }
      for (name, comparison) in await AccessInspector(fleet: fleet, steps: facts.steps).compareReleases() {
        facts.steps[name]?.access = comparison
      }
    } else {
      facts.data = DataChanges()
    }
    facts.nixWarnings = await flake.nixWarnings
  }

  // MARK: Nodes

  /// Queries the nodes' state, and discards the record of the last rollout if their history is newer.
  private mutating func takeSnapshot() async throws {
    var snapshot = await queryUntilSettled(nodesToQuery)
    await queryWithSpareInstaller(failingIn: .installer, updating: &snapshot)
    if options.goal == .release, options.skippedRules.contains(NodeRule.edit.rawValue) {
      await queryWithSpareInstaller(failingIn: .release, updating: &snapshot)
    }
    facts.snapshot = snapshot
    facts.extendedSnapshot = snapshot
    let checkout = facts.checkout
    try facts.previousRollout.discardIfOutdated(snapshot: snapshot, checkout: checkout)
  }

  /// The nodes whose state the plan needs.
  private var nodesToQuery: [FleetNode] {
    guard options.goal == .rollback, options.rollbackDestination == .beforeLastRollout,
      !NodeStateCheck.placeholderFindings(of: fleet.nodes).hasErrors
    else { return facts.nodes }
    // Any node may be the only one that knows the last rollout.
    return fleet.nodes.filter { !options.excludedNodes.contains($0.name) || !$0.groups.isEmpty }
  }

  /// The nodes whose files the plan must know to be intact, because they may get a release.
  private var comparingNodes: Set<Name> { options.goal == .release ? Set(options.nodes) : [] }

  /// Queries the nodes, and waits for the switches that a killed run of this operator has left running.
  private func queryUntilSettled(_ nodes: [FleetNode]) async -> FleetSnapshot {
    var snapshot = FleetSnapshot()
    var pendingNodes = nodes
    _ = await Deadline(seconds: Self.settlingTimeout).poll(isEager: true) { () -> Bool? in
      snapshot.merge(
        await FleetSnapshot(
          querying: pendingNodes, comparingFilesOn: comparingNodes, shell: fleet.shell, progress: progress))
      pendingNodes = pendingNodes.filter { node in
        snapshot[node.name]?.isBusy == true && snapshot[node.name]?.status?.lease?.run == facts.runName
      }
      return pendingNodes.isEmpty ? true : nil
    }
    return snapshot
  }

  /// Queries the nodes whose installer or release (`part`) is damaged again, with this machine's copy of the installer.
  ///
  /// A damaged release then counts as absent, and its units as those of a host that was set up by hand.
  private mutating func queryWithSpareInstaller(
    failingIn part: NodeFault.Part, updating snapshot: inout FleetSnapshot
  ) async {
    let indices = facts.nodes.indices.filter { snapshot.stateError(of: facts.nodes[$0].name)?.part == part }
    let prerequisites = NodePrerequisites.load(for: indices.map { facts.nodes[$0] }, store: fleet.secrets)
    for index in indices {
      // Without an installer, the first answer stands.
      let installer = try? prerequisites[facts.nodes[index].name]?.get().installer
      facts.nodes[index].spareInstaller = installer ?? []
      facts.nodes[index].isDamaged = part == .release
    }
    let nodes = indices.map { facts.nodes[$0] }
    snapshot.merge(await FleetSnapshot(querying: nodes, comparingFilesOn: comparingNodes, shell: fleet.shell))
  }

  /// Queries the unselected nodes that a moving service or a new address concerns, and adds the answers to `facts`.
  private mutating func queryNodesAffectedByMoves() async {
    let unqueriedNodes = fleet.nodes.filter { node in
      facts.extendedSnapshot?.answers[node.name] == nil && !options.excludedNodes.contains(node.name)
        && node.placeholderAddresses.isEmpty
    }
    guard !unqueriedNodes.isEmpty else { return }
    let moves = Planner(facts).moves()
    let affectedNodes = unqueriedNodes.filter { moves.concerns($0.name) }
    let snapshot = await FleetSnapshot(querying: affectedNodes, shell: fleet.shell, progress: progress)
    facts.extendedSnapshot?.merge(snapshot)
  }

  // MARK: Secrets

  /// Loads the nodes' secrets from the store. Returns errors if this checkout may not change the nodes in any
  /// way.
  private mutating func loadSecrets() async throws -> Report {
    // Without a snapshot there is nothing to compare, so nothing is decrypted.
    var store = facts.nodes.readContents(of: fleet.secrets, decrypts: facts.snapshot != nil)
    // One damaged secret must not block a rollback.
    if let error = facts.nodes.loadSecrets(from: store), options.sendsSecrets { throw error }
    guard let snapshot = facts.snapshot else { return Report() }

    var keys = try CheckoutKeys(fleet.secrets)
    keys.isDowngrade = options.allowsDowngrade
    var report = keys.trustFindings(for: facts.nodes, snapshot: snapshot, suggestions: fleet.suggestions)
    if options.sendsSecrets, !options.allowsDowngrade {
      report.merge(UncommittedFiles(of: fleet.secrets).report)
    }
    guard !report.hasErrors, !options.secrets.restored.isEmpty else { return report }

    let reader = NodeSecretReader(nodes: facts.selectedNodes, snapshot: snapshot, fleet: fleet)
    guard !reader.report.hasErrors else { return reader.report }
    for name in options.secrets.restored.sorted() {
      store.restore(try await reader.fetchPreviousValues(of: name, store: store))
    }
    if let error = facts.nodes.loadSecrets(from: store) { throw error }
    return report
  }

  /// Finds the replaced keys and the removed secrets that the selected nodes still have.
  private mutating func findReplacedKeysAndSecrets(in snapshot: FleetSnapshot) throws {
    let handover = try KeyHandover(of: facts.selectedNodes, snapshot: snapshot, fleet: fleet)
    facts.keyHandover = handover
    facts.removedSecrets = RemovedSecrets.find(
      on: facts.selectedNodes, snapshot: snapshot, store: fleet.secrets)
    handover.assignAuthorityFiles(to: &facts.nodes, isTrustRollout: options.secrets.sendsOnlyTrustFiles)
  }

  // MARK: Releases

  /// Finds the releases that are not in the output directory: NixOS systems, and the targets of a rollback.
  private mutating func findTargetReleases(for snapshot: FleetSnapshot) async {
    switch options.goal {
    case .release:
      facts.releaseFindings = await inspector.evaluateSystems(of: &facts.nodes, snapshot: snapshot)
    case .rollback:
      let resolver = RollbackResolver(fleet: fleet, snapshot: snapshot)
      let result = await resolver.resolveTargets(
        options: options, previousRollout: facts.previousRollout.record)
      facts.rollbackTargets = result.targets
      facts.releaseFindings = result.findings
    case .secrets, .upgrade, .restart: break
    }
  }

  /// Throws if a node's release differs from the one in the rollout that is being resumed.
  private func requireSameBuild() throws {
    for node in facts.selectedNodes {
      guard let release = node.release, release.digest != facts.previousRollout.record?[node.name]?.digest
      else { continue }
      throw CommandFailure(
        status: .findings, message: "\(node.name) was built again since that rollout",
        help: "run `\(fleet.suggestions.command(.deploy, "--yes"))` to roll out the new build")
    }
  }
}
