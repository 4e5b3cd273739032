internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The node's part in a restore. `stage --restore` orders it, and the task runs between `restore` and `restored`.
extension Session {
  private typealias Data = BundleManifest.RestorableData

  /// The data without which the release must not go live.
  func lackingData(for bundle: OpenBundle) throws(Refusal) -> [BundleManifest.RestorableData] {
    let manifest: BundleManifest = bundle.manifest
    var known: [String] = []
    if !manifest.host.restorable.isEmpty {
      let databases: [String] = manifest.host.restorable.compactMap { $0.unit }
      known = activation.hostUnits + (options.root == "/" ? manager.active(among: databases) : [])
      if let active = try current() {
        known += DataDirectory.paths(of: active.manifest) { active.text(of: $0, in: tree) }
        known += active.manifest.host.restorable.map { $0.name } + (try releases()).flatMap { $0.units.names }
      }
    }
    let texts: [String: [UInt8]] = bundle.isHead ? [:] : try directoryTexts(of: bundle)
    let lacking = try asRefusal { () throws(NodeFailure) in
      try RestoreRecord(tree).lacking(for: manifest, known: known) { texts[$0] }
    }
    return try lacking + occupiedData(for: manifest).filter(isSetAside)
  }

  /// Why the node does not take the release unasked, if it does not.
  func dataFindings(for bundle: OpenBundle) throws(Refusal) -> [Refusal] {
    let restorable: [String] = options.data == .restore ? bundle.manifest.host.restorable.map { $0.name } : []
    let names: [String] = try lackingData(for: bundle).map { $0.name }.filter { !restorable.contains($0) }
    let occupied = try occupiedData(for: bundle.manifest).filter { !isSetAside($0) }.map {
      Refusal(occupied: $0)
    }
    guard options.data != .startEmpty, !names.isEmpty else { return occupied }
    return [Refusal(lacking: names)] + occupied
  }

  /// Before packages or tasks can put files where the data belongs.
  func applyDataChoice(to bundle: OpenBundle) throws(Refusal) {
    guard let choice = options.data else { return }
    let (lacking, texts) = (try lackingData(for: bundle), try directoryTexts(of: bundle))
    var record: RestoreRecord = try asRefusal { () throws(NodeFailure) in try RestoreRecord(tree) }
    guard choice == .startEmpty else {
      return try asRefusal { () throws(NodeFailure) in try record.set(lacking) { _ in .restoring } }
    }
    let unfinished: [Data] = record.unfinished(for: bundle.manifest) { texts[$0] }
    try setAside(unfinished)
    for unit in unfinished.compactMap({ $0.unit }) {
      console.say("WARN", "\(unit) keeps whatever the unfinished restore has given it", about: unit)
    }
    try asRefusal { () throws(NodeFailure) in try record.set(unfinished) { _ in nil } }
  }

  /// `restore`: prints those of the names that wait for a restore, and empties the directories among them.
  func beginRestore(of names: [String]) throws(Refusal) -> ExitCode {
    let (data, release) = try unfinished(among: names)
    try stopPackages(writingTo: data, of: release)
    try setAside(data)
    _ = try change(data, "create")
    for one in data { console.pass(Array((one.name + "\n").utf8)) }
    return .done
  }

  /// `restored`: gives the files to their services, and lets those start.
  func finishRestore(of names: [String]) throws(Refusal) -> ExitCode {
    let (data, release): ([Data], InstalledRelease) = try unfinished(among: names)
    if let other = names.first(where: { name in !data.contains { $0.name == name } }) {
      throw Refusal(.layout, "no restore of \(other) is under way", help: "name what ND065 has named")
    }
    if data.allSatisfy({ $0.unit == nil }), try change(data, "find-file").isEmpty {
      throw Refusal(.layout, "the restore has left no file in \(names.joined(separator: ", "))")
    }
    try giveData(at: data.filter { $0.unit == nil }.map { $0.name }, of: release)
    try asRefusal { () throws(NodeFailure) in
      var record: RestoreRecord = try RestoreRecord(tree)
      try record.set(data) { $0.unit == nil ? .restored : .present }
    }
    return .done
  }

  /// Makes files that have come from another host the service's, and durable. A dynamic user gets them from systemd,
  /// and the users of a container have the same numbers everywhere.
  func giveData(at paths: [String], of release: InstalledRelease) throws(Refusal) {
    for directory in DataDirectory.all(of: release, in: tree)
    where directory.hasOwner && paths.contains("/" + directory.path) {
      let unit: String? = release.manifest.host.states.first { $0.path == directory.path }?.unit
      guard !release.units.contains(where: { $0.name == unit && !$0.row.isExisting }) else { continue }
      let user: String = directory.user ?? directory.ownerUnit.flatMap(manager.user) ?? "root"
      // A package that starts as root may change to an account of its own, which then owns its directory.
      let verb = user == "root" && directory.ownerUnit != nil ? "give-to-owner" : "give"
      _ = try script([verb, "/" + directory.path, user])
    }
    _ = try script(["sync", "/"])
  }

  private func unfinished(among names: [String]) throws(Refusal) -> (data: [Data], release: InstalledRelease)
  {
    let staged: InstalledRelease? = try asRefusal { () throws(NodeFailure) in
      try InstalledRelease.at(tree, Places.staged)
    }
    guard let release = staged != nil ? staged : try current() else {
      throw Refusal(.layout, "no release waits for its data", help: "run `stage BUNDLE --restore` first")
    }
    let record: RestoreRecord = try asRefusal { () throws(NodeFailure) in try RestoreRecord(tree) }
    return (record.unfinished(for: release).filter { names.contains($0.name) }, release)
  }

  private func setAside(_ data: [Data]) throws(Refusal) {
    for one in data {
      for note in try change([one], "set-aside") { console.say("WARN", note, about: one.name) }
    }
  }

  /// Does something to each directory, once no task can be writing to it any more.
  private func change(_ data: [Data], _ verb: String) throws(Refusal) -> [String] {
    guard !data.isEmpty else { return [] }
    var lines: [String] = try script(["end-task", "/", Data.taskUnit])
    for one in data where one.unit == nil { lines += try script([verb, one.name]) }
    return lines
  }

  private func script(_ words: [String]) throws(Refusal) -> [String] {
    guard options.root == "/" else {
      throw Refusal(.usage, "a restore needs the running system, and no --root")
    }
    let run: NodeRun = tree.calls.run(
      ["sh", "-c", Resource.restoreData, "restore-data"] + words, input: [], outputLimit: 1 << 16,
      milliseconds: 3_600_000)
    let lines: [String] = run.output.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
    guard run.status != 0 else { return lines }
    throw Refusal(.layout, lines.last ?? "`\(words[0])` exited with status \(run.status)", subject: words[1])
  }
}

extension Refusal {
  init(lacking names: [String]) {
    self.init(
      rule: .lackingData,
      "the data of \(names.joined(separator: ", ")) is not on this node, or its restore has not succeeded",
      help: "run `imagegen deploy NODE --restore`, or add --start-empty if there is nothing to restore")
  }
}
