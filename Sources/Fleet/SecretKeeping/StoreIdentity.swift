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
    guard !KeyText.hasConflict(bytes) else {
      throw .refused(
        "\(path) \(SecretFlaw.conflict.message)",
        help:
          "keep the lines `file` of both sides, and the lines `release-key` of the store that the nodes use")
    }
    let lines = KeyText.lines(bytes).filter { !$0[0].hasPrefix("#") }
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
          "ask whoever has the store to share it with `imagegen operators add`, or name it with --secrets; if every "
          + "copy is lost, `imagegen secrets \(secrets.name) --start-anew` shows what a new one costs; for staging or a "
          + "test, `imagegen secrets \(secrets.name) --secrets DIR --second-store` creates a second one"))
  }

  /// Says what the fleet has and this copy of its store lacks, unless an operator has deleted it here to get another.
  func findings(ofIncomplete store: SecretFolder) throws(SecretError) -> Report {
    let deletable = try store.inventory()
    var report = Report()
    for (file, secret) in try tracked(in: store, thatExist: false) where files.contains(file) {
      guard !deletable.contains(file) || secret.flatMap(secrets.risk) != nil else { continue }
      let other = secret.map {
        "run `imagegen secrets recover \(secrets.name)/\($0.name)` to fetch it from the nodes; "
          + "`\($0.command)` generates another"
      }
      report.add(
        Diagnostic(
          StoreRules.lostSecret, "\(store.path) lacks \(file), which the fleet has",
          at: secret?.declaration.name.span,
          help: "restore it from an up-to-date copy of the store, or "
            + (other ?? "see what `imagegen secrets \(secrets.name) --start-anew` costs"),
          node: secret?.node?.description))
    }
    return report
  }

  /// The files of a store that an identity lists.
  func files(in store: SecretFolder) throws(SecretError) -> Set<SecretFile> {
    isExempt ? [] : Set(try tracked(in: store, thatExist: true).map(\.file))
  }

  /// Adds what a store has now. Returns whether the file has changed.
  func record(_ store: SecretFolder) throws(SecretError) -> Bool {
    let keys = keys.union(Self.keys(of: store))
    let files = try files(in: store).union(
      files.intersection(tracked(in: store, thatExist: false).map(\.file)))
    guard !isExempt, (try? store.state(of: .releaseKey)) != .missing, !keys.isEmpty,
      keys != self.keys || files != self.files
    else { return false }
    let lines =
      [
        "# The public identity of this fleet's secret store. `imagegen secrets` writes it; commit it.",
        "fleet \(secrets.name)",
      ]
      + keys.sorted().map { "release-key \($0)" } + files.sorted().map { "file \($0)" }
    try SecretError.onHost { () throws(HostError) in
      try HostFile.write(Array((lines.joined(separator: "\n") + "\n").utf8), to: path, mode: 0o644)
    }
    return true
  }

  /// Git keeps an encrypted store up to date. Listing its passwords would only make branches conflict.
  private func tracked(in store: SecretFolder, thatExist: Bool) throws(SecretError)
    -> [(file: SecretFile, secret: DeclaredSecret?)]
  {
    let isSealed = store.isSealed
    let existing = Set(try SecretError.onHost { () throws(HostError) in try store.files() })
    let declared = secrets.declared.filter {
      !$0.kind.isGiven && (!isSealed || secrets.risk(ofReplacing: $0) != nil)
    }
    let authorities = secrets.fleet.authorities.filter { !$0.value.isOffline }.keys.sorted()
    let all: [(file: SecretFile, secret: DeclaredSecret?)] =
      authorities.map { (.authorityKey($0), nil) } + declared.map { ($0.file, $0) }
    return all.filter { existing.contains($0.file) == thatExist }
  }

  /// The release keys whose private half a store has.
  private static func keys(of store: SecretFolder) -> Set<String> {
    let files = ((try? store.releaseFiles()) ?? []).filter(\.isPrivate)
    return Set(files.compactMap { ReleasePublicKey(of: $0, in: store)?.identifier })
  }
}

extension FleetSecrets {
  /// Says if the fleet has a store, and this checkout has nothing of it.
  public func findings(ofAbsent store: SecretFolder) -> Report {
    guard (try? store.files())?.isEmpty == true else { return Report() }
    return (try? StoreIdentity(of: self, for: store))?.findings(ofOther: store) ?? Report()
  }
}
