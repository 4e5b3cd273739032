public import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// `secret-store.id` beside `fleet.yaml`. It is committed, so every checkout knows that the fleet has a store, which one
/// that is, and which of its files must not be generated a second time.
struct StoreIdentity {
  /// Names the fleets beside it that are examples: everyone who tries them has a store of their own.
  private static let examples = ".example-fleets"

  private let secrets: FleetSecrets
  /// Whether the identity says nothing about the store: that of an example, that of a lab, or a second one.
  private var isExempt: Bool
  /// Identifiers of the release keys that the store has had.
  private var keys = Set<String>()
  private var files = Set<SecretFile>()
  /// Those of them that have opened disks. The profiles no longer say so when such a secret is removed.
  private(set) var diskPassphrases = Set<SecretFile>()
  /// Whether a merge has left its markers around lines of files, which are all true.
  private var hasMarkers = false

  /// A comment, which earlier versions skip.
  private static let diskMark = ["#", "opens-disks"]

  var path: String { secrets.profiles + "/" + Fleet.storeIdentityFile }

  /// That of a fleet without a store.
  init(new secrets: FleetSecrets, for store: SecretFolder) {
    self.secrets = secrets
    let folder = WorkingFolder().absolute(secrets.profiles)
    let parent = WorkingFolder.parent(of: folder)
    let list = (try? HostFile.read(parent + "/" + Self.examples, limit: 1 << 20)) ?? []
    isExempt = store.isOfLab || KeyText.lines(list).contains { "\(parent)/\($0[0])" == folder }
  }

  init(of secrets: FleetSecrets, for store: SecretFolder) throws(SecretError) {
    self.init(new: secrets, for: store)
    if try store.isSecond() { isExempt = true }
    guard !store.isOfLab else { return }
    let bytes: [UInt8]
    do throws(HostError) { bytes = try HostFile.read(path, limit: 64 << 20) } catch {
      guard error.isAbsence else { throw .host(error) }
      return
    }
    hasMarkers = KeyText.hasConflict(bytes)
    guard let all = Self.withoutMarkers(KeyText.lines(bytes)) else {
      throw .refused(
        "\(path) \(SecretFlaw.conflict.message)",
        help:
          "keep the lines `file` of both sides, and the lines `release-key` of the store that the nodes use")
    }
    let lines = all.filter { !$0[0].hasPrefix("#") }
    let values = { (word: String) in lines.filter { $0.count == 2 && $0[0] == word }.map { $0[1] } }
    // The first format has no such line.
    if let format = values("format").first {
      let failure: CommandFailure = .laterFormat(format, of: path)
      throw .refused(failure.message, help: failure.help ?? "")
    }
    let (fleets, keys, files) = (
      values("fleet"), values("release-key"), values("file").compactMap { SecretFile($0) }
    )
    guard fleets.count == 1, !keys.isEmpty, lines.count == 1 + keys.count + files.count else {
      throw .refused("\(path) is damaged", help: "restore it from git's history")
    }
    // Another name: the directory was copied to begin another fleet.
    guard fleets[0] == secrets.name.description else { return }
    // An example that was copied, or is of an earlier version, may be tried with other stores until it can be deployed.
    isExempt = isExempt || secrets.hasPlaceholderVoter && Self.keys(of: store).isDisjoint(with: keys)
    if !isExempt { (self.keys, self.files) = (Set(keys), Set(files)) }
    diskPassphrases = Set(all.filter { $0.dropLast() == Self.diskMark[...] }.compactMap { SecretFile($0[2]) })
  }

  /// The lines of both sides; `nil` if the sides differ in more than their files.
  private static func withoutMarkers(_ lines: [[String]]) -> [[String]]? {
    var (kept, isInside): ([[String]], Bool) = ([], false)
    for words in lines {
      if ["<<<<<<<", "|||||||", "=======", ">>>>>>>"].contains(words[0]) {
        isInside = words[0] != ">>>>>>>"
      } else if isInside, !["file", "#"].contains(words[0]) {
        return nil
      } else {
        kept.append(words)
      }
    }
    return isInside ? nil : kept
  }

  /// Says if `secrets` has a merge to mend.
  var mergeFindings: Report {
    guard hasMarkers else { return Report() }
    return Report(
      Diagnostic(
        StoreRules.damagedStore, "\(path) \(SecretFlaw.conflict.message)", at: nil,
        help: "run `\(imagegen: .secrets, secrets.name)`, which keeps the lines of both sides"))
  }

  /// Whether the fleet's identity names this store.
  func names(_ store: SecretFolder) -> Bool { !keys.isDisjoint(with: Self.keys(of: store)) }

  /// Says if a store is not the fleet's.
  func findings(ofOther store: SecretFolder) -> Report {
    let own = Self.keys(of: store)
    let isUnaccounted = keys.isEmpty && own.isEmpty && secrets.fleet.formed.value && !isExempt
    guard isUnaccounted || !keys.isEmpty && keys.isDisjoint(with: own) else { return Report() }
    // A key that is there and cannot be read says nothing about whose it is.
    if own.isEmpty, case .flawed(let flaw)? = try? store.state(of: .releaseKey),
      (try? store.releaseFiles())?.contains(.releaseKey) == true
    {
      return Report(SecretError.flawed(.releaseKey, flaw).finding(in: store))
    }
    let state =
      !own.isEmpty
      ? "is another one" : (try? store.files())?.isEmpty == false ? "lacks its release key" : "is empty"
    return Report(
      Diagnostic(
        StoreRules.otherStore,
        "\(secrets.name) has a secret store, as \(isUnaccounted ? "it is formed" : "\(path) says"), but \(store.path) \(state)",
        at: isUnaccounted ? secrets.fleet.formed.span : nil,
        help:
          "ask whoever has the store to share it with `\(imagegen: .operatorsAdd)`, or name it with --secrets; if every "
          + "copy is lost, `\(imagegen: .secrets, secrets.name, "--start-anew")` shows what a new one costs; for staging or a "
          + "test, `\(imagegen: .secrets, secrets.name, "--secrets", "DIR", "--second-store")` creates a second one"
      ))
  }

