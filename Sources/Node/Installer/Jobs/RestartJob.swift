internal import Bundles
internal import InstallerCalls

/// `restart`: restarts units of the active release, together with the units that require them.
struct RestartJob {
  let context: InstallerContext
  let units: [String]
  let activationOptions: ActivationOptions

  func run() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      let release = try context.releases.requireActive()
      try context.releases.requireNoPendingConfirmation()
      if let unknown = units.first(where: { !release.units.names.contains($0) }) {
        throw InstallerError(.units, "\(release.title) has no unit \(unknown)")
      }
      try OneWayHolds(tree: context.tree).requireStartable(units, of: release, options: context.options)
      let unitFiles = release.units.filter { units.contains($0.name) }.map { $0.definition.name }
      context.unsettledUnits.add(restarts: UnitTable(release.manifest.units).effect(on: unitFiles).restarts)
      return Activation(context: context, options: activationOptions).ensureRunning(release)
    }
  }
}
