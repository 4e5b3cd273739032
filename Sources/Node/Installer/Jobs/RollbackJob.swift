internal import Bundles
internal import InstallerCalls

/// `rollback`: returns to the previous release or to another kept one.
struct RollbackJob {
  private static let listHelp: String =
    "run `imagegen-install releases`, then `imagegen-install rollback --to RELEASE`"

  let context: InstallerContext
  let options: RollbackOptions
  let activationOptions: ActivationOptions

  private var tree: NodeTree { context.tree }
  private var activation: Activation { .init(context: context, options: activationOptions) }
  private var unconfirmedRollback: UnconfirmedRollback { .init(activation: activation) }

  /// Rolls back to the release of `--to`, or else undoes an unconfirmed release, or else returns to the previous one.
  func run() throws(InstallerError) -> ExitCode {
    guard try context.hasStateDirectory() else {
      throw InstallerError(.layout, "there is no previous release")
    }
    DiskReserve(tree: tree).enable()
    if options.waitsForConfirmation { return try unconfirmedRollback.runAfterCountdown() }
    return try ExclusiveAccess(context: context).run { _ throws(InstallerError) in
      defer { context.releases.refillDiskReserve() }
      if let name = options.target { return try rollBack(toReleaseNamed: name) }
      if try PendingConfirmation.load(in: tree) != nil { return try unconfirmedRollback.run() }
      if options.requiresUnconfirmedRelease { return .done }
      return try rollBackToPreviousRelease()
    }
  }

  /// Switches to the most recent kept release, and throws if there is none.
  private func rollBackToPreviousRelease() throws(InstallerError) -> ExitCode {
    let history = try context.releases.loadHistory()
    let previous = try InstalledRelease.load(at: NodePaths.previous, in: tree)
    guard let active = history.first, let previous, active.id != previous.id else {
      throw InstallerError(
        .layout, "there is no previous release", help: history.count > 1 ? Self.listHelp : nil)
    }
    // The pointer `previous` may name the active release with other secrets.
    let target = history.count > 1 ? history[1] : previous
    return try rollBack(to: target, history: history, previousID: options.isPermanent ? nil : active.id)
  }

  /// Rolls back to the release with this version or digest. It can be repeated: a node that runs the release stays there.
  private func rollBack(toReleaseNamed name: String) throws(InstallerError) -> ExitCode {
    let history = try context.releases.loadHistory()
    let mayBeDigest = name.utf8.count >= InstalledRelease.shortIDLength
    let target = history.first { $0.manifest.version == name || (mayBeDigest && $0.id.hasPrefix(name)) }
    guard let target else {
      throw InstallerError(.layout, "this node keeps no release \(name)", help: Self.listHelp)
    }
    if target === history[0] {
      try OneWayHolds(tree: context.tree).requireStartable(
        target.units.names, of: target, options: context.options)
      return activation.ensureRunning(target)
    }
    guard try PendingConfirmation.load(in: tree) != nil else {
      return try rollBack(to: target, history: history, previousID: nil)
    }
    _ = try unconfirmedRollback.run()
    try context.releases.requireNoPendingConfirmation()
    return try rollBack(toReleaseNamed: name)
  }

  /// Switches from the first release of the history to a kept one. `previousID` is what `previous` names afterwards.
  private func rollBack(
    to target: InstalledRelease, history: [InstalledRelease], previousID: String?
  ) throws(InstallerError) -> ExitCode {
    let old = history[0]
    try requireSafeRollback(to: target, history: history)
    let (new, copy) = try prepare(target, history: history)
    let conflicts = FileConflicts(context: context, old: old, new: new)
    let foreignFiles = try conflicts.findForeignFiles().union(conflicts.findReturnedHostFiles())
    let hiddenNames = try conflicts.findFilesToHide()
    let editedPaths = try ReleaseIntegrity(of: old, in: context).findEditedPaths()
    let checkpoint = Checkpoint(activeRelease: old, in: context)
    let releaseSwitch = ReleaseSwitch(from: old, to: new, previousID: previousID, activation: activation)
    do throws(InstallerError) {
      try releaseSwitch.begin(stagesRelease: copy != nil, settingAside: foreignFiles, hiding: hiddenNames)
      try copy?.write()
      try releaseSwitch.switchFiles(editedPaths: editedPaths, isRollback: true)
    } catch {
      throw checkpoint.rollBack(after: error)
    }
    guard options.isPermanent else { return releaseSwitch.activate() }
    let rollback = PermanentRollback(activation: activation, abandoned: old, restored: new)
    return rollback.finish(change: new.change(from: old, in: tree)) { () throws(InstallerError) in
      try releaseSwitch.finishTransaction()
    }
  }

