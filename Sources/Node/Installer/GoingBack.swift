internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The ways back that an operator asks for, or that a release takes which nobody confirms.
extension Session {
  func rollback() throws(Refusal) -> ExitCode {
    if let name = options.target { return try rollback(to: name) }
    if try pending() != nil { return try revert() }
    if options.ifUnconfirmed { return .done }
    let all = try releases()
    let previous = try asRefusal { () throws(NodeFailure) in try InstalledRelease.at(tree, Places.previous) }
    guard let old = all.first, let previous, old.id != previous.id else {
      throw Refusal(.layout, "there is no previous release", help: all.count > 1 ? Self.listHelp : nil)
    }
    // `previous` may be the active release with other secrets.
    return try rollback(
      to: all.count > 1 ? all[1] : previous, among: all, leaves: options.isForGood ? nil : old.id)
  }

  private static var listHelp: String {
    "run `imagegen-install releases`, then `imagegen-install rollback --to RELEASE`"
  }

  /// Can be repeated: a node that runs the release stays there.
  private func rollback(to name: String) throws(Refusal) -> ExitCode {
    let all = try releases()
    let found = all.first { $0.manifest.version == name || name.utf8.count >= 12 && $0.id.hasPrefix(name) }
    guard let found else { throw Refusal(.layout, "this node keeps no release \(name)", help: Self.listHelp) }
    if found === all[0] { return complete(found, .done) }
    guard try pending() != nil else { return try rollback(to: found, among: all, leaves: nil) }
    _ = try revert()
    try guardConfirmation()
    return try rollback(to: name)
  }

  /// Switches to a kept release, with the secrets that the node has now: the former ones may have leaked or expired.
  private func rollback(to kept: InstalledRelease, among all: [InstalledRelease], leaves: String?)
    throws(Refusal) -> ExitCode
  {
    try guardReturn(to: kept)
    let old = all[0]
    if let task = oneWayTasks(since: kept, among: all).first, !options.skipped.contains(.oneWay) {
      throw Refusal(
        rule: .oneWay, "the one-way task \(task) has run since \(kept.title)",
        help: "install a later release instead")
    }
    if let login = kept.manifest.logins(notIn: old.manifest).first, !options.skipped.contains(.formerKey) {
      throw Refusal(
        rule: .formerKey, "\(kept.title) admits a removed key as \(login.user): \(login.label)",
        help: "install a later release instead")
    }
    let replaced = try replacedSecrets(of: kept, among: all)
    let earlier = Array(all.dropFirst(options.isForGood ? 1 : 0)).kept(beside: kept.manifest).map { $0.id }
    var new = try asRefusal { () throws(NodeFailure) in try TreeLinks.adapt(kept, in: tree, after: old) }
    // Other secrets or another list take a copy, made of hard links, so that a failure leaves the kept release as it was.
    var renewed: Copy?
    if !replaced.isEmpty || options.target != nil {
      if try asRefusal({ () throws(NodeFailure) in try Reserve(tree: tree).isShort(for: kept) }) {
        new = try asRefusal { () throws(NodeFailure) in try rewrite(kept, with: replaced, earlier: earlier) }
      } else {
        renewed = try copy(of: new, with: replaced, earlier: earlier)
        new = renewed?.release ?? new
      }
    }
    let adopt = try inTheWay(of: new).union(returnedFiles(from: old, to: new))
    let (hidden, edited) = (try hiddenFiles(from: old, to: new), try edits(of: old))
    var switching = Switching(tree)
    let wasSettled = activation.isSettled
    do throws(Refusal) {
      try awaitConfirmation(of: new)
      try asRefusal { () throws(NodeFailure) in
        try switching.begin(
          old: old, new: new, stages: renewed != nil, adopt: adopt, hidden: hidden, leaves: leaves)
      }
      if let renewed { try write(renewed, from: kept) }
      try change(switching, from: old, to: new, edited: edited, isWayBack: true)
    } catch {
      throw undone(switching, old, error, wasSettled)
    }
    guard options.isForGood else { return try activate(switching, from: old, to: new, leaves: leaves) }
    let changed = new.change(from: old, in: tree)
    return start(new, after: old, changed) { () throws(NodeFailure) in
      try switching.finish(from: old, to: new, leaves: leaves)
    }
  }

