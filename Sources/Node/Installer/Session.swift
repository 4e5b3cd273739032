internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// One run of the program on a node.
struct Session {
  let tree: NodeTree
  let options: InstallOptions
  let console: Console
  let digests: FileDigests = FileDigests()
  let manager: ServiceManager

  init(tree: NodeTree, options: InstallOptions, console: Console) {
    (self.tree, self.options, self.console) = (tree, options, console)
    manager = ServiceManager(calls: tree.calls, root: options.root)
  }

  func run(_ verb: String) throws(Refusal) -> ExitCode {
    switch verb {
    case "verify":
      return try withBundle { bundle throws(Refusal) in
        try fill(bundle)
        try bundle.verifyContent()
        try verifyKeptFiles(of: bundle)
        return verified(bundle)
      }
    case "check": return try withBundle { bundle throws(Refusal) in try check(bundle) }
    case "plan":
      return try withBundle { bundle throws(Refusal) in
        guard options.checks else { return try plan(bundle) }
        // What keeps it from planning is among the findings, or is said first.
        do throws(Refusal) { _ = try plan(bundle) } catch { console.say("WARN", error.message) }
        return try check(bundle)
      }
    case "missing": return try listMissing()
    case "stage", "install":
      // The bundle first: one that nobody may install changes nothing, not even on an empty root.
      return try withBundle { bundle throws(Refusal) in
        try withLock { _ throws(Refusal) in
          Reserve(tree: tree).close()
          try fill(bundle)
          return try verb == "stage" ? stage(bundle) : install(bundle)
        }
      }
    case "rollback":
      guard try isNode() else { throw Refusal(.layout, "there is no previous release") }
      Reserve(tree: tree).open()
      if options.unlessConfirmed { return try revertUnlessConfirmed() }
      return try withLock { _ throws(Refusal) in
        defer { fillReserve() }
        return try rollback()
      }
    case "confirm":
      guard try isNode() else { throw Refusal(.layout, "no release is installed") }
      return try withLock { _ throws(Refusal) in
        defer { fillReserve() }
        return try confirm(options.words[1])
      }
    case "secrets":
      guard try isNode() else { throw Refusal(.layout, "no release is installed") }
      return try withLock { _ throws(Refusal) in try renewSecrets() }
    case "upgrade", "restart":
      guard try isNode() else { throw Refusal(.layout, "no release is installed") }
      return try withLock { _ throws(Refusal) in
        try verb == "upgrade" ? upgrade() : restart(Array(options.words.dropFirst()))
      }
    case "restore", "restored":
      guard try isNode() else { throw Refusal(.layout, "no release is installed") }
      let names: [String] = Array(options.words.dropFirst())
      return try withLock { _ throws(Refusal) in
        try verb == "restore" ? beginRestore(of: names) : finishRestore(of: names)
      }
    case "fill": return try fill(Array(options.words.dropFirst()))
    case "view": return try view(options.words[1])
    case "kexec": return try changeKernel(Array(options.words.dropFirst()))
    case "hold": return try hold()
    case "blank":
      var blanking: Blanking = Blanking(tree, paths: Array(options.words.dropFirst()))
      try asRefusal { () throws(NodeFailure) in
        try blanking.copyInput(isJournal: options.isJSON) { console.pass($0) }
      }
      return .done
    case "recover":
      guard try isNode() else { return .done }
      return try withLock(isAnyones: true) { recovered throws(Refusal) in try recover(recovered) }
    case "gc":
      guard try isNode() else { return .done }
      return try withLock { recovered throws(Refusal) in
        // The way back from it is named by no pointer.
        guard recovered != .unconfirmed else {
          console.say("WARN", "nothing is removed before the active release is confirmed")
          return .done
        }
        let gone = try asRefusal { () throws(NodeFailure) in
          try tree.remove(Places.staged)
          return try Switching(tree).collect(keepsEarlier: false)
        }
        for path in gone { console.result("removed /\(path)") }
        fillReserve()
        return .done
      }
    case "remove": return try depart(.remove)
    case "eject": return try depart(.eject)
    case "releases": return try listReleases()
    case "status": return try status()
    case "attest": return try attest()
    default: throw Refusal(.fault, "unknown command \(verb)")
    }
  }

