internal import NodeUnits
internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SystemdUnits

/// The sandbox directives in a service's unit.
struct ServiceSandbox {
  let service: Name
  let directives: [UnitFile.Directive]
  /// Whether a container isolates the service instead of directives.
  let isContainer: Bool

  init(service: Name, directives: [UnitFile.Directive], isContainer: Bool = false) {
    self.service = service
    self.directives = directives
    self.isContainer = isContainer
  }

  /// Creates the sandbox that imagegen generates for a service.
  init(service: Service, compatibility: Compatibility) {
    let directives = Hardening.directives(
      for: service.sandbox, identity: service.identity, ports: service.ports, compatibility: compatibility)
    self.init(service: service.name.value, directives: directives.value ?? [])
  }

  /// Finds the sandbox of a unit on a node. Returns `nil` unless imagegen generates the unit for a service.
  init?(unit: String, on node: Node) {
    guard let service = node.services.first(where: { $0.startedUnits.contains(unit) }) else { return nil }
    switch service.kind {
    case .generated: self.init(service: service, compatibility: node.compatibility)
    case .container: self.init(service: service.name.value, directives: [], isContainer: true)
    case .existing, .files: return nil
    }
  }
}
