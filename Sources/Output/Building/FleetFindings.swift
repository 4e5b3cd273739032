public import Diagnostics
internal import FleetModel
public import Pipeline
internal import Profiles
internal import SecretKeeping
public import SecretStore

extension FleetSelection {
  /// What `imagegen check` reports: findings in the profiles, in what they generate, and in the fleets' stores.
  ///
  /// - Parameter isCancelled: Asked before each node. Once it returns `true`, the other nodes are left out.
  public func findings(secrets: SecretStores, out: String, isCancelled: () -> Bool = { false })
    throws(CommandFailure) -> Report
  {
    var report = report
    // The end of support can wait until the profiles load.
    let today = report.hasErrors ? nil : try FleetChecking.today()
    for part in parts {
      let fleet = part.context.fleet
      report.merge(
        FleetChecking.report(on: part.nodes, in: part.context, today: today, isCancelled: isCancelled))
      report.merge(PrivateInputs.report(on: fleet, secrets: secrets.path, out: out))
      guard !fleet.hasOwnFlake else { continue }
      let store = secrets.folder(of: fleet.name.value)
      report.merge(store.findings(of: fleet))
      report.merge(TrackedSecrets(of: store, outputDirectory: "\(out)/\(fleet.name.value)").report)
      report.merge(FleetSecrets(fleet, profiles: part.context.profiles.folder).findings(ofIdentityFor: store))
    }
    return report
  }
}
