internal import Bundles
internal import InstallerCalls

/// Changes data directories for a restore, through restore-data.sh.
struct RestoreScript {
  typealias RestorableData = BundleManifest.RestorableData

  let context: InstallerContext

  /// Moves the files in the data's directories out of the way, and logs where they went.
  func setAsideFiles(of data: [RestorableData]) throws(InstallerError) {
    for item in data {
      for note in try run("set-aside", onDirectoriesOf: [item]) {
        context.console.log(.warning, note, about: item.name)
      }
    }
  }

  /// Creates the directories that the data is to be restored into.
  func createDirectories(of data: [RestorableData]) throws(InstallerError) {
    _ = try run("create", onDirectoriesOf: data)
  }

  /// Returns whether any of the data's directories contains a file.
  func hasAnyFile(in data: [RestorableData]) throws(InstallerError) -> Bool {
    try !run("find-file", onDirectoriesOf: data).isEmpty
  }

  /// Gives directories that have come from another host to the users of their services, and syncs them to the disk.
  ///
  /// A dynamic user gets its files from systemd, and the users of a container have the same numbers everywhere.
  func transferOwnership(of paths: [String], toServicesOf release: InstalledRelease) throws(InstallerError) {
    for directory in release.dataDirectories(in: context.tree)
    where directory.hasOwner && paths.contains("/" + directory.path) {
      let unit = release.manifest.host.states.first { $0.path == directory.path }?.unit
      guard !release.units.contains(where: { $0.name == unit && !$0.definition.isExisting }) else { continue }
      let user = directory.user ?? directory.ownerUnit.flatMap(context.serviceManager.user) ?? "root"
      // A package that starts as root may change to an account of its own, which then owns its directory.
      let action = user == "root" && directory.ownerUnit != nil ? "give-to-owner" : "give"
      _ = try run(action, path: "/" + directory.path, arguments: [user])
    }
    _ = try run("sync", path: "/")
  }

  /// Ends any restore task that may still be writing, runs an action on each directory, and returns the output's lines.
  private func run(
    _ action: String, onDirectoriesOf data: [RestorableData]
  ) throws(InstallerError) -> [String] {
    guard !data.isEmpty else { return [] }
    var lines = try run("end-task", path: "/", arguments: [RestorableData.taskUnit])
    for item in data where item.unit == nil { lines += try run(action, path: item.name) }
    return lines
  }

  /// Runs one action of restore-data.sh, such as `create`, on a path, and returns the lines of its output.
  private func run(
    _ action: String, path: String, arguments: [String] = []
  ) throws(InstallerError) -> [String] {
    guard context.isRunningSystem else {
      throw InstallerError(.usage, "a restore needs the running system, and no --root")
    }
    let result = context.tree.calls.run(
      ["sh", "-c", Resource.restoreData, "restore-data", action, path] + arguments, input: [],
      outputLimit: 1 << 16, milliseconds: 3_600_000)
    let lines = result.outputLines
    guard result.status == 0 else {
      throw InstallerError(
        .layout, lines.last ?? "`\(action)` exited with status \(result.status)", subject: path)
    }
    return lines
  }
}
