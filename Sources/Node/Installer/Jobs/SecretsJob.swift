internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `secrets`: replaces secrets of the active release, by switching to a copy of it that has the new values.
struct SecretsJob {
  let context: InstallerContext
  /// The directory with the new values (`--from`).
  let directory: String
  let activationOptions: ActivationOptions

  private var tree: NodeTree { context.tree }
  private var console: Console { context.console }

  /// Checks the secrets that have changed, if any, and installs them under the lock.
  func run() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      let active = try context.releases.requireActive()
      try context.releases.requireNoPendingConfirmation()
      let newSecrets = try readChangedSecrets(of: active)
      guard !newSecrets.isEmpty else {
        printResult(changedPaths: [], restartedUnits: [])
        return .done
      }
      let inspection = Inspection(ofNewSecrets: newSecrets, for: active, in: context)
      try CertificateChecks(inspection: inspection).run(isRenewal: true)
      let verdict = CheckVerdict.report(inspection.findings, in: context)
      guard verdict.isAccepted else { return verdict.status }
      return try install(newSecrets, in: active)
    }
  }

  /// Returns the delivered secrets that differ from the node's, by path. Throws if one would replace a file of the host.
  private func readChangedSecrets(of active: InstalledRelease) throws(InstallerError) -> [String: [UInt8]] {
    var changed: [String: [UInt8]] = [:]
    let delivered = try SecretDirectory.readSecrets(of: active.manifest, from: directory, calls: tree.calls)
    for (path, value) in delivered {
      if active.secrets.contains(path) {
        if try active.readSecret(at: path, in: tree) != value { changed[path] = value }
      } else if try tree.find(path) != nil,
        let hostValue = try tree.read(path, limit: SecretDirectory.fileSizeLimit)
      {
        guard hostValue == value else {
          throw InstallerError(
            rule: .foreignFile, "a file that does not come from a bundle is in the way", subject: path,
            help: "remove the file, or drop it from --from to keep it")
        }
      } else {
        changed[path] = value
      }
    }
    return changed
  }

  /// Switches to a copy of the active release with the new secrets, and returns the exit status.
  private func install(
    _ newSecrets: [String: [UInt8]], in active: InstalledRelease
  ) throws(InstallerError) -> ExitCode {
    let previous = try InstalledRelease.load(at: NodePaths.previous, in: tree)
    let previousCopy = try copyIfAffected(previous, by: newSecrets)
    let previousID = previousCopy?.release.id ?? previous?.id
    let earlierIDs = try context.releases.loadHistory().dropFirst().map { release in
      release.id == previous?.id ? previousID ?? release.id : release.id
    }
    let copy = try ReleaseCopy(
      of: active, newSecrets: newSecrets, earlierIDs: earlierIDs, avoidingID: previousID, in: context)
    try RenderedFiles.validate(active.manifest, secrets: copy.secrets, in: tree) {
      file throws(InstallerError) in
      try tree.read(NodePaths.stored(file.path, in: active.id), limit: FileRecipe.limit)
    }

    let checkpoint = Checkpoint(activeRelease: active, in: context)
    let activation = Activation(context: context, options: activationOptions)
    let releaseSwitch = ReleaseSwitch(
      from: active, to: copy.release, previousID: previousID, activation: activation)
    do throws(InstallerError) {
      try releaseSwitch.begin()
      try copy.write()
      try previousCopy?.write()
      try releaseSwitch.switchFiles()
    } catch {
      throw checkpoint.rollBack(after: error)
    }
    let restarts = copy.release.change(from: active, in: tree).restarts
    let status = releaseSwitch.activate()
    if status == .done { printResult(changedPaths: newSecrets.keys.sorted(), restartedUnits: restarts) }
    return status
  }

  /// Describes a copy of the previous release if it has one of the secrets. A rollback must not bring back expired values.
  private func copyIfAffected(
    _ previous: InstalledRelease?, by newSecrets: [String: [UInt8]]
  ) throws(InstallerError) -> ReleaseCopy? {
    guard let previous, previous.secrets.contains(where: { newSecrets[$0] != nil }) else { return nil }
    return try ReleaseCopy(of: previous, newSecrets: newSecrets, earlierIDs: previous.earlierIDs, in: context)
  }

  private func printResult(changedPaths: [String], restartedUnits: [String]) {
    if context.options.isJSON {
      console.printResult(
        .object(["changed": .strings(changedPaths.map { "/" + $0 }), "restart": .strings(restartedUnits)]))
    } else {
      if changedPaths.isEmpty {
        console.printResult("nothing to change: the active release has these secrets")
      }
      for path in changedPaths { console.printResult("changed /\(path)") }
      for unit in restartedUnits { console.printResult("restarted \(unit)") }
    }
  }
}
