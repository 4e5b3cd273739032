import Diagnostics
public import FleetModel
import SystemdUnits

/// The target through which a unit asks, at each of its starts, for the units that require it: docs/decisions.md.
struct DependantsTarget {
  static let suffix: String = "-dependants.target"
  static let templateSuffix: String = "-dependants@.target"

  let name: String
  private let owner: String
  private let dependants: [NodePlan.Edge]
  /// The unit of a NixOS module gets no drop-in, so the target states both dependencies from its own side.
  private var attachesItself: Bool = false

  /// `nil` if nothing requires the service.
  init?(of service: Service, _ plan: NodePlan) {
    self.init(service.dependantsTarget, of: service.startedUnits, plan)
    attachesItself = service.existingUnit != nil && plan.node.target.isNixOS
  }

  init?(ofJoinOf service: Service, _ plan: NodePlan) {
    self.init(service.joinDependantsTarget, of: [service.joinUnit], plan)
  }

  /// Creates the target of a wait, which is a template if the wait is one.
  init(ofWait wait: ServiceHealthWait, requesting dependant: NodePlan.Edge) {
    name = wait.dependantsTarget
    owner = wait.unitFileName
    dependants = [dependant]
  }

  /// The instances of a template have the same dependants.
  private init?(_ name: String, of units: [String], _ plan: NodePlan) {
    guard let first = units.first, let dependants = plan.dependants[first] else { return nil }
    (self.name, owner, self.dependants) = (name, first, dependants)
  }

  static func all(of service: Service, _ plan: NodePlan) -> [UnitFile] {
    [Self(of: service, plan), Self(ofJoinOf: service, plan)].compactMap { $0?.file }
  }

  /// Without the order, systemd would also ask for the target when the restart delay begins, which ends that delay.
  func request(in lines: inout UnitLines) {
    let unit = name.replacing("@.", with: "@%i.")
    for key in ["Wants", "After"] { lines.add(key, unit, dependants[0].origin) }
  }

  var file: UnitFile {
    var lines: UnitLines = UnitLines()
    let origin: Origin = dependants[0].origin
    lines.addText("Description", "Units that require \(owner)", origin)
    // By default a target comes after what it wants, which would be a cycle.
    lines.add("DefaultDependencies", "no", origin)
    lines.add("ConditionPathExists", "!/", origin)
    for edge in dependants { lines.add("Wants", edge.unit, edge.origin) }
    var install: UnitLines = UnitLines()
    if attachesItself {
      lines.add("Before", owner, origin)
      install.add("WantedBy", owner, origin)
    }
    return UnitFile(
      name: name,
      comments: [NodeUnits.comment, "It is always skipped, so that every start asks for these units again."],
      sections: [UnitFile.Section("Unit", lines.directives), UnitFile.Section("Install", install.directives)]
        .filter { !$0.directives.isEmpty })
  }
}

extension ServiceHealthWait {
  /// The file of the target through which the wait asks for the waiting service again.
  public var dependantsTarget: String {
    unitStem + (isTemplate ? DependantsTarget.templateSuffix : DependantsTarget.suffix)
  }
}

extension Service {
  public var dependantsTarget: String { name.value.description + DependantsTarget.suffix }
  public var joinDependantsTarget: String { "\(name.value)-cluster-join" + DependantsTarget.suffix }
}
