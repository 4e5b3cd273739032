internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Decides whether the node has the data that a bundle's services need, and applies `--restore` and `--start-empty`.
struct DataRequirements {
  typealias RestorableData = BundleManifest.RestorableData

  let incoming: IncomingBundle

  private var context: InstallerContext { incoming.context }
  private var tree: NodeTree { context.tree }
  private var options: InstallOptions { incoming.options }
  private var restorable: [RestorableData] { incoming.bundle.manifest.host.restorable }

  /// Returns the error for directories or databases that the node lacks.
  static func missingDataError(for names: [String]) -> InstallerError {
    InstallerError(
      rule: .lackingData,
      "the data of \(names.joined(separator: ", ")) is not on this node, or its restore has not succeeded",
      help: "run `imagegen deploy NODE --restore`, or add --start-empty if there is nothing to restore")
  }

  /// Returns the findings about missing data, and about files in the way of a restore, that the options do not resolve.
  func check() throws(InstallerError) -> [InstallerError] {
    let beingRestored = options.dataChoice == .restore ? restorable.map { $0.name } : []
    let missing = try findMissingData().map { $0.name }.filter { !beingRestored.contains($0) }
    let occupiedErrors = try findOccupiedData().filter { !isSetAside($0) }.map(Self.occupiedError)
    guard options.dataChoice != .startEmpty, !missing.isEmpty else { return occupiedErrors }
    return [Self.missingDataError(for: missing)] + occupiedErrors
  }

  /// Returns the directories and databases that the node lacks, and without which the release must not go live.
  func findMissingData() throws(InstallerError) -> [RestorableData] {
    let namesInUse = try findNamesInUse()
    let texts = incoming.bundle.isHead ? [:] : try incoming.readDirectoryDeclarations()
    let missing = try RestoreRecord(tree).findMissingData(
      for: incoming.bundle.manifest, namesInUse: namesInUse
    ) {
      texts[$0]
    }
    return try missing + findOccupiedData().filter(isSetAside)
  }

  /// Records that the missing data is being restored or, for `--start-empty`, abandons unfinished restores.
  ///
  /// This must happen before packages or tasks can put files where the data belongs.
  func applyDataChoice() throws(InstallerError) {
    guard let choice = options.dataChoice else { return }
    let missing = try findMissingData()
    let texts = try incoming.readDirectoryDeclarations()
    var record = try RestoreRecord(tree)
    switch choice {
    case .restore:
      try record.setState(of: missing) { _ in .restoring }
    case .startEmpty:
      let unfinished = record.unfinishedRestores(for: incoming.bundle.manifest) { texts[$0] }
      try RestoreScript(context: context).setAsideFiles(of: unfinished)
      for unit in unfinished.compactMap({ $0.unit }) {
        context.console.log(
          .warning, "\(unit) keeps whatever the unfinished restore has given it", about: unit)
      }
      try record.setState(of: unfinished) { _ in nil }
    }
  }

  /// Returns the directories and units that have been in use on the node, and so need no restore.
  private func findNamesInUse() throws(InstallerError) -> [String] {
    guard !restorable.isEmpty else { return [] }
    var names = context.hostUnits.load()
    if context.isRunningSystem {
      names += context.serviceManager.activeUnits(among: restorable.compactMap { $0.unit })
    }
    guard let active = try context.releases.loadActive() else { return names }
    names += active.dataDirectoryPaths(in: tree)
    names += active.manifest.host.restorable.map { $0.name }
    return try names + context.releases.loadHistory().flatMap { $0.units.names }
  }

  /// Returns the non-empty directories and running databases of unknown origin that block `--restore` on a new node.
  ///
  /// An example is the empty database that a package creates.
  private func findOccupiedData() throws(InstallerError) -> [RestorableData] {
    guard options.dataChoice == .restore, try context.releases.loadActive() == nil else { return [] }
    let record = try RestoreRecord(tree)
    var occupied: [RestorableData] = []
    for data in restorable where !record.contains(data) {
      if try isOccupied(data) { occupied.append(data) }
    }
    return occupied
  }

  /// Returns whether a database is running, or a directory has files, that no record or option accounts for.
  private func isOccupied(_ data: RestorableData) throws(InstallerError) -> Bool {
    if let unit = data.unit {
      return context.isRunningSystem && !context.hostUnits.load().contains(unit)
        && !context.serviceManager.activeUnits(among: [unit]).isEmpty
    }
    let path = data.directories[0]
    guard let directory = try tree.resolveDataDirectory(path), try tree.hasFile(at: directory),
      !options.adoptedDirectories.contains(data.name),
      !incoming.bundle.manifest.host.keptMounts.contains(where: { ("/" + directory).isPath(within: $0) })
    else { return false }
    return try !UsedDirectories(tree: tree).contains(path)
  }

  /// Returns whether the operator has named a directory in `--set-aside`.
  private func isSetAside(_ data: RestorableData) -> Bool {
    data.unit == nil && options.directoriesToSetAside.contains(data.name)
  }

  /// Returns the error for existing files, or a running database, in the way of a restore.
  private static func occupiedError(for data: RestorableData) -> InstallerError {
    let cause = data.unit == nil ? "it has files that no restore has put there" : "this database runs already"
    let fix =
      data.unit == nil ? "add --set-aside \(data.name) to move the files aside" : "stop it if it is empty"
    return InstallerError(
      rule: .occupiedData, "\(cause), so its backup would not be restored", subject: data.name,
      help: "\(fix), or add --skip ND066 to keep what is there")
  }
}
