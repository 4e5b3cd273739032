public import Artifacts
public import Bundles
internal import Diagnostics
public import FleetModel
public import NodeDescriptions

extension NodeUnits {
  /// Describes a node's units. They do not read their own unit files yet, which only the generator of the files knows.
  public static func describe(_ table: UnitTable, of node: Node) -> [NodeDescription.Unit] {
    let services = Dictionary(node.services.filter { !$0.isFilesOnly }.map { ($0.unitFileName, $0) }) {
      first, _ in
      first
    }
    return table.units.map { row in
      var unit = NodeDescription.Unit(name: row.name, role: row.role)
      unit.instances = row.instances
      unit.isEnabled = row.isEnabled
      unit.isExisting = row.isExisting
      unit.requires = row.conduct?.requires ?? []
      unit.reads = (row.conduct?.reads ?? []).map { "/" + $0 }
      unit.canReload = row.conduct?.reloads != nil
      unit.reloads = (row.conduct?.reloads ?? []).map { "/" + $0 }
      guard let service = services[row.name] else { return unit }
      unit.sockets = unit.canReload ? service.ports.map { socket(of: $0, on: node) }.sorted() : []
      unit.followingTasks = service.tasks.filter { $0.trigger == .afterRollout }.map {
        "\(service.name.value).\($0.name)"
      }
      return unit
    }
  }

  /// Returns what a change means for each unit file that has a purpose other than to keep running.
  public static func purposes(ofUnitsOn node: Node) -> [String: ChangeMeaning] {
    var words: [String: String] = [
      MountWatchUnit.fileName: "changes how services start when their mounts are back",
      ClusterHealthTarget.name: "changes whether a boot checks the cluster's health",
    ]
    for step in node.target.isNixOS ? steps(on: node) : [] {
      words[step] = "changes first-boot steps, which a switch does not restart"
    }
    for service in node.services {
      let name = service.name.value
      let targets = [service.dependantsTarget, service.joinDependantsTarget]
      for target in targets + service.declaredHealthWaits.map(\.dependantsTarget) {
        words[target] = "changes which services start along with one that they require"
      }
      for wait in service.healthWaitUnitFiles {
        words[wait] = "changes what the next start of \(name) waits for"
      }
      for task in service.tasks {
        guard let schedule = task.schedule else { continue }
        for suffix in [".service", ".timer"] {
          words[service.unitName(of: task) + suffix] = "runs task \(name).\(task.name) at \(schedule.value)"
        }
      }
    }
    return words.mapValues { ChangeMeaning(.content, $0) }
  }

  private static func socket(of port: Port, on node: Node) -> String {
    let address = node.allAddresses.first { $0.network.name.value == port.network?.value }
    let numbers = PortSet.Member(port).text
    return "\(port.transport.rawValue) \(numbers)" + (address.map { " at \($0.address.value)" } ?? "")
  }
}
