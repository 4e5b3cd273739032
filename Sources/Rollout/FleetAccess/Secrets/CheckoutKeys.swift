public import Diagnostics
internal import FleetModel
internal import Host
public import NodeConnections
internal import RolloutPlanning
public import SecretGeneration
public import SecretStore

/// The signing keys of the operator's checkout, which decide whether nodes trust it. Only private keys count, as
/// every clone has the public ones.
public struct CheckoutKeys: Sendable {
  /// The reason why a node does not trust a checkout.
  public enum Distrust: Hashable {
    /// The node trusts only these keys.
    case otherKeys(Set<String>)
    /// The node has revoked all keys of the checkout.
    case revoked
    /// One of the node's key files cannot be read.
    case unreadableKeys(String)
    /// The node has no keys, and nothing shows that its secrets come from this store.
    case otherSecrets
  }

  private let store: SecretFolder
  /// The identifiers of the keys with which this checkout can sign.
  public private(set) var signingKeyIDs: Set<String> = []
  /// The identifiers of replaced keys, which nodes trust until their next rollout.
  private var previousKeyIDs: Set<String> = []
  /// Whether the checkout is an old commit on purpose.
  public var isDowngrade: Bool = false
  /// The store's `.pub` files, including those of other signers.
  public private(set) var publishedKeys: [(name: String, key: ReleasePublicKey)] = []

  /// Reads the current and previous release keys from a secret store.
  public init(_ store: SecretFolder) throws(SecretError) {
    self.store = store
    for file in try SecretError.onHost({ () throws(HostError) in try store.releaseFiles() }) {
      let bytes = try store.read(file)
      if !file.isPrivate {
        if let key = ReleasePublicKey(line: bytes) { publishedKeys.append((file.name, key)) }
      } else if let id = verifiedKeyID(of: file) {
        signingKeyIDs.insert(id)
      }
    }
    for file in try SecretError.onHost({ () throws(HostError) in try store.formerReleaseKeys() }) {
      if let id = verifiedKeyID(of: file) { previousKeyIDs.insert(id) }
    }
  }

  /// Returns the identifier of a private key, or `nil` if the key cannot sign a test message.
  private func verifiedKeyID(of file: SecretFile) -> String? {
    guard let signer = ReleaseSigner(store, key: file), signer.sign(Array("imagegen/held".utf8)) != nil else {
      return nil
    }
    return signer.publicKey.identifier
  }

  /// Returns why a node does not trust the keys or secrets in the operator's secret store, or `nil` if it does.
  ///
  /// One key is enough. The node's threshold applies to releases, and no checkout has both signers' keys.
  ///
  /// - Parameter node: A node whose secrets are loaded.
  public func distrust(of node: FleetNode, answer: NodeAnswer) -> Distrust? {
    let trust = answer.trust
    if let error = trust.fault { return .unreadableKeys(error) }
    if !signingKeyIDs.isEmpty, signingKeyIDs.isSubset(of: trust.revoked) { return .revoked }
    guard trust.keys.isEmpty else {
      let hasTrustedKey = !signingKeyIDs.union(previousKeyIDs).isDisjoint(with: trust.trusted)
      return hasTrustedKey ? nil : .otherKeys(trust.trusted)
    }
    // The node is about to get the public keys.
    if signingKeyIDs.isEmpty, !publishedKeys.isEmpty, answer.status?.release != nil { return .otherKeys([]) }
    return secretsMatchStore(on: node, answer: answer) ? nil : .otherSecrets
  }

  /// Returns whether the secrets on a node appear to come from this store: a generated one matches, or none
  /// differs except the host key.
  private func secretsMatchStore(on node: FleetNode, answer: NodeAnswer) -> Bool {
    let installedFiles = node.secrets.files.filter {
      $0.stored?.isPrivate == true && answer.secrets[$0.path] != nil
    }
    let matches = { (file: DeliveredFile) in file.digest == answer.secrets[file.path] }
    // Two stores may have been given the same value, and a machine that is taken over has its own host key.
    return installedFiles.contains { matches($0) && $0.declaration?.kind.isGiven != true }
      || installedFiles.allSatisfy { matches($0) || $0.role == .hostKey }
  }