  /// In place of a copy, for which the disk has no room.
  private func rewrite(_ kept: InstalledRelease, with replaced: [String: [UInt8]], earlier: [String])
    throws(NodeFailure) -> InstalledRelease
  {
    let accounts: Accounts = try Accounts(tree)
    for secret in kept.manifest.secrets {
      guard let bytes = replaced[secret.path] else { continue }
      let stored: String = Places.stored(secret.path, in: kept.id)
      guard let owner = accounts.owner(secret.owner) else {
        throw NodeFailure("find the owner of", stored, .missing)
      }
      try tree.makeFolders(Places.parent(stored))
      try tree.replace(stored, with: bytes, mode: UInt32(secret.mode), owner: owner)
    }
    try tree.record(Set(kept.secrets + replaced.keys).sorted(), in: Places.set(kept.id) + "/secrets")
    try tree.record(earlier, in: Places.set(kept.id) + "/earlier")
    return try kept.reread(in: tree)
  }

  /// The host's files that have returned since a release ran. The operator had agreed that it sets them aside.
  private func returnedFiles(from old: InstalledRelease, to new: InstalledRelease) throws(Refusal) -> [String]
  {
    let (former, wanted): (Set<String>, Set<String>) = (old.paths, new.paths)
    return try asRefusal { () throws(NodeFailure) in
      var found: [String] = []
      for path in try SetAsideFiles(tree).paths
      where !former.contains(path)
        && (wanted.contains(path) || new.owns(dropIn: path) && !old.owns(dropIn: path))
      {
        if try tree.find(path) != nil { found.append(path) }
      }
      return found
    }
  }

  /// Has the services of the release before run, without waiting for other nodes: it was ready before, and to be ready again it
  /// may need them. Whatever becomes of it, nothing goes forward again. `clear` removes what is left of the other release.
  private func start(
    _ old: InstalledRelease?, after new: InstalledRelease, _ changed: ReleaseChange?,
    clear: () throws(NodeFailure) -> Void
  ) -> ExitCode {
    var status = ExitCode.done
    let name = old?.title ?? "no release"
    if !options.noStart {
      do throws(Activation.Failure) {
        try activation.goBack(from: new, to: old, changed: changed)
      } catch {
        console.say(error)
        console.say("ERROR", "\(name) is installed again, but its services do not run")
        status = .unhealthy
      }
    }
    do throws(NodeFailure) {
      do throws(NodeFailure) { try clear() } catch { _ = try Recovery.run(tree) }
    } catch {
      console.say("ERROR", "\(name) is installed again, but \(error.message): run `imagegen-install recover`")
    }
    tellBack(from: new, to: old)
    return status
  }

  // MARK: Releases that wait for a confirmation

  private func pending() throws(Refusal) -> Confirmation? {
    try asRefusal { () throws(NodeFailure) in try Confirmation.pending(tree) }
  }

  /// Nothing else is installed over a release that may have to go.
  func guardConfirmation() throws(Refusal) {
    if let waiting = try pending() { throw waiting.refusal(try installedName()) }
  }

  /// Has the node go back by itself unless the release that is about to be active is confirmed, whatever becomes of this run.
  func awaitConfirmation(of new: InstalledRelease) throws(Refusal) {
    guard let seconds = options.confirmWithin else { return }
    let program = try asRefusal { () throws(NodeFailure) in try ConfirmationUnit.program(in: tree) }
    guard let program else {
      throw Refusal(
        .layout, "--confirm-within needs this program in a place that a reboot keeps",
        help: "copy it to /usr/local/bin/imagegen-install")
    }
    if options.root == "/", !options.noStart {
      let run = tree.calls.run(
        ["/" + program, "--help"], input: [], outputLimit: 1 << 14, milliseconds: 10_000)
      guard ProbeAnswer.contains(run.output, Array("--unless-confirmed".utf8)) else {
        throw Refusal(
          .layout, "/\(program) is an older version, which cannot roll back automatically",
          help: "copy this program to /\(program)")
      }
    }
    let isRewritten: Bool = try asRefusal { () throws(NodeFailure) in
      let isRewritten: Bool = try ConfirmationUnit.write(to: tree, program: program)
      try Confirmation(release: new.id, seconds: seconds).announce(tree)
      return isRewritten
    }
    guard !options.noStart else { return }
    do throws(Activation.Failure) {
      _ = lenient { () throws(NodeFailure) in try Confirmation.count(tree) }
      try activation.startCountdown(isRewritten: isRewritten)
    } catch {
      throw Refusal(error.code, error.message)
    }
  }

