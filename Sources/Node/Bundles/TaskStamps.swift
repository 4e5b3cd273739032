internal import Digests

/// The state of a release's before-rollout tasks. It tells whether the release may meet data that it does not understand.
public struct TaskStamps: Hashable, Sendable {
  /// The release's sequence number.
  public let sequence: Int
  /// The digest of each task and its programs, by `SERVICE.TASK`. A task runs whenever its digest changes.
  public let digests: [String: String]
  /// The names of the tasks that are one-way.
  public let oneWayTasks: [String]
  /// The digest of each service's program, by the service's name, as far as it is known.
  public let programs: [String: String]

  public init(
    sequence: Int, digests: [String: String], oneWayTasks: [String], programs: [String: String] = [:]
  ) {
    self.sequence = sequence
    self.digests = digests
    self.oneWayTasks = oneWayTasks
    self.programs = programs
  }

  /// Reads the stamps from the files of a bundle, with the programs of the services that have the named tasks.
  public init(_ manifest: BundleManifest, withProgramsFor tasks: [String] = []) {
    let directory = BundleManifest.HostChanges.taskStamps + "/"
    let taskName = { (path: String) in String(path.dropFirst(directory.utf8.count)) }
    var digests: [String: String] = [:]
    for file in manifest.files where file.path.hasPrefix(directory) {
      digests[taskName(file.path)] = file.digest.description
    }
    var programs: [String: String] = [:]
    for service in tasks.map(Self.service) { programs[service] = manifest.programDigest(ofService: service) }
    self.init(
      sequence: manifest.sequence, digests: digests, oneWayTasks: manifest.host.oneWayTasks.map(taskName),
      programs: programs)
  }

  /// Returns the sorted names of the one-way tasks that have run for any later release, and not for this one.
  public func oneWayTasks(runLaterIn history: [TaskStamps]) -> [String] {
    let laterReleases = history.filter { $0.sequence > sequence }
    return Set(laterReleases.flatMap { $0.oneWayTasks(notRunFor: self) }).sorted()
  }

  /// Returns the sorted names of the one-way tasks that have run since this release's programs were last in use.
  ///
  /// - Parameter history: The node's releases, beginning with the active one. Its tasks count as run.
  public func oneWayTasks(bypassedAfter history: [TaskStamps]) -> [String] {
    let revertedTasks = Set(history.flatMap { $0.oneWayTasks }).filter { task in
      // The task last ran for the earliest of the adjacent releases that have its latest digest.
      guard let latest = history.firstIndex(where: { $0.oneWayTasks.contains(task) }),
        let firstEarlier = history[latest...].firstIndex(where: {
          $0.digests[task] != history[latest].digests[task]
        })
      else { return false }
      let hasOwnProgram = { (other: TaskStamps) in sharesProgram(with: other, forTask: task) }
      let hasOwnTask = { (other: TaskStamps) in digests[task] != nil && other.digests[task] == digests[task] }
      let isOnlyEarlier = { (matches: (TaskStamps) -> Bool) -> Bool in
        history.indices.first { matches(history[$0]) }.map { $0 >= firstEarlier } ?? false
      }
      return isOnlyEarlier(hasOwnProgram) || isOnlyEarlier(hasOwnTask)
    }
    return revertedTasks.union(oneWayTasks(runLaterIn: history)).sorted()
  }

  /// Returns whether this release has a program that a hold bars. All of the node's releases predate the hold's task.
  public func isBarred(by hold: OneWayHold, after history: [TaskStamps]) -> Bool {
    history.contains { sharesProgram(with: $0, forTask: hold.task) }
  }

  /// Returns what is wrong with a release that bypasses a task, as words that follow the release's name.
  public static func describeBypass(of task: String) -> String {
    "brings back the program from before the one-way task \(task), which has already run"
  }

  /// Returns the service's part of a name of the form `SERVICE.TASK`.
  public static func service(ofTask task: String) -> String {
    String(decoding: task.utf8.prefix { $0 != UInt8(ascii: ".") }, as: UTF8.self)
  }

  private func sharesProgram(with other: TaskStamps, forTask task: String) -> Bool {
    let service = Self.service(ofTask: task)
    return programs[service] != nil && programs[service] == other.programs[service]
  }

  private func oneWayTasks(notRunFor other: TaskStamps) -> [String] {
    oneWayTasks.filter { digests[$0] != other.digests[$0] }
  }
}

extension BundleManifest {
  /// Returns a digest of a service's programs, or of all its files if it ships no program.
  ///
  /// A manifest does not list services, so this relies on the default names of their units and directories. It returns
  /// `nil` if neither is there.
  fileprivate func programDigest(ofService service: String) -> String? {
    let ownUnits = units.filter { $0.name == service + ".service" || $0.name == service + "@.service" }
    let paths =
      ["opt/\(service)/"]
      + ownUnits.flatMap { [ReleaseChange.unitFolder + $0.name] + ($0.conduct?.reads ?? []) }
    let ownFiles = files.filter { file in
      paths.contains { file.path == $0 || $0.hasSuffix("/") && (file.path + "/").hasPrefix($0) }
    }
    let shipsProgram = ownFiles.contains { $0.fileClass == .program || $0.tree != nil }
    let code = ownFiles.filter {
      !shipsProgram || $0.fileClass == .program || $0.fileClass == .data || $0.tree != nil
    }
    return code.isEmpty ? nil : SHA256.digest(of: code.flatMap { ($0.body ?? $0.digest).bytes }).description
  }
}
