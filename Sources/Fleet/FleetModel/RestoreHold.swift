internal import Diagnostics

/// The services of a newly installed NixOS node that wait until its data is restored or given up.
public struct RestoreHold: Sendable {
  /// The services whose data a restore brings back, and those that depend on them.
  public let heldServices: [Service]
  /// The services that start nevertheless, because a restore task requires them or their peers have their data.
  public let runningServices: [Service]
  /// The running services whose data a restore task loads.
  public let databases: [Service]

  /// Returns `nil` if the node does not run NixOS, or has no data to restore.
  public init?(of node: Node) {
    guard node.target.isNixOS else { return nil }
    let scopes = node.restoreScopes
    let owners = node.owners(ofDirectories: scopes.flatMap(\.directories))
    let databaseNames = Set(scopes.flatMap(\.databases).map(\.name.value))
    guard !owners.isEmpty || !databaseNames.isEmpty else { return nil }

    let required = Set(scopes.flatMap(\.running))
    runningServices = node.services.filter { service in
      let isNeeded = node.getsDataFromPeers(service) || required.contains(service.name.value)
      return service.isSSHServer || isNeeded && !owners.contains(service.name.value)
    }
    let runningNames = Set(runningServices.map(\.name.value))
    let heldNames = node.addingDependents(to: owners.union(databaseNames)).subtracting(runningNames)
    heldServices = node.services.filter { heldNames.contains($0.name.value) }
    databases = runningServices.filter { databaseNames.contains($0.name.value) }
  }

  /// Returns the sentence that tells the operator how a newly installed node goes on.
  ///
  /// - Parameter node: The node as a command line names it.
  public static func nextStep(for node: String) -> String {
    "its services with data wait for `\(imagegen: .deploy, node, "--restore")`, "
      + "or for `\(imagegen: .deploy, node, "--start-empty")` if there is nothing to restore"
  }
}

extension Node {
  /// Returns the names of the services that keep data in any of these directories.
  public func owners(ofDirectories directories: [String]) -> Set<Name> {
    Set(services.filter { $0.dataDirectories.contains(where: directories.contains) }.map(\.name.value))
  }

  /// Returns these services together with those of the node that depend on them, directly or indirectly.
  public func addingDependents(to names: Set<Name>) -> Set<Name> {
    let dependents = services.filter { service in
      service.dependencies.contains { !$0.isRemote && names.contains($0.service.value) }
    }
    let extendedNames = names.union(dependents.map(\.name.value))
    return extendedNames == names ? names : addingDependents(to: extendedNames)
  }
}

extension Service {
  /// Whether it is NixOS's sshd, which a rollout needs and therefore never holds back.
  public var isSSHServer: Bool { unit == "sshd.service" }

  /// The unit files that start the service or act on it: its own, its sockets, its first-boot steps, and its waits.
  public var startingUnitFiles: [String] {
    let steps = [join == nil ? nil : joinUnit, setup == nil ? nil : setupUnit].compactMap(\.self)
    return (isFilesOnly ? [] : [unitFileName]) + socketUnits + steps + healthWaitUnitFiles
  }

  /// The timers of its scheduled tasks.
  public var timerUnits: [String] { tasks.filter { $0.schedule != nil }.map { unitName(of: $0) + ".timer" } }
}