  /// Keeps a release for good. From the moment that the file is gone it stays, whatever else goes wrong.
  func confirm(_ release: String) throws(Refusal) -> ExitCode {
    guard release.utf8.count >= 12, let active = try current(), active.id.hasPrefix(release) else {
      throw Refusal(
        .layout, "\(release) is not the active release, which is \(try current()?.id ?? "none")",
        help: "run `imagegen-install status` and pass at least 12 digits of its digest")
    }
    guard try pending() != nil else {
      console.say("INFO", "\(active.title) is confirmed")
      return .done
    }
    try asRefusal { () throws(NodeFailure) in try Confirmation.forget(tree) }
    do throws(NodeFailure) {
      do throws(NodeFailure) { try Recovery.finish(tree) } catch { _ = try Recovery.run(tree) }
    } catch {
      console.say(
        "ERROR", "\(active.title) is confirmed, but \(error.message): run `imagegen-install recover`")
    }
    console.say("INFO", "\(active.title) is confirmed")
    return .done
  }

  /// Leaves a release that is not confirmed. Its transaction is undone, as if it had been cut off.
  private func revert() throws(Refusal) -> ExitCode {
    guard let new = try current() else { throw Refusal(.layout, "no release is installed") }
    let old = try asRefusal { () throws(NodeFailure) in try Recovery.former(tree) }
    let changed = activation.changed(back: new, to: old)
    if !options.noStart {
      activation.announce(from: new, to: old, edited: returningEdits(of: old))
      activation.stopUnits(of: new, notOf: old)
    }
    try asRefusal { () throws(NodeFailure) in
      do throws(NodeFailure) { try Switching(tree).goBack(to: old?.id) } catch {
        // Once the pointer has moved, the services have to follow it.
        guard try InstalledRelease.name(tree, Places.current) == old?.id else { throw error }
        try tree.sync(Places.state)
      }
    }
    // Before its services start: foreign files that the release has replaced come back.
    let problem = lenient { () throws(NodeFailure) in try Recovery.run(tree) }
    return start(old, after: new, changed) { () throws(NodeFailure) in
      if problem == nil { _ = try Recovery.run(tree) }
    }
  }

  /// The edits that an open transaction has repaired. They return with the release before it.
  private func returningEdits(of old: InstalledRelease?) -> [String] {
    guard let old else { return [] }
    return lenient { () throws(NodeFailure) -> [String] in
      let renamed: [String] =
        try TransactionLog(tree).records()?.compactMap { record in
          if case .kept(let path, _) = record { path } else { nil }
        } ?? []
      return try renamed.filter { old.links[$0] != nil || old.owns(dropIn: $0) }
        + Attestation(tree: tree, release: old, digests: digests).editedPaths()
    } ?? []
  }

  /// Waits until the time is up, and leaves the release unless somebody has confirmed it: what the unit runs. An installation that
  /// is under way counts anew when it ends.
  func revertUnlessConfirmed() throws(Refusal) -> ExitCode {
    while true {
      let left = try asRefusal { () throws(NodeFailure) in
        guard try tree.status(Places.unconfirmed) != nil else { return -1 }
        // Nothing has counted since this boot, or the release is not active yet.
        return try Confirmation.pending(tree)?.left(tree) ?? 0
      }
      if left < 0 { return .done }
      if left == 0, let status = try revertNow() { return status }
      tree.calls.pause(milliseconds: left == 0 ? 1000 : min(1000, left))
    }
  }

  /// `nil` where it is not time yet.
  private func revertNow() throws(Refusal) -> ExitCode? {
    var isOver = true
    do throws(Refusal) {
      let status = try withLock(isAnyones: true) { recovered throws(Refusal) in
        guard let waiting = try pending() else {
          // A run that was cut off before its switch, or a confirmation.
          return activation.isSettled ? .done : complete(try current(), .done)
        }
        let left = try asRefusal { () throws(NodeFailure) in
          if let left = try waiting.left(tree) { return left }
          return try waiting.renew(tree)
        }
        guard left == 0 else {
          isOver = false
          return .done
        }
        return try revert()
      }
      return isOver ? status : nil
    } catch {
      guard error.code == .busy else { throw error }
      return nil
    }
  }
}
