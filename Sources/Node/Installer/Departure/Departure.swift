internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// How far a host is in leaving imagegen. A departure has no way back: each of its steps can be repeated, and nothing else
/// changes the node until it has ended.
struct Departure {
  let kind: DeparturePlan.Kind
  /// Whether the files that the node has made are gone. Later, one could not be told from a former file.
  var hasClearedMade: Bool = false
  /// Files that let the operator in, and therefore go last.
  var loginFiles: [String] = []

  init(_ kind: DeparturePlan.Kind) { self.kind = kind }

  /// The one that is under way.
  init?(_ tree: NodeTree) throws(NodeFailure) {
    guard let lines = try tree.lines(in: DeparturePlan.marker) else { return nil }
    guard lines.count > 1, let kind = DeparturePlan.Kind(rawValue: lines[0]) else {
      throw NodeFailure("understand", DeparturePlan.marker, .notUnderstood)
    }
    (self.kind, hasClearedMade, loginFiles) = (kind, lines[1] == "cleared", Array(lines.dropFirst(2)))
  }

  func write(to tree: NodeTree) throws(NodeFailure) {
    try tree.record(
      [kind.rawValue, hasClearedMade ? "cleared" : "begun"] + loginFiles, in: DeparturePlan.marker)
  }
}

/// `remove` and `eject`.
extension Session {
  func guardDeparture(unless kind: DeparturePlan.Kind?) throws(Refusal) {
    let begun: Departure? = try asRefusal { () throws(NodeFailure) in try Departure(tree) }
    guard let verb = begun?.kind.rawValue, verb != kind?.rawValue else { return }
    throw Refusal(
      .layout, "`\(verb)` has begun on this node, and was interrupted",
      help: "finish it with imagegen's `\(verb)`, or with `imagegen-install \(verb)` on the node")
  }

  func depart(_ kind: DeparturePlan.Kind) throws(Refusal) -> ExitCode {
    guard tree.calls.user() == 0 else { throw Refusal(.notPermitted, "run this as root") }
    guard try asRefusal({ () throws(NodeFailure) in try tree.status("etc/NIXOS") }) == nil else {
      throw Refusal(
        .wrongNode, "\(kind.rawValue) does not work on NixOS, where the release is the whole system")
    }
    guard !options.isDryRun else {
      try guardDeparture(unless: kind)
      let plan: DeparturePlan = try plan(kind, of: try leaving(kind))
      if options.isJSON { console.result(plan.json) } else { for line in plan.lines { console.result(line) } }
      return .done
    }
    var status: ExitCode = .done
    if try isNode() {
      status = try withLock(departure: kind) { _ throws(Refusal) in try leave(kind) }
    }
    try asRefusal { () throws(NodeFailure) in try OwnRecords(tree: tree).removeProgram() }
    console.say(
      "INFO",
      kind == .remove ? "imagegen and its services have left this host" : "imagegen has left this host")
    return status
  }

  /// The active release, unless something speaks against leaving now.
  private func leaving(_ kind: DeparturePlan.Kind) throws(Refusal) -> InstalledRelease? {
    try guardConfirmation()
    guard let release = try current() else { return nil }
    if kind == .remove { try guardUnitRecords(mayReset: false) }
    guard kind == .eject, options.root == "/", !options.noStart else { return release }
    for unit in release.units where unit.role == .step && unit.name != BundleManifest.Unit.clusterHealth {
      guard ["activating", "failed"].contains(activation.manager.state(unit.name)) else { continue }
      throw Refusal(
        .units, "\(unit.name) has not succeeded yet, and needs this program",
        help: "see why in the `logs` of \(unit.name)")
    }
    return release
  }

  private func plan(_ kind: DeparturePlan.Kind, of release: InstalledRelease?) throws(Refusal)
    -> DeparturePlan
  {
    guard let release else { return DeparturePlan() }
    return try asRefusal { () throws(NodeFailure) in
      kind == .remove
        ? try Removal(session: self, release: release).plan() : Ejection(session: self, release: release).plan
    }
  }

  private func gatherWrittenFiles(in release: InstalledRelease?) throws(Refusal) {
    try asRefusal { () throws(NodeFailure) in
      let move: WrittenFileMove = WrittenFileMove(tree, to: release)
      try move.gather()
      if let failure = move.failure { throw failure }
    }
  }

  private func leave(_ kind: DeparturePlan.Kind) throws(Refusal) -> ExitCode {
    let release: InstalledRelease? = try leaving(kind)
    let begun: Departure? = try asRefusal { () throws(NodeFailure) in try Departure(tree) }
    var departure: Departure = begun ?? Departure(kind)
    var failure: Activation.Failure?
    if let release {
      Reserve(tree: tree).open()
      if begun == nil { try gatherWrittenFiles(in: release) }
      try asRefusal { () throws(NodeFailure) in try UsedDirectories(tree: tree).record(release.manifest) }
      failure =
        kind == .remove
        ? try Removal(session: self, release: release).run(&departure)
        : try Ejection(session: self, release: release).run(departure)
      try gatherWrittenFiles(in: nil)
    }
    if kind == .remove {
      images.sweep(isLeaving: true)
      activation.releaseHolds()
    }
    try confinement.withdraw()
    let records: OwnRecords = OwnRecords(tree: tree)
    try asRefusal { () throws(NodeFailure) in
      try records.removeReleases(kind)
      for path in departure.loginFiles where try tree.hasFolders(above: path) { try tree.remove(path) }
      try MadeFolders(tree: tree).prune(beside: nil)
    }
    if options.root == "/", !options.noStart {
      activation.manager.attempt(["daemon-reload"])
      if !departure.loginFiles.isEmpty {
        do throws(Activation.Failure) { try activation.manager.reloadSSH() } catch {
          console.say("WARN", error.message)
        }
      }
    }
    try asRefusal { () throws(NodeFailure) in try records.removeRest() }
    guard let failure else { return .done }
    console.say(failure)
    return .unhealthy
  }
}
