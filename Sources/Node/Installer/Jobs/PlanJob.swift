internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// `plan`: shows what `install` would change, and writes nothing.
struct PlanJob {
  let context: InstallerContext
  let options: InstallOptions
  /// Whether `check` runs afterwards (`--check`).
  let alsoChecks: Bool

  private var console: Console { context.console }

  /// Prints the plan, and then runs the checks if `--check` asks for them.
  func run() throws(InstallerError) -> ExitCode {
    context.releases.startCaching()
    return try IncomingBundle.open(options, in: context) { incoming throws(InstallerError) in
      incoming.warnIfForNixOS()
      do throws(InstallerError) {
        try printPlan(for: incoming)
      } catch {
        guard alsoChecks else { throw error }
        // The findings of the checks may explain the error.
        console.log(.warning, error.message)
      }
      guard alsoChecks else { return .done }
      return try CheckJob(context: context, options: options).check(incoming, warnsOfAbandonedData: false)
    }
  }

  private func printPlan(for incoming: IncomingBundle) throws(InstallerError) {
    let active = try context.releases.loadActive()
    try AbandonedData(context: context, old: active).warn(ifAbandonedBy: incoming)
    if !alsoChecks {
      for finding in try OneWayTaskCheck(incoming: incoming, active: active).check() {
        console.reportWarning(finding)
      }
    }
    var plan = try InstallPlanner(incoming: incoming, active: active).makePlan()
    guard context.options.isJSON else { return printText(of: plan) }
    plan.missing = try findMissingBlobs(of: incoming.bundle.manifest)
    console.printResult(plan.json)
  }

  /// Returns the sorted digests of the files that the node lacks. A shipped directory counts as its index file.
  private func findMissingBlobs(of manifest: BundleManifest) throws(InstallerError) -> [String] {
    let keptBlobs = try context.releases.loadKeptBlobs()
    let missing = manifest.files.filter { file in
      file.tree == nil
        ? keptBlobs.findCopy(of: file) == nil : keptBlobs.findList(withDigest: file.digest) == nil
    }
    return Set(missing.map { $0.digest.description }).sorted()
  }

  private func printText(of plan: ReleasePlan) {
    if let reason = plan.aptObstacle {
      console.log(.warning, "apt cannot tell yet what it would do: " + reason)
    }
    if !plan.isChanged { console.printResult("nothing to change: the release is already active") }
    let sections = [
      ("install package ", plan.packages + plan.dependencies), ("keep package ", plan.stayingPackages),
      ("remove package ", plan.removedPackages), ("override ", plan.overriddenSettings),
      ("set ", plan.returningSettings), ("admit ", plan.granted), ("revoke ", plan.revoked),
      ("add /", plan.added), ("change /", plan.changed), ("remove /", plan.removed),
      ("stop ", plan.stops), ("reload ", plan.reloads), ("restart ", plan.restarts),
      ("leave running the containers of ", plan.containerHosts),
    ]
    for (prefix, names) in sections {
      for name in names { console.printResult(prefix + name) }
    }
    for held in plan.heldLines {
      console.printResult("\(held.stays ? "keep in" : "leave out of") /\(held.path): \(held.line)")
    }
    console.printResult("\(plan.bytes) bytes in \(NodePaths.releases)")
  }
}