  // MARK: What everything begins with

  /// Opens the bundle, or reads the beginning of one, and trusts it.
  private func withBundle(_ body: (OpenBundle) throws(Refusal) -> ExitCode) throws(Refusal) -> ExitCode {
    let calls = tree.calls
    if let path = options.manifest {
      return try body(
        OpenBundle(head: input(path, limit: OpenBundle.headLimit), calls: calls, trust: try trust()))
    }
    let path = options.words[1]
    let file = calls.openNamed(path, isFolder: false)
    guard file >= 0 else { throw Refusal(.unreadable, "cannot open \(path): \(NodeErrno(-file).text)") }
    defer { _ = calls.close(file) }
    let bundle: OpenBundle = try OpenBundle(
      file, calls: calls, trust: try trust(), isPartial: options.isPartial)
    guard options.release.map({ $0 == bundle.digest.description }) ?? true else {
      throw Refusal(
        .malformed, "the bundle is not release \(options.release ?? ""); it may have been built again")
    }
    return try body(bundle)
  }

  /// The first bytes of a file, or of standard input for `-`.
  func input(_ path: String, limit: Int) throws(Refusal) -> [UInt8] {
    let calls = tree.calls
    let file = path == "-" ? 0 : calls.openNamed(path, isFolder: false)
    guard file >= 0 else { throw Refusal(.unreadable, "cannot open \(path): \(NodeErrno(-file).text)") }
    defer { if path != "-" { _ = calls.close(file) } }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while bytes.count < limit {
      let count = unsafe buffer.withUnsafeMutableBytes {
        unsafe path == "-" ? calls.readInput($0) : calls.read(file, $0, at: bytes.count)
      }
      guard count >= 0 else {
        throw Refusal(.unreadable, "cannot read the bundle: \(NodeErrno(Int32(-count)).text)")
      }
      if count == 0 { break }
      bytes += buffer.prefix(count)
    }
    return bytes
  }

  func trust() throws(Refusal) -> TrustStore {
    let calls = tree.calls
    guard let keys = options.keys else { return try TrustStore(tree, TrustStore.folder) }
    let folder = calls.openNamed(keys, isFolder: true)
    guard folder >= 0 else {
      throw Refusal(.key, "cannot open the keys directory \(keys): \(NodeErrno(-folder).text)")
    }
    defer { _ = calls.close(folder) }
    // Who names the keys may own them: `verify` needs no root.
    return try TrustStore(
      NodeTree(calls: calls, directory: folder, path: keys), ".", owner: UInt32(bitPattern: calls.user()))
  }

  /// Whether this root has the directory in which a node has its keys. Without it there is nothing to recover, remove or go
  /// back to, and a mistyped root stays as it is.
  func isNode() throws(Refusal) -> Bool {
    try asRefusal { () throws(NodeFailure) in try tree.status(Places.state) != nil }
  }

  /// Others may be installing the first release as well: the lock is in one of these directories.
  private func makeFolders() throws(Refusal) {
    try asRefusal { () throws(NodeFailure) in
      let made = try tree.makeFolders(Places.sets)
      try tree.makeFolders(Places.releases)
      // Where a log will be must be found after a crash; the other folders are on the disk with what is put there.
      if made.contains(Places.state) { try tree.sync(Places.parent(Places.state)) }
    }
  }

