internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// A new store for a fleet that has lost its own, or a part of it. What can still be read stays.
public struct NewStart {
  private var completion: StoreCompletion
  /// Where an encrypted store goes that the caller cannot open.
  private var abandoned: String?
  /// Public files whose private key is lost, or that of their CA.
  private var orphans: [SecretFile] = []
  /// What it costs, for people.
  public private(set) var costs: [String] = []

  private var store: SecretFolder { completion.store }
  private var secrets: FleetSecrets { completion.secrets }

  /// Finds out what is lost, and changes nothing.
  public init(_ completion: StoreCompletion) throws(SecretError) {
    self.completion = completion
    self.completion.change.ownership = .taken
    guard try !store.isSecond() else {
      throw .refused(
        "\(store.path) is a second store, which must not take the place of the fleet's",
        help: "delete that directory, and create it again with --second-store")
    }
    do throws(SecretError) { try store.unlock() } catch {
      guard case .locked(let failure) = error, failure.status == .findings else { throw error }
      let place = "\(store.path).lost-\(completion.now)"
      abandoned = place
      costs.append("\(error.message); it moves to \(place), and a plain store takes its place")
      let names = try Operators(of: store).current.map(\.name.description).joined(separator: ", ")
      costs.append("nothing is lost if CI or one of these operators still has a key: \(names)")
    }
    let (files, certificates) = try SecretError.onHost { () throws(HostError) in
      (try completion.store.files(), try completion.request.certificates(in: completion.store))
    }
    let identity = try StoreIdentity(of: secrets, for: store)
    let isOther = identity.findings(ofOther: store).hasErrors
    count(kept: abandoned == nil ? Set(files) : [], certificates, isOther: isOther)
    orphans = Set(orphans).intersection(files).sorted()
    guard
      try identity.findings(ofIncomplete: store).hasErrors || isOther || abandoned != nil || !orphans.isEmpty
    else {
      throw .refused(
        "\(store.path) has lost nothing",
        help: "run `\(imagegen: .secrets, secrets.name)` without --start-anew")
    }
  }

  /// Makes the new store the fleet's.
  public func run() throws(SecretError) -> StoreOutcome {
    if let abandoned { try store.abandon(to: abandoned) }
    let result = Result { () throws(SecretError) in
      try completion.apply { draft, identity throws(SecretError) in
        for file in orphans { try draft.remove(file) }
        return try completion.complete(draft, identity, waitsForValues: true)
      }
    }
    if let abandoned, (try? store.state(of: .releaseKey)) == .missing {
      try SecretError.onHost { () throws(HostError) in
        try HostFile.removeTree(store.path)
        try HostFile.rename(abandoned, to: store.path)
      }
    }
    return try result.get()
  }

  private mutating func count(
    kept: Set<SecretFile>, _ certificates: [MintingRequest.Issued], isOther: Bool
  ) {
    if isOther || !kept.contains(.releaseKey) {
      costs.append(
        "release key: the nodes refuse this store until `\(imagegen: .secretsAdopt, secrets.name)`, and the old one after it"
      )
    }
    if !kept.contains(.releaseKey) { orphans.append(.releasePublicKey) }
    let authorities = completion.request.authorities.filter { !$0.isOffline }.map(\.name.value)
    let lost = authorities.filter { !kept.contains(.authorityKey($0)) }
    for name in lost {
      costs.append(
        "CA \(name): a new one, which no node or client trusts yet; its clusters have to stop to change")
      orphans +=
        [.authorityCertificate(name)]
        + [SecretFile.Generation.old, .new].map { SecretFile.authority(name, generation: $0).certificate }
    }
    let reissued = certificates.filter { lost.contains($0.authority) || !kept.contains($0.files.key) }
    if !reissued.isEmpty { costs.append("certificates: \(reissued.count) are issued again") }
    orphans += reissued.map(\.files.certificate)
    let hosts = completion.request.nodes.filter(\.hasHostKey).map(\.node.value).filter {
      !kept.contains(.hostKey(of: $0))
    }
    if !hosts.isEmpty { costs.append("host keys: new ones for new installations; running nodes keep theirs") }
    orphans += hosts.map(SecretFile.hostPublicKey)
    var named = Set<Name>()
    for secret in secrets.declared where !kept.contains(secret.file) && named.insert(secret.name).inserted {
      let fate = secret.kind.isGiven ? "has to be set again" : "gets a new value"
      let risk = secrets.risk(ofReplacing: secret).map { "; \($0)" } ?? ""
      costs.append("secret \(secret.name): \(fate), unless a node still has it\(risk)")
    }
  }
}
