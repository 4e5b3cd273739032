public import Diagnostics
internal import FleetModel
public import Pipeline
internal import Profiles
public import SecretStore

extension FleetSelection {
  /// What `imagegen check` reports: findings in the profiles, in what they generate, and in the fleets' stores.
  public func findings(secrets: SecretStores, out: String) throws(CommandFailure) -> Report {
    var report = report
    // The end of support can wait until the profiles load.
    let today = report.hasErrors ? nil : try FleetChecking.today()
    for part in parts {
      let fleet = part.context.fleet
      report.merge(FleetChecking.report(on: part.nodes, in: part.context, today: today))
      report.merge(PrivateInputs.report(on: fleet, secrets: secrets.path, out: out))
      if !fleet.hasOwnFlake { report.merge(secrets.folder(of: fleet.name.value).findings(of: fleet)) }
    }
    return report
  }
}
