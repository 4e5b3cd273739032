internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import SystemdUnits

/// A unit's definition before and after a step.
struct UnitChange: Sendable {
  let unit: String
  /// The definition that systemd has loaded, or `nil` for a new unit.
  let active: UnitDefinition?
  /// The definition after the step, or `nil` if the step removes the unit.
  let next: UnitDefinition?

  /// The names of the drop-ins that a release brings: imagegen's own, and the one that NixOS writes.
  private static let releaseDropIns: Set<String> = ["imagegen.conf", "overrides.conf"]

  /// Returns the changes of units, given what the node has said about them.
  static func all(of units: [String], in step: DeploymentStep, definitions: UnitDefinitions) -> [UnitChange] {
    let shipped = step.nextUnitDirectory == nil ? shippedDefinitions(of: step.node.profile) : definitions.next
    return units.map { unit in
      let active = definitions.active[unit]
      guard !step.stoppedUnits.contains(unit) else {
        return UnitChange(unit: unit, active: active, next: nil)
      }
      // The unit of a package, and the drop-ins of the host, stay as they are.
      var next = active ?? UnitDefinition()
      next.dropIns = next.dropIns.filter { !releaseDropIns.contains($0.key) }
      next.file = shipped[unit]?.file ?? next.file
      next.dropIns.merge(shipped[unit]?.dropIns ?? [:]) { _, new in new }
      return UnitChange(unit: unit, active: active, next: next)
    }
  }

  /// Whether the unit runs containers that do not end with it, before the step.
  var sparedContainers: Bool { active.map { UnitText.leavesContainersRunning($0.text) } ?? false }

  /// Whether the unit's containers do not end with it, after the step. A removed unit stops as it was defined.
  var sparesContainers: Bool { next.map { UnitText.leavesContainersRunning($0.text) } ?? sparedContainers }

  /// Returns the files that a node's bundle has for the units of its services, by unit.
  private static func shippedDefinitions(of node: Node) -> [String: UnitDefinition] {
    var texts: [String: String] = [:]
    for file in NodeUnits.units(for: node).value ?? [] { texts[file.name] = file.text }
    for file in NodeUnits.dropIns(for: node).value ?? [] {
      texts[BundleManifest.Unit.dropIn(of: file.name)] = file.text
    }
    for file in node.services.flatMap(\.files) {
      let path = file.path.value.relative
      guard case .text(let text) = file.content, path.hasPrefix(ReleaseChange.unitFolder) else { continue }
      texts[String(path.dropFirst(ReleaseChange.unitFolder.count))] = text.value
    }
    var definitions: [String: UnitDefinition] = [:]
    for service in node.services {
      for unit in service.startedUnits {
        for (path, text) in texts {
          let parts = path.split(separator: ".d/").map(String.init)
          guard let owner = parts.first, let name = parts.last, owner == unit || owner == service.unitFileName
          else { continue }
          definitions[unit, default: UnitDefinition()].addFile(named: name, text: Array(text.utf8))
        }
      }
    }
    return definitions
  }
}

extension DeploymentStep {
  /// The node's directory with the units of its next release, or `nil` if the node does not have that release yet.
  var nextUnitDirectory: String? {
    node.system.isWholeSystem || rollbackTarget != nil ? targetRelease?.unitDirectory : nil
  }
}
