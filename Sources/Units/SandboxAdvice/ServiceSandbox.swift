internal import Diagnostics
public import FleetModel
internal import Hardening
internal import NodeUnits
public import SystemdUnits

/// A service on a node, with the unit that imagegen generates for it and what that unit's sandbox allows.
public struct ServiceSandbox: Sendable {
  public let service: Service
  public let node: Node
  public let unit: UnitFile
  let effective: EffectiveSandbox

  /// Generates the unit of a service. Returns `nil` if imagegen writes none for it.
  public init?(service: Service, on node: Node) {
    guard service.isGenerated,
      let unit = NodeUnits.units(for: service, on: node).value?.first(where: {
        $0.name == service.unitFileName
      })
    else { return nil }
    self.service = service
    self.node = node
    self.unit = unit
    effective = EffectiveSandbox(of: unit)
  }

  /// Finds the service that runs as a unit on a node. Returns `nil` unless imagegen generates that unit.
  public init?(unit: String, on node: Node) {
    guard let service = node.services.first(where: { $0.startedUnits.contains(unit) }) else { return nil }
    self.init(service: service, on: node)
  }

  /// Whether a preset or a dynamic user restricts the program. Podman confines a container by other means.
  var isRestrictive: Bool { service.container == nil && Restriction.all.contains(where: isInForce) }

  var hasDynamicUser: Bool { service.user == nil }

  /// Whether the service lacks HOME, or has one that it cannot write to because its account has no home.
  var lacksHome: Bool {
    // The instances of a template each have their own state, so no single path suits them all.
    !service.setsHome(in: unit.directives(in: "Service")) && service.instances.isEmpty
  }

  /// The state directories in which systemd lets nothing be executed.
  var unexecutableState: [String] {
    let state = ExecutableState(of: service, on: node)
    let section = unit.directives(in: "Service")
    return service.state.map(\.hostPath.value).filter { state.forbidsExecution(in: $0, section: section) }
  }

  /// Returns whether the profile sets a directive under `unit`, where it overrides every exception.
  public func isSetVerbatim(_ directive: String) -> Bool {
    service.rawDirectives.contains { $0.section == "Service" && $0.key == directive }
  }

  /// Returns whether a restriction applies to the service, by a line of its unit or because of its dynamic user.
  public func isInForce(_ restriction: Restriction) -> Bool {
    restriction.isInForce(withValue: unit.values(restriction.directive, in: "Service").last)
      || hasDynamicUser && Hardening.isCancelledByDynamicUser(ProfileChange.exception(lifting: restriction))
  }
}