  /// Throws if the target is damaged or untrusted, predates a one-way task, or admits a key that was removed.
  private func requireSafeRollback(
    to target: InstalledRelease, history: [InstalledRelease]
  ) throws(InstallerError) {
    try ReleaseIntegrity(of: target, in: context).requireIntactAndTrusted()
    let help = "install a later release instead"
    if let task = history.oneWayTasks(since: target).first, !context.options.skips(.oneWay) {
      throw InstallerError(
        rule: .oneWay, "the one-way task \(task) has run since \(target.title)", help: help)
    }
    for release in [history[0], target] {
      try OneWayHolds(tree: context.tree).requireStartable(
        target.units.names, of: release, options: context.options)
    }
    if let login = target.manifest.logins(notIn: history[0].manifest).first,
      !context.options.skips(.formerKey)
    {
      throw InstallerError(
        rule: .formerKey, "\(target.title) admits a removed key as \(login.user): \(login.label)", help: help)
    }
  }

  /// Returns the target with the node's latest secrets, as its own may have leaked or expired.
  ///
  /// Other secrets or another list of kept releases go into a copy, which is yet to be written, so that a failure leaves the
  /// target as it was.
  private func prepare(
    _ target: InstalledRelease, history: [InstalledRelease]
  ) throws(InstallerError) -> (release: InstalledRelease, copy: ReleaseCopy?) {
    let newSecrets = try history.readSecrets(replacedSince: target, in: tree)
    let staying = Array(history.dropFirst(options.isPermanent ? 1 : 0))
    let earlierIDs = staying.kept(beside: target.manifest).map { $0.id }
    let adapted = try TreeLinks.updateRecord(of: target, in: tree, replacing: history[0])
    guard !newSecrets.isEmpty || options.target != nil else { return (adapted, nil) }
    if try DiskReserve(tree: tree).lacksSpace(toCopy: target) {
      return (try updateInPlace(target, newSecrets: newSecrets, earlierIDs: earlierIDs), nil)
    }
    let copy = try ReleaseCopy(of: adapted, newSecrets: newSecrets, earlierIDs: earlierIDs, in: context)
    return (copy.release, copy)
  }

  /// Overwrites a release's secrets and list of kept releases, and reloads it. This avoids a copy on a full disk.
  private func updateInPlace(
    _ release: InstalledRelease, newSecrets: [String: [UInt8]], earlierIDs: [String]
  ) throws(InstallerError) -> InstalledRelease {
    let accounts = try Accounts(tree)
    for secret in release.manifest.secrets {
      guard let value = newSecrets[secret.path] else { continue }
      let path = NodePaths.stored(secret.path, in: release.id)
      guard let owner = accounts.owner(named: secret.owner) else {
        throw InstallerError(failedTo: "find the owner of", path: path, errno: .missing)
      }
      try tree.makeDirectories(NodePaths.parent(of: path))
      try tree.replace(path, with: value, mode: UInt32(secret.mode), owner: owner)
    }
    try tree.writeRecord(
      Set(release.secrets + newSecrets.keys).sorted(), in: NodePaths.set(release.id) + "/secrets")
    try tree.writeRecord(earlierIDs, in: NodePaths.set(release.id) + "/earlier")
    return try release.reloaded(from: tree)
  }
}
