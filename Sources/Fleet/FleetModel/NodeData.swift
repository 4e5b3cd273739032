internal import Diagnostics
internal import Encodings

extension Service {
  /// The absolute paths of its `state`, for each instance, and of those `writes` that are for data.
  public var dataDirectories: [String] {
    guard declaresData != false else { return [] }
    let written: [TargetPath] = writablePaths.map(\.value).filter { path in
      path != .root && !files.contains { $0.path.value == path }
    }
    return statePaths.map { "/var/lib/" + $0 } + written.map(\.description).filter(DataPath.isForData)
  }

  /// Whether backups and moves have to take care of its data.
  public var hasData: Bool { hasData(ifDependency: isDependency) }

  /// A package's database names no directory, so a package counts as one if another service depends on it.
  public func hasData(ifDependency isDependency: Bool) -> Bool {
    declaresData ?? (!dataDirectories.isEmpty || isPostgreSQL || (existingUnit != nil && isDependency))
  }

  /// Returns whether the profile accepts that the content of a directory is lost.
  public func mayLose(_ directory: String) -> Bool {
    declaresData == false || disposablePaths.contains { $0.value.description == directory }
  }

  /// Returns the edit with which the profile accepts that the content of a directory is lost.
  public func edit(acceptingLossOf directory: String) -> String {
    "set `may-lose: [\((disposablePaths.map(\.value.description) + [directory]).joined(separator: ", "))]`"
      + " in \(name.value)"
  }

  /// Whether its unit is one of PostgreSQL's, whose data is in no `state`.
  public var isPostgreSQL: Bool {
    existingUnit.map { $0.value.hasPrefix("postgresql.") || $0.value.hasPrefix("postgresql@") } ?? false
  }

  /// The services in which this one may keep data.
  public var possibleDataStores: [Name] { dependencies.map(\.service.value) }

  public var restoreTask: ServiceTask? { tasks.first { $0.trigger == .restore } }

  /// Returns the values that the service and its tasks give to a variable.
  public func values(ofVariable name: String) -> [Sourced<String>] {
    (plainVariables + tasks.flatMap(\.environment)).filter { $0.name.value.description == name }.map(\.value)
  }
}

/// What the `restore` task of one service brings back on a node.
public struct RestoreScope: Sendable {
  public let service: Name
  /// The services that run while the task does.
  public let running: [Name]
  /// The directories that it fills.
  public internal(set) var directories: [String] = []
  /// The services that keep their data in their own way.
  public internal(set) var databases: [Service] = []
}

extension Node {
  /// The names of its services that one of them requires, also through others.
  public func requirements(of service: Name) -> [Name] {
    var (found, open): ([Name], [Name]) = ([], [service])
    while let next = open.popLast() {
      let dependencies: [Dependency] = services.first { $0.name.value == next }?.dependencies ?? []
      let names: [Name] = dependencies.filter { $0.strength == .requires }.map(\.service.value)
      let more: [Name] = services.map(\.name.value).filter { names.contains($0) && !found.contains($0) }
      (found, open) = (found + more, open + more)
    }
    return found
  }

  /// Whether a directory is one of `writes` or inside one, and so stays in use without being named.
  public func writes(around directory: String) -> Bool {
    services.flatMap(\.writablePaths).contains { (directory + "/").hasPrefix("\($0.value)/") }
  }

  /// Whether the service's members on other nodes have its data too.
  public func replicates(_ service: Service) -> Bool {
    service.join != nil || memberships.contains { $0.group.service.value == service.name.value }
  }

  /// Whether the service gets its data from a running cluster when the node is replaced, and so is never restored.
  public func getsDataFromPeers(_ service: Service) -> Bool { mode.value == .join && replicates(service) }

  /// What a restore brings back, in the order in which the tasks run.
  public var restoreScopes: [RestoreScope] { dataScopes { !getsDataFromPeers($0) } }

  /// Divides the data of the included services among the restore tasks. Each service is in one scope at most.
  public func dataScopes(including isIncluded: (Service) -> Bool) -> [RestoreScope] {
    let keepers: [Service] = services.filter { $0.restoreTask != nil }
    guard !keepers.isEmpty else { return [] }
    var scopes: [RestoreScope] = keepers.map { keeper in
      let isDatabase: Bool = keeper.existingUnit != nil && keeper.dataDirectories.isEmpty
      let name: Name = keeper.name.value
      return RestoreScope(service: name, running: requirements(of: name) + (isDatabase ? [name] : []))
    }
    let general: Int = keepers.firstIndex(where: \.isFilesOnly) ?? 0
    let ownData: [Service] = services.filter { $0.declaresData != false && isIncluded($0) }
    for service in ownData {
      let name: Name = service.name.value
      let index: Int =
        scopes.firstIndex { $0.service == name } ?? scopes.firstIndex { $0.running.contains(name) } ?? general
      if service.isFilesOnly || !scopes[index].running.contains(name) {
        let taken: [String] = scopes.flatMap(\.directories)
        scopes[index].directories += service.dataDirectories.filter { !taken.contains($0) }
      } else if service.existingUnit != nil || !service.dataDirectories.isEmpty {
        scopes[index].databases.append(service)
      }
    }
    // Only the script knows where the data is then, and it puts that in place before anything starts.
    if scopes.allSatisfy({ $0.directories.isEmpty && $0.databases.isEmpty }) {
      scopes[general].databases = ownData.filter { $0.existingUnit != nil }
    }
    return scopes.sorted { requirements(of: $0.service).count < requirements(of: $1.service).count }
  }
}