  /// Takes the lock, and finishes or undoes what was cut off: first in everything that writes. `isAnyones`: whoever holds the
  /// node's lease. `departure`: the one that it begins or finishes.
  func withLock(
    isAnyones: Bool = false, departure: DeparturePlan.Kind? = nil,
    _ body: (Recovered) throws(Refusal) -> ExitCode
  ) throws(Refusal) -> ExitCode {
    guard tree.calls.user() == 0 else { throw Refusal(.notPermitted, "run this as root") }
    try guardFolders()
    if !isAnyones {
      let lease = try asRefusal { () throws(NodeFailure) in try Lease.current(tree) }
      if let lease, lease.run != options.run { throw lease.refusal(tree.calls) }
    }
    try makeFolders()
    return try InstallerLock(tree: tree).held { () throws(Refusal) in
      try guardDeparture(unless: departure)
      let recovered = try recoverFiles()
      switch recovered {
      case .nothing, .unconfirmed: break
      case .old: console.say("WARN", "undid an interrupted run; installed: \(try installedName())")
      case .new: console.say("WARN", "finished an interrupted run; installed: \(try installedName())")
      }
      defer { if departure == nil { images.sweep() } }
      return try body(recovered)
    }
  }

  /// Finishes or undoes what was cut off. Where the disk refuses that, services that the run had stopped start all the same.
  private func recoverFiles() throws(Refusal) -> Recovered {
    do throws(NodeFailure) {
      return try Recovery.run(tree)
    } catch {
      if !options.noStart, !activation.isSettled { activation.startIdle() }
      throw error.refusal
    }
  }

  /// What a run left that was cut off: the files are as one release has them, and now its services run as well. So do those
  /// that ended for another reason, on the running system.
  private func recover(_ recovered: Recovered) throws(Refusal) -> ExitCode {
    let release = try current()
    if recovered == .nothing || recovered == .unconfirmed, activation.isSettled {
      guard options.root == "/", !options.noStart, !activation.idle(release).isEmpty else { return .done }
      return complete(release, .done)
    }
    return complete(release, recovered == .new || recovered == .unconfirmed ? .recoveredNew : .recoveredOld)
  }

  func fillReserve() { Reserve(tree: tree).fill { () throws(Refusal) in try releases() } }

  /// The active release for people: `magnus 0.2.0`, or `no release`.
  func installedName() throws(Refusal) -> String { try current()?.title ?? "no release" }

  var activation: Activation {
    Activation(
      tree: tree, root: options.root, console: console, manager: manager, timeout: options.timeout,
      steady: options.steady, failingFast: options.failingFast, moving: options.moving,
      only: options.only)
  }

  /// Nobody else may be able to put something else in the place of the installer's folders, and what is not the
  /// installer's is not replaced.
  private func guardFolders() throws(Refusal) {
    for path in ["etc", Places.state, Places.sets, "var", "var/lib", "var/lib/imagegen", Places.releases] {
      guard let status = try asRefusal({ () throws(NodeFailure) in try tree.status(path) }) else { continue }
      guard status.kind == .directory, status.mode & 0o022 == 0, status.owner == 0 else {
        throw Refusal(rule: .ownFolder, "/\(path) must be a directory that only root can write to")
      }
    }
    for path in Places.own {
      let isOwn = try asRefusal { () throws(NodeFailure) in
        guard let status = try tree.status(path) else { return true }
        let isPointer = [Places.current, Places.previous, Places.staged].contains(path)
        guard isPointer else { return status.kind == .file }
        if try InstalledRelease.name(tree, path) != nil { return true }
        // The run that has the lock may just have removed it.
        return try tree.status(path) == nil
      }
      guard isOwn else {
        throw Refusal(
          rule: .ownFolder, "/\(path) does not come from the installer", help: "move it to another place")
      }
    }
  }

  // MARK: The lease

  private func hold() throws(Refusal) -> ExitCode {
    guard tree.calls.user() == 0 else { throw Refusal(.notPermitted, "run this as root") }
    let run = options.endedRun ?? options.words[1]
    let lease = try Lease.change(tree, run: run, seconds: options.leaseTime)
    let json = lease.map { $0.status(tree.calls).json }
    console.result(
      options.isJSON
        ? (json ?? .object([:])).compact
        : Array((lease == nil ? "\(run) does not hold this node" : "\(run) holds this node").utf8))
    return .done
  }

