public import Artifacts
internal import Bundles
public import FleetModel

/// What changes mean for the units of a node.
extension NodeUnits {
  /// What a changed unit file means.
  ///
  /// - Parameter file: Its name, or `NAME.d/DROP-IN`.
  public static func meaning(ofUnit file: String, _ kind: FileChange.Kind, on node: Node) -> ChangeMeaning {
    let parts = file.split(separator: "/")
    let isDropIn = parts.count > 1 && parts[0].hasSuffix(".d")
    let name = isDropIn ? String(parts[0].dropLast(2)) : file
    let units = running(name, on: node)
    if node.services.contains(where: { $0.replacedUnits.contains { $0.value == name } }) {
      return ChangeMeaning(.restart, "stops and masks \(name)")
    }
    if name.hasSuffix(DependantsTarget.suffix) || name.hasSuffix(DependantsTarget.templateSuffix) {
      return ChangeMeaning(.content, "changes which services start along with one that they require")
    }
    if name == MountWatchUnit.fileName {
      return ChangeMeaning(.content, "changes how services start when their mounts are back")
    }
    if name == ClusterHealthTarget.name {
      return ChangeMeaning(.content, "changes whether a boot checks the cluster's health")
    }
    if let service = node.services.first(where: { $0.healthWaitUnitFiles.contains(name) }) {
      return ChangeMeaning(.content, "changes what the next start of \(service.name.value) waits for")
    }
    for service in node.services {
      for task in service.tasks
      where [".service", ".timer"].contains(where: { service.unitName(of: task) + $0 == name }) {
        guard let schedule = task.schedule else { continue }
        return ChangeMeaning(.content, "runs task \(service.name.value).\(task.name) at \(schedule.value)")
      }
    }
    let meaning: ChangeMeaning? =
      switch kind {
      case .changed where name == BundleManifest.Unit.firewall: .units(reloads: units)
      case .changed where node.target.isNixOS && steps(on: node).contains(name):
        ChangeMeaning(.content, "changes first-boot steps, which a switch does not restart")
      case _ where isDropIn: restarting(units, on: node)
      case .changed, .mode: restarting(units, on: node)
      case .added: .units(starts: units)
      case .removed: .units(stops: units)
      }
    return meaning ?? ChangeMeaning(.restart, "\(name) changes")
  }

  /// A restart is not all where a task completes the change, as one does that gives stored data more replicas.
  private static func restarting(_ units: [String], on node: Node) -> ChangeMeaning? {
    guard let restart = ChangeMeaning.units(restarts: units) else { return nil }
    let tasks = node.services.filter { $0.startedUnits.contains(where: units.contains) }.flatMap { service in
      service.tasks.filter { $0.trigger == .afterRollout }.map { "\(service.name.value).\($0.name)" }
    }
    guard !tasks.isEmpty else { return restart }
    let named = (tasks.count == 1 ? "task " : "tasks ") + tasks.joined(separator: ", ")
    return .all([restart, ChangeMeaning(.restart, "needs \(named) after the rollout")])
  }

  /// Units that run from a file: itself, or the instances of a template. A template that the node no longer has is
  /// written as systemctl(1) takes it: `worker@*.service`.
  private static func running(_ file: String, on node: Node) -> [String] {
    guard let at = file.firstIndex(of: "@"), file[file.index(after: at)...].first == "." else {
      return [file]
    }
    let service = node.services.first { $0.unitFileName == file }
    return service?.startedUnits ?? [file[...at] + "*" + file[file.index(after: at)...]]
  }

  /// The steps of the first boot as data: the units run imagegen-install, which reads them.
  public static let firstBootFile = "/etc/imagegen/first-boot.json"

  /// What a changed file of services or first-boot steps means.
  public static func meaning(
    ofFile path: TargetPath, _ kind: FileChange.Kind, on node: Node
  ) -> ChangeMeaning {
    let inputs = ServiceInputs(node)
    let readers = node.services.filter { inputs[$0].contains(path) }
    let reloads = { (service: Service) in service.reloadedPaths?.contains(path) == true }
    let meanings = [
      restarting(readers.filter { !reloads($0) }.flatMap(\.startedUnits), on: node),
      .units(reloads: readers.filter(reloads).flatMap(\.startedUnits)),
      SystemFileMeaning.meaning(of: path.description),
    ]
    if let meaning = ChangeMeaning.all(meanings.compactMap(\.self)) { return meaning }
    if let owner = readers.first {
      return ChangeMeaning(.content, "a file of \(owner.name.value), which has no unit")
    }
    if path.description == firstBootFile || path == node.clusterConfig?.path.value {
      return ChangeMeaning(.content, "changes what first-boot steps do, which run once")
    }
    return ChangeMeaning(
      .content, kind == .removed ? "the node no longer has \(path)" : "no service reads \(path)")
  }

  /// Whether imagegen begins a file of the node with comments of its own. It adds none to users' text, and JSON has none.
  public static func hasHeader(_ path: TargetPath, on node: Node) -> Bool {
    for service in node.services {
      if service.replacedUnits.contains(where: {
        "/" + ReleaseChange.unitFolder + $0.value == path.description
      }) {
        return false
      }
      for file in service.files where file.pathInRelease == path {
        switch file.content {
        case .toml, .environment: return !file.isMadeOnNode
        case .json, .text: return false
        }
      }
    }
    return path.description != firstBootFile
  }
}
