internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `status`: shows the active release and the state of the node. It does not wait for the lock.
struct StatusJob {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }
  private var console: Console { context.console }

  func run() throws(InstallerError) {
    let state = try NodeState(context: context)
    if context.options.isJSON {
      console.printResult(StatusDocument(context: context).make(from: state).json)
    } else {
      printReleases(in: state)
    }
    if let keys = state.keys { printKeys(keys) }
    logWarnings(about: state)
  }

  /// Prints the active release with its skipped rules, and the IDs of the previous and staged ones.
  private func printReleases(in state: NodeState) {
    guard let active = state.active else { return console.printResult("no release is installed") }
    console.printResult("active: \(active.title), sequence \(active.manifest.sequence), \(active.id)")
    if !active.skippedRules.isEmpty {
      console.printResult("waived: \(active.skippedRules.joined(separator: " "))")
    }
    if let id = state.previousID { console.printResult("before: \(id)") }
    if let id = state.stagedID { console.printResult("staged: \(id)") }
  }

  /// Prints the trusted and revoked keys as text, or warns that they cannot be read.
  private func printKeys(_ keys: InstallerStatus.Keys) {
    if let problem = keys.problem { return console.log(.warning, "cannot read the trusted keys: \(problem)") }
    guard !context.options.isJSON else { return }
    let threshold = keys.threshold > 1 ? "; \(keys.threshold) must sign" : ""
    console.printResult(
      "trusted keys: \(keys.trusted.isEmpty ? "none" : keys.trusted.joined(separator: " "))\(threshold)")
    console.printResult(
      "revoked keys: \(keys.revoked.isEmpty ? "none" : keys.revoked.joined(separator: " "))")
  }

  /// Logs idle units, lost kernel settings, a pending confirmation, the lease, and any other run.
  private func logWarnings(about state: NodeState) {
    for unit in state.idleUnits { console.log(.warning, "\(unit.name) is \(unit.state)") }
    for setting in state.lostSettings { console.log(.warning, setting.text) }
    if let confirmation = state.confirmation, state.otherRun != .running {
      console.log(
        .warning,
        """
        the release is not confirmed: in \(confirmation.remainingSeconds(in: tree)) s this node rolls back, \
        unless you run `imagegen-install confirm \(confirmation.releaseID.prefix(InstalledRelease.shortIDLength))`
        """)
    }
    if let lease = state.lease { console.log(.info, lease.busyError(calls: tree.calls).message) }
    switch state.otherRun {
    case .ended: break
    case .interrupted: console.log(.warning, "a run was interrupted; run `imagegen-install recover`")
    case .running: console.log(.info, "another imagegen-install is changing this node")
    case .unknown:
      console.log(
        .warning, "another run is in progress or was interrupted; run `status` as root to see which")
    }
  }
}