  /// Says what the fleet has and this copy of its store lacks, unless an operator has deleted it here to get another.
  func findings(ofIncomplete store: SecretFolder) throws(SecretError) -> Report {
    let lacking = try tracked(in: store, thatExist: false).filter { files.contains($0.file) }
    let deletable = lacking.isEmpty ? [] : try store.inventory()
    var report = Report()
    for (file, secret) in lacking {
      guard !deletable.contains(file) || secret.flatMap(secrets.risk) != nil else { continue }
      let other = secret.map {
        "run `\(imagegen: .secretsRecover, "\(secrets.name)/\($0.name)")` to fetch it from the nodes; "
          + "`\($0.command)` generates another"
      }
      report.add(
        Diagnostic(
          StoreRules.lostSecret, "\(store.path) lacks \(file), which the fleet has",
          at: secret?.declaration.name.span,
          help: (store.isSealed
            ? "pull, or ask whoever declared it to commit its file; or "
            : "restore it from an up-to-date copy of the store, or ")
            + (other ?? "see what `\(imagegen: .secrets, secrets.name, "--start-anew")` costs"),
          node: secret?.node?.description))
    }
    return report
  }

  /// The files of a store that an identity lists. Git keeps an encrypted store up to date, so of its passwords only those
  /// are added that git lacks: `git commit -a` takes this file, and misses theirs.
  func files(in store: SecretFolder) throws(SecretError) -> Set<SecretFile> {
    guard !isExempt else { return [] }
    let (isSealed, new): (Bool, Set<SecretFile>?) = (store.isSealed, UncommittedFiles(of: store).new)
    return Set(
      try tracked(in: store, thatExist: true).filter { file, secret in
        let isAtRisk: Bool = !isSealed || files.contains(file) || new?.contains(file) != false
        return isAtRisk || secret.map { secrets.risk(ofReplacing: $0) != nil } ?? true
      }.map(\.file))
  }

  /// Adds what a store has now. Returns whether the file has changed.
  func record(_ store: SecretFolder) throws(SecretError) -> Bool {
    let keys = keys.union(Self.keys(of: store))
    let files = try files(in: store).union(
      files.intersection(tracked(in: store, thatExist: false).map(\.file)))
    let disks = try SecretError.onHost { () throws(HostError) in try store.files() }.filter { file in
      diskPassphrases.contains(file) || file.secret.map(secrets.diskPassphrases.contains) == true
    }
    guard !isExempt, (try? store.state(of: .releaseKey)) != .missing, !keys.isEmpty,
      keys != self.keys || files != self.files || Set(disks) != diskPassphrases || hasMarkers
    else { return false }
    let lines =
      [
        "# The public identity of this fleet's secret store. `\(OfferedCommand(.secrets).anywhere)` writes it; commit it.",
        "fleet \(secrets.name)",
      ]
      + keys.sorted().map { "release-key \($0)" }
      + trackable.map(\.file).filter(files.contains).map { "file \($0)" }
      + disks.map { (Self.diskMark + [$0.path]).joined(separator: " ") }
    try SecretError.onHost { () throws(HostError) in
      try HostFile.write(Array((lines.joined(separator: "\n") + "\n").utf8), to: path, mode: 0o644)
    }
    return true
  }

  /// In the order of fleet.yaml, so that two branches whose profiles merge seldom conflict here.
  private var trackable: [(file: SecretFile, secret: DeclaredSecret?)] {
    let place = { (secret: DeclaredSecret) in (secret.declaration.name.span?.start ?? 0, secret.file) }
    let declared = secrets.declared.filter { !$0.kind.isGiven }.sorted { place($0) < place($1) }
    let authorities = secrets.fleet.authorities.filter { !$0.value.isOffline }.keys.sorted()
    return authorities.map { (.authorityKey($0), nil) } + declared.map { ($0.file, $0) }
  }

  private func tracked(in store: SecretFolder, thatExist: Bool) throws(SecretError)
    -> [(file: SecretFile, secret: DeclaredSecret?)]
  {
    let existing = Set(try SecretError.onHost { () throws(HostError) in try store.files() })
    return trackable.filter { existing.contains($0.file) == thatExist }
  }

  /// The release keys whose private half a store has.
  private static func keys(of store: SecretFolder) -> Set<String> {
    let files = ((try? store.releaseFiles() + store.formerReleaseKeys()) ?? []).filter(\.isPrivate)
    return Set(files.compactMap { ReleasePublicKey(of: $0, in: store)?.identifier })
  }
}

extension FleetSecrets {
  /// Says if a merge or an editor has damaged the identity.
  public func findings(ofIdentityFor store: SecretFolder) -> Report {
    do throws(SecretError) { return try StoreIdentity(of: self, for: store).mergeFindings } catch {
      return Report(error.finding(in: store))
    }
  }

  /// Says if the fleet has a store, and this checkout has nothing of it.
  public func findings(ofAbsent store: SecretFolder) -> Report {
    guard (try? store.files())?.isEmpty == true else { return Report() }
    return (try? StoreIdentity(of: self, for: store))?.findings(ofOther: store) ?? Report()
  }
}
