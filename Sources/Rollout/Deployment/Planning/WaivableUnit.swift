public import Diagnostics
internal import FleetModel
internal import SystemdUnits

extension FleetDeployment {
  /// The unit that a word of `--allow-failed` names. As for systemctl, a name without a type is that of a service.
  public func waivableUnit(_ word: String) throws(CommandFailure) -> String {
    guard let unit = UnitName(word) ?? UnitName(word + ".service"), !unit.isTemplate else {
      throw .usage(
        "--allow-failed needs the name of a unit, not \(word)", help: "use, for example: nginx.service")
    }
    if let service = nodes.lazy.compactMap({ $0.services(withUnits: [unit.description]).first }).first {
      throw .usage(
        "--allow-failed cannot waive \(unit), which the profile names in service \(service)",
        help: "repair the service, or leave its node out with --without NODE")
    }
    return unit.description
  }
}
