internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

/// The help that tells an operator how a service can keep its data when its directory changes.
struct DataTransferAdvice {
  /// The directory that has the data.
  let source: DataChanges.Directory
  /// The directory that the service is about to use.
  let target: DataChanges.Directory
  let service: Service
  let plan: DeploymentPlan
  let fleet: ConnectedFleet

  private static let stateRoot: String = "/var/lib/"

  var text: String { profileAdvice ?? copyAdvice }

  /// The advice to point the service's `state` at the source, or `nil` if no such setting leads there.
  private var profileAdvice: String? {
    guard source.node == target.node, source.path.hasPrefix(Self.stateRoot) else { return nil }
    let instanceSuffixes = service.instances.isEmpty ? [""] : service.instances.map { "/\($0.value)" }
    for state in service.state {
      for suffix in instanceSuffixes
      where target.path == Self.stateRoot + state.path.value + suffix && source.path.hasSuffix(suffix) {
        let path = terminalSafe(String(source.path.dropFirst(Self.stateRoot.count).dropLast(suffix.count)))
        return "give \(service.name.value) `state: {\(state.name.value): {path: \(path)}}`"
      }
    }
    return nil
  }

  /// The advice to copy the data, with a pipeline that stops the service and renames a non-empty target to `*.old`.
  private var copyAdvice: String {
    let suggestions = fleet.suggestions
    let sourcePath = shellWord(source.content.place)
    let targetPath = shellWord(target.content.place)
    let units = unitsToStop.map(shellWord)
    let stopUnits = units.isEmpty ? "" : "systemctl stop \(units.joined(separator: " ")) && "
    let setAside =
      plan.dataChanges.isEmpty(target) ? "" : "mv -T --backup=numbered \(targetPath) \(targetPath).old && "
    let readCommand = suggestions.command(
      running: "\(stopUnits)tar -C \(sourcePath) -cf - .", on: source.node.description)
    let writeCommand = suggestions.command(
      running: "\(setAside)mkdir -p \(targetPath) && tar -C \(targetPath) -xf -", on: target.node.description)
    // Until the source's node is updated, a reboot would start the service there again.
    let isRetryEnough = plan.options.nodes.contains(source.node) || !source.isInUse
    let nextCommand = isRetryEnough ? suggestions.retry : suggestions.command(.deploy)
    return
      "copy it with `\(terminalSafe(readCommand)) | \(terminalSafe(writeCommand))`, then run `\(nextCommand)`"
  }

  /// The units that must stop for the copy to be consistent. If the service had another name, these are the
  /// units that the profile no longer has.
  private var unitsToStop: [String] {
    guard source.isInUse else { return [] }
    let runningUnits = plan.dataChanges.snapshot[source.node]?.status?.services.map(\.unit) ?? []
    let declaredUnits = fleet.nodes.filter { $0.name == source.node }.flatMap(\.services).flatMap(\.units)
    let droppedUnits = runningUnits.filter { !declaredUnits.contains($0) }
    let keepsName = droppedUnits.isEmpty || service.startedUnits.contains(where: runningUnits.contains)
    return keepsName ? service.socketUnits + service.startedUnits : droppedUnits
  }
}
