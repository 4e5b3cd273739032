internal import Diagnostics
public import FleetModel
internal import SystemdUnits

extension ConnectedFleet {
  /// Returns the node that an argument names as `NODE` or `FLEET/NODE`.
  public func node(named argument: String) throws -> FleetNode {
    if let node = nodes.first(where: { $0.name.description == argument || $0.identity == argument }) {
      return node
    }
    let nearest = Suggestion.nearest(to: argument, in: nodes.prefix(2000).map(\.name.description))
    throw CommandFailure(
      status: .findings, message: "\(name) has no node \(argument)",
      help: nearest.map { "did you mean \($0)?" } ?? "run `\(suggestions.command(.list))` to see its nodes")
  }

  /// Returns the service that an argument names. Throws unless the service has a unit to restart.
  public func restartableService(named argument: String) throws -> Name {
    let services = Set(nodes.flatMap(\.services).filter { !$0.units.isEmpty }.map(\.name))
    if let service = Name(argument), services.contains(service) { return service }
    throw CommandFailure(
      status: .findings, message: "\(name) has no service \(argument) with a unit",
      help: services.isEmpty
        ? "give a service a program or an `existing-unit`" : "use one of: \(services.sorted().listed)")
  }

  /// Returns the unit that a value of `--allow-failed` names. As for systemctl, a name without a type is
  /// that of a service.
  public func waivableUnit(named argument: String) throws -> String {
    guard let unit = UnitName(argument) ?? UnitName(argument + ".service"), !unit.isTemplate else {
      throw CommandFailure.usage(
        "--allow-failed needs the name of a unit, not \(argument)", help: "use, for example: nginx.service")
    }
    if let service = nodes.lazy.compactMap({ $0.services(withUnits: [unit.description]).first }).first {
      throw CommandFailure.usage(
        "--allow-failed cannot waive \(unit), which the profile names in service \(service)",
        help: "repair the service, or leave its node out with --without NODE")
    }
    return unit.description
  }
}
