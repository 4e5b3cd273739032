internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Deploys bundles to a distribution, through `imagegen-install`.
struct BundleDriver: ReleaseDriver {
  /// Returns the node's name and the release keys, if it lacks them. Keys go only where there are none,
  /// because only the operator may change whom a node trusts.
  func initialFiles(for node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites)
    -> [NodePrerequisites.File]
  {
    // The pinned host key says which node a bare machine is, whatever its provider has named it.
    let nameFile = NodePrerequisites.File(
      path: "/etc/imagegen/node", bytes: Array((node.identity + "\n").utf8))
    return (answer.status?.release == nil ? [nameFile] : [])
      + (answer.hasKeys ? [] : prerequisites.releaseKeys)
  }

  /// Returns `nil`, because Nix does not build bundles.
  func evaluateRelease(of node: Name, in flake: FleetFlake) -> BuiltRelease? { nil }

  /// Reports an error if the output directory has no bundle for the node.
  func checkBuiltRelease(of node: FleetNode, suggestions: CommandSuggestions) -> Report {
    guard node.release == nil else { return Report() }
    return node.finding(
      RolloutRules.secrets, message: "has no bundle in the output directory",
      help: "run `\(suggestions.command(.build))`")
  }

  /// Asks the installer for the releases that the node can roll back to. Returns `nil` if that fails.
  func fetchKeptReleases(
    on node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites?, shell: NodeShell
  ) async -> [RollbackTarget]? {
    let installer = prerequisites.flatMap { $0.replacesInstaller(of: answer) ? $0.installer : nil }
    return try? await shell.keptBundles(asking: installer ?? [], on: node.host)
  }

  /// Asks the installer that would install the release for a dry run. The node's current installer may be
  /// older, and would refuse what is new in a manifest.
  func fetchPreview(
    of step: DeploymentStep, options: DeploymentOptions, prerequisites: NodePrerequisites?, shell: NodeShell
  ) async -> NodePreview? {
    guard let answer = step.answer, answer.status?.isInterrupted != true, step.node.release?.isSigned == true,
      let header = try? step.node.release?.readBundleHeader()
    else { return nil }
    var query = NodePreview.Question(
      head: header, options: options.installerArguments(for: step) + answer.attestationArguments)
    if let prerequisites {
      if prerequisites.replacesInstaller(of: answer) { query.installer = prerequisites.installer }
      if !answer.hasKeys || !answer.trust.trusted.isDisjoint(with: prerequisites.previousKeyIDs) {
        query.keys = prerequisites.releaseKeys.map(\.bytes)
      }
    } else {
      // The node must manage with its own installer and keys.
      guard let version = answer.installerVersion, version >= NodePrerequisites.installerVersion,
        answer.hasKeys
      else { return nil }
    }
    return try? await shell.preview(query, on: step.node.host)
  }

  func beginRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> (waiting: [String], outcome: NodeShell.Outcome)
  {
    try await context.shell.beginRestore(of: names, run: context.runName.text, on: node.host)
  }

  func finishRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> NodeShell.Outcome
  {
    try await context.shell.finishRestore(of: names, run: context.runName.text, on: node.host)
  }

  func makeUpdater(for request: UpdateRequest) -> any NodeUpdater {
    BundleUpdater(request: request)
  }
}
