internal import Bundles
internal import InstallerCalls

/// Predicts what leaving a release does to the host, for the plans of both installations and rollbacks.
struct SwitchEffects {
  let context: InstallerContext
  let old: InstalledRelease?

  private var tree: NodeTree { context.tree }

  /// Adds to a plan what a switch does to units, packages, the kernel and logins.
  func add(_ change: ReleaseChange, leadingTo new: BundleManifest, to plan: inout ReleasePlan) {
    let returning = findReturningUnits(stopping: change.stops, leadingTo: new)
    let masked = context.isRunningSystem ? context.serviceManager.activeUnits(among: new.host.masks) : []
    plan.returningUnits = returning
    plan.restarts = Set(change.restarts + returning).sorted()
    plan.reloads = change.reloads
    plan.stops = Set(change.stops + masked).subtracting(returning).sorted()
    plan.stayingPackages = (old?.manifest.host.packages ?? []).filter { !new.host.packages.contains($0) }
    KernelSettings(tree: tree).describeChanges(
      from: old?.manifest.kernelSettings ?? [], to: new.kernelSettings, in: &plan)
    plan.commands = new.dueFileCommands(after: old?.manifest, hasNewSecrets: false).map {
      $0.joined(separator: " ")
    }
    let oldGrants = old?.manifest.grants ?? Grants([])
    plan.granted = new.grants.gains(over: oldGrants)
    plan.revoked = oldGrants.gains(over: new.grants)
  }

  /// Corrects the plan of a rollback, which leaves the users' own `authorized_keys` as they are.
  func keepOwnKeys(leadingTo new: BundleManifest, in plan: inout ReleasePlan) throws(InstallerError) {
    for login in old?.manifest.logins(notIn: new) ?? [] {
      guard try AuthorizedKeys.hasUnrestrictedKey(for: login, in: tree) else { continue }
      let name = old?.manifest.grant(for: login).text ?? ""
      plan.stayingLogins.append(name)
      plan.revoked.removeAll { $0 == name }
    }
  }

  /// Returns the next release's changes to lines that do not take effect, because `keep` leaves those lines to a daemon.
  func findHeldLines(
    in files: [KeptLines], overwriting overwrittenEntries: [String] = []
  ) throws(InstallerError) -> [KeptLines.Held] {
    var held: [KeptLines.Held] = []
    for file in files {
      guard let recipe = try old?.readRecipe(for: file.path, in: tree),
        try tree.find(file.path)?.kind == .file,
        let content = try tree.read(file.path, limit: FileRecipe.limit)
      else { continue }
      held += file.held(since: recipe, by: content).filter { !overwrittenEntries.contains($0.beginning) }
    }
    return held
  }

  /// Returns the units that the release gives back to the host or to their package, and that restart instead of stopping.
  private func findReturningUnits(stopping: [String], leadingTo new: BundleManifest) -> [String] {
    // A unit that no service names any more keeps running for as long as the release has its package.
    let packageLinks = context.findPackageManager()?.enablingLinks(of: new.host.packages) ?? [:]
    let packageUnits = packageLinks.keys.map(NodePaths.lastComponent).filter(stopping.contains)
    let givenUp = stopping + (old?.manifest.host.masks ?? [])
    return Set(context.hostUnits.load() + packageUnits).sorted().filter { unit in
      givenUp.contains(unit) && !new.host.masks.contains(unit)
    }
  }
}
