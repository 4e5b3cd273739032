internal import Bundles
internal import InstallerCalls

/// `remove` and `eject`: take imagegen off the host, with or without the services of its release.
struct DepartureJob {
  let context: InstallerContext
  let kind: DeparturePlan.Kind
  let isDryRun: Bool
  let activationOptions: ActivationOptions

  private var tree: NodeTree { context.tree }
  private var console: Console { context.console }
  private var activation: Activation { .init(context: context, options: activationOptions) }
  private var managesRunningUnits: Bool { context.isRunningSystem && context.options.managesUnits }

  /// Takes imagegen off the host and deletes this program, or only prints the plan in a dry run.
  func run() throws(InstallerError) -> ExitCode {
    try context.requireRootUser()
    guard try tree.status("etc/NIXOS") == nil else {
      throw InstallerError(
        .wrongNode, "\(kind.rawValue) does not work on NixOS, where the release is the whole system")
    }
    if isDryRun {
      try printPlan()
      return .done
    }
    var status = ExitCode.done
    if try context.hasStateDirectory() {
      status = try ExclusiveAccess(context: context, departure: kind).run { _ throws(InstallerError) in
        try leaveHost()
      }
    }
    try InstallerFiles(tree: tree).removeProgram()
    console.log(
      .info, kind == .remove ? "imagegen and its services have left this host" : "imagegen has left this host"
    )
    return status
  }

  /// Prints what `remove` or `eject` would do, and throws if it could not begin.
  private func printPlan() throws(InstallerError) {
    try Departure.requireNone(in: tree, except: kind)
    var plan = DeparturePlan()
    if let release = try loadDepartingRelease() {
      switch kind {
      case .remove: plan = try Removal(activation: activation, release: release).makePlan()
      case .eject: plan = try Ejection(activation: activation, release: release).makePlan()
      }
    }
    if context.options.isJSON { return console.printResult(plan.json) }
    for line in plan.lines { console.printResult(line) }
  }

  /// Returns the active release, if any, and throws if `remove` or `eject` cannot run yet.
  private func loadDepartingRelease() throws(InstallerError) -> InstalledRelease? {
    try context.releases.requireNoPendingConfirmation()
    guard let release = try context.releases.loadActive() else { return nil }
    if kind == .remove { try context.hostUnits.requireReadableRecords(mayReset: false) }
    if kind == .eject, managesRunningUnits { try requireFinishedFirstBoot(of: release) }
    return release
  }

  /// Throws if a first-boot step, which runs this program, has not succeeded yet.
  private func requireFinishedFirstBoot(of release: InstalledRelease) throws(InstallerError) {
    for unit in release.units where unit.role == .step && unit.name != BundleManifest.Unit.clusterHealth {
      guard ["activating", "failed"].contains(context.serviceManager.state(of: unit.name)) else { continue }
      throw InstallerError(
        .units, "\(unit.name) has not succeeded yet, and needs this program",
        help: "see why in the `logs` of \(unit.name)")
    }
  }

  /// Begins or resumes `remove` or `eject`, and returns the exit status. It ends even if a unit fails to start.
  private func leaveHost() throws(InstallerError) -> ExitCode {
    let release = try loadDepartingRelease()
    let interrupted = try Departure.load(from: tree)
    var departure = interrupted ?? Departure(kind: kind)
    var unitError: InstallerError?
    if let release {
      DiskReserve(tree: tree).enable()
      if interrupted == nil { try moveWrittenFiles(into: release) }
      try UsedDirectories(tree: tree).recordDirectories(of: release.manifest)
      switch kind {
      case .remove: unitError = try Removal(activation: activation, release: release).run(&departure)
      case .eject: unitError = try Ejection(activation: activation, release: release).run(departure)
      }
      try moveWrittenFiles(into: nil)
    }
    try removeInstallerState(loginFiles: departure.loginFiles)
    guard let unitError else { return .done }
    console.reportActivationError(unitError)
    return .unhealthy
  }

  /// Moves the files that were added to any release's directories into the given release, or onto the host for `nil`.
  private func moveWrittenFiles(into release: InstalledRelease?) throws(InstallerError) {
    let move = WrittenFileMove(in: tree, to: release)
    try move.moveFiles()
    if let error = move.firstError { throw error }
  }

  /// Deletes the stored releases, the files that let the operator log in, and the installer's records.
  private func removeInstallerState(loginFiles: [String]) throws(InstallerError) {
    if kind == .remove {
      context.containerImages.removeUnusedImages(isDeparting: true)
      UnitHolds(context: context).releaseAll()
      try OneWayHolds(tree: context.tree).liftAll()
    }
    try context.confinement.removeReleaseRules()
    let installerFiles = InstallerFiles(tree: tree)
    try installerFiles.removeReleases(for: kind)
    for path in loginFiles where try tree.hasDirectories(above: path) { try tree.remove(path) }
    try CreatedDirectories(tree: tree).removeEmptyDirectories(notNeededBy: nil)
    if managesRunningUnits {
      context.serviceManager.attempt(["daemon-reload"])
      do throws(InstallerError) {
        if !loginFiles.isEmpty { try context.serviceManager.reloadSSH() }
      } catch {
        console.log(.warning, error.message)
      }
    }
    try installerFiles.removeRemainingRecords()
  }
}