  /// Reports the nodes that do not trust this checkout, and the trusted keys that the store lacks.
  ///
  /// Nodes with the same reason share a finding. A machine with the wrong identity is skipped, because
  /// `identityFindings(for:)` reports it.
  public func trustFindings(
    for nodes: [FleetNode], snapshot: FleetSnapshot, suggestions: CommandSuggestions,
    severity: Severity? = nil
  ) -> Report {
    var nodesByDistrust: [Distrust: [Name]] = [:]
    var nodesByUnknownKey: [String: [Name]] = [:]
    var isTrustedElsewhere = false
    for node in nodes where node.profile.ownConfiguration == nil {
      guard let answer = snapshot[node.name], !node.identityFindings(for: answer).hasErrors else { continue }
      if let distrust = distrust(of: node, answer: answer) {
        nodesByDistrust[distrust, default: []].append(node.name)
      } else if !answer.trust.keys.isEmpty {
        isTrustedElsewhere = true
        for key in answer.trust.trusted.subtracting(publishedKeys.map(\.key.identifier) + previousKeyIDs) {
          nodesByUnknownKey[key, default: []].append(node.name)
        }
      }
    }

    var report = Report()
    for (key, names) in nodesByUnknownKey.sorted(by: { $0.key < $1.key }) {
      report.add(finding(forUnknownKey: key, trustedBy: names, suggestions: suggestions))
    }
    for (distrust, names) in nodesByDistrust.sorted(by: { $0.value[0] < $1.value[0] }) {
      let (reason, help) = explanation(
        of: distrust, isTrustedElsewhere: isTrustedElsewhere, suggestions: suggestions)
      report.add(
        Diagnostic(
          SecretRules.untrusted, "this checkout is not trusted by \(names.abridged): \(reason)", at: nil,
          help: help, severity: severity, node: names[0].description))
    }
    return report
  }

  /// Returns the finding that nodes trust a release key that is not in the store.
  private func finding(forUnknownKey key: String, trustedBy nodes: [Name], suggestions: CommandSuggestions)
    -> Diagnostic
  {
    let removalCommand = suggestions.command(
      running: "grep -l \(key) \(NodeTrust.directory)/*.pub | xargs rm", on: nodes[0].description)
    let help =
      isDowngrade && store.isSealed
      ? suggestions.currentStoreAdvice(path: store.path)
      : "pull first, as it may be a new key; if another signer uses it, get its .pub; if it was replaced, run "
        + "`\(removalCommand)`, likewise for each node"
    return Diagnostic(
      SecretRules.unknownKey,
      "the release key \(key) is trusted by \(nodes.abridged), but is not in \(store.path)", at: nil,
      help: help, node: nodes[0].description)
  }

  /// Returns the texts that tell the operator why nodes distrust this checkout, and how to fix that.
  ///
  /// - Parameter isTrustedElsewhere: Whether another node trusts a key of this checkout.
  private func explanation(
    of distrust: Distrust, isTrustedElsewhere: Bool, suggestions: CommandSuggestions
  ) -> (reason: String, help: String) {
    let list = { (keys: Set<String>) in keys.sorted().joined(separator: ", ") }
    let fetchStoreHelp = "get the fleet's current store from git, from whoever deployed last or from a backup"
    let adoptionSteps =
      signingKeyIDs.isEmpty
      ? "`\(suggestions.command(.secrets, "--start-anew"))`, then `\(suggestions.adoptCommand)`"
      : "`\(suggestions.adoptCommand)` to see what that costs"
    let wrongStoreHelp = "\(fetchStoreHelp); only if every copy is lost, run " + adoptionSteps
    switch distrust {
    case .otherKeys where isDowngrade && store.isSealed:
      return (
        "\(store.path) has none of their release keys", suggestions.currentStoreAdvice(path: store.path)
      )
    case .otherKeys(let keys):
      let availableKeys =
        signingKeyIDs.isEmpty ? "no private release key" : "the release key \(list(signingKeyIDs))"
      let missedKeyHelp =
        "; if a node has missed a new release key, copy that to it as docs/operating/secrets.md says"
      return (
        "\(store.path) has \(availableKeys)" + (keys.isEmpty ? "" : ", and needs \(list(keys))"),
        wrongStoreHelp + (isTrustedElsewhere ? missedKeyHelp : "")
      )
    case .revoked:
      return (
        "its release key \(list(signingKeyIDs)) is revoked",
        "\(fetchStoreHelp); if this is it, run `\(suggestions.command(.secrets, "--release-key", "next"))`, "
          + "and copy release-next.pub to \(NodeTrust.directory) on each node"
      )
    case .unreadableKeys(let error):
      return ("ND002: \(error)", "correct the file on the node, then run `\(suggestions.retry)`")
    case .otherSecrets:
      return ("the secrets there are not those of \(store.path)", wrongStoreHelp)
    }
  }
}