  // MARK: verify, check

  private func check(_ bundle: OpenBundle) throws(Refusal) -> ExitCode {
    if !bundle.isHead { try bundle.verifyContent() }
    let staged = try staged(bundle)
    let checked = try check(bundle, try brought(bundle, staged), isStaged: staged != nil)
    if checked.code == .done || checked.code == .waived { console.result("this node can run the bundle") }
    return checked.code
  }

  private func verified(_ bundle: OpenBundle) -> ExitCode {
    let manifest = bundle.manifest
    let count: Int = manifest.files.reduce(0) { $0 + ($1.tree?.files ?? 1) }
    if options.isJSON {
      console.result(
        .object([
          "digest": .string(bundle.digest.description), "fleet": .string(manifest.target.fleet),
          "node": .string(manifest.target.node), "version": .string(manifest.version),
          "sequence": .integer(manifest.sequence), "files": .integer(count),
        ]))
    } else {
      console.result(
        """
        \(manifest.target.fleet)/\(manifest.target.node) \(manifest.version), sequence \(manifest.sequence), \
        \(count) files: signature and contents are valid
        """
      )
    }
    return .done
  }

  /// The active release. One whose description is gone is not taken for none: its services may be running.
  func current() throws(Refusal) -> InstalledRelease? {
    let (release, name) = try asRefusal { () throws(NodeFailure) in
      (try InstalledRelease.at(tree, Places.current), try InstalledRelease.name(tree, Places.current))
    }
    if release == nil, let name, !options.skipped.contains(.edit) {
      throw Refusal(
        rule: .edit, "the active release is damaged: its manifest is missing or was changed",
        subject: "/" + Places.set(name), help: "run `install` with --skip ND041 to replace it")
    }
    return release
  }

  /// Asks every rule. Refuses with the first one's status; `.waived` when only skipped ones refused, which it names.
  func check(
    _ bundle: OpenBundle, _ brought: [String: [UInt8]], isStaged: Bool
  ) throws(Refusal) -> (code: ExitCode, waived: [String]) {
    let active = try current()
    var inspection = Inspection(self, bundle, current: active, brought: brought, isStaged: isStaged)
    try inspection.run(keptBlobs: try blobsForPartialBundle())
    for warning in inspection.warnings { console.warn(warning) }
    if !inspection.awaited.isEmpty {
      console.say(
        "INFO", "what \(inspection.awaited.joined(separator: ", ")) may bring is checked once it is installed"
      )
    }
    if let active, active.manifest.sequence == bundle.manifest.sequence,
      active.manifest.content != bundle.manifest.content
    {
      console.say(
        "WARN",
        """
        the active release has sequence \(active.manifest.sequence) as well, but other files; \
        increase release.sequence in fleet.yaml for every change
        """)
    }
    if !options.checks { try warnOfData(abandonedBy: bundle, after: active) }
    return tell(inspection.findings + (try dataFindings(for: bundle)))
  }

  /// Says what rules refuse, and which of them were skipped.
  func tell(_ findings: [Refusal]) -> (code: ExitCode, waived: [String]) {
    var waived: [String] = []
    var first: Refusal?
    for finding in findings {
      let rule = finding.rule.flatMap { NodeRule(rawValue: $0) }
      let isSkipped = rule.map { options.skipped.contains($0) } ?? false
      if !isSkipped {
        first = first ?? finding
      } else if let rule, waived.last != rule.rawValue {
        waived.append(rule.rawValue)
      }
      console.refuse(finding, isWaived: isSkipped)
    }
    return (first?.code ?? (waived.isEmpty ? .done : .waived), waived)
  }
}
