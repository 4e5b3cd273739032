public import Diagnostics
internal import FleetModel
internal import Host
public import NodeConnections
internal import RolloutPlanning
public import SecretGeneration
public import SecretStore

/// The release keys of a checkout, and whether nodes trust it. Only private keys count: every clone has the public ones.
public struct CheckoutKeys: Sendable {
  /// Why a node does not trust a checkout.
  public enum Distrust: Hashable {
    /// It trusts these keys only.
    case otherKeys(Set<String>)
    case revoked
    /// A file of its keys cannot be read.
    case unreadableKeys(String)
    /// It has no keys, and nothing shows that its secrets are from this store.
    case otherSecrets
  }

  private let store: SecretFolder
  /// Identifiers of the keys that can sign here.
  public private(set) var signingKeyIDs: Set<String> = []
  /// Those of the keys that they have replaced, which nodes trust until their next rollout.
  private var previousKeyIDs: Set<String> = []
  /// Whether the checkout is an old commit on purpose.
  public var isDowngrade: Bool = false
  /// The `.pub` files, those of other signers too.
  public private(set) var publishedKeys: [(name: String, key: ReleasePublicKey)] = []

  public init(_ store: SecretFolder) throws(SecretError) {
    self.store = store
    for file in try SecretError.onHost({ () throws(HostError) in try store.releaseFiles() }) {
      let bytes = try store.read(file)
      if !file.isPrivate {
        if let key = ReleasePublicKey(line: bytes) { publishedKeys.append((file.name, key)) }
      } else if let signer = ReleaseSigner(store, key: file), signer.sign(Array("imagegen/held".utf8)) != nil
      {
        signingKeyIDs.insert(signer.publicKey.identifier)
      }
    }
    for file in try SecretError.onHost({ () throws(HostError) in try store.formerReleaseKeys() }) {
      if let signer = ReleaseSigner(store, key: file), signer.sign(Array("imagegen/held".utf8)) != nil {
        previousKeyIDs.insert(signer.publicKey.identifier)
      }
    }
  }

  /// One key is enough, whatever the node's threshold: that is for releases, and no checkout has both signers' keys.
  ///
  /// - Parameter node: With its secrets read.
  public func distrust(of node: FleetNode, answer: NodeAnswer) -> Distrust? {
    let trust = answer.trust
    if let fault = trust.fault { return .unreadableKeys(fault) }
    if !signingKeyIDs.isEmpty, signingKeyIDs.isSubset(of: trust.revoked) { return .revoked }
    guard trust.keys.isEmpty else {
      return signingKeyIDs.union(previousKeyIDs).isDisjoint(with: trust.trusted)
        ? .otherKeys(trust.trusted) : nil
    }
    // The node is about to get the public keys.
    if signingKeyIDs.isEmpty, !publishedKeys.isEmpty, answer.status?.release != nil { return .otherKeys([]) }
    let found = node.secrets.files.filter { $0.stored?.isPrivate == true && answer.secrets[$0.path] != nil }
    let isSame = { (file: DeliveredFile) in file.digest == answer.secrets[file.path] }
    // Two stores may have been given the same value, and a machine that is taken over has its own host key.
    let isProved = found.contains { isSame($0) && $0.declaration?.kind.isGiven != true }
    return isProved || found.allSatisfy { isSame($0) || $0.role == .hostKey } ? nil : .otherSecrets
  }

  /// One finding for all nodes with the same reason. Another node's machine is reported as that.
  public func trustFindings(
    for nodes: [FleetNode], snapshot: FleetSnapshot, suggestions: CommandSuggestions,
    severity: Severity? = nil
  ) -> Report {
    var names: [Distrust: [Name]] = [:]
    var surplus: [String: [FleetNode]] = [:]
    var isTrustedElsewhere = false
    for node in nodes where node.profile.ownConfiguration == nil {
      guard let answer = snapshot[node.name], !node.identityFindings(for: answer).hasErrors else { continue }
      if let distrust = distrust(of: node, answer: answer) {
        names[distrust, default: []].append(node.name)
      } else if !answer.trust.keys.isEmpty {
        isTrustedElsewhere = true
        for key in answer.trust.trusted.subtracting(publishedKeys.map(\.key.identifier) + previousKeyIDs) {
          surplus[key, default: []].append(node)
        }
      }
    }
    return names.sorted { $0.value[0] < $1.value[0] }.reduce(
      into: unknownKeys(surplus, suggestions: suggestions)
    ) {
      report, group in
      let (reason, help) = explain(
        group.key, isTrustedElsewhere: isTrustedElsewhere, suggestions: suggestions)
      report.add(
        Diagnostic(
          SecretRules.untrusted, "this checkout is not trusted by \(group.value.abridged): \(reason)",
          at: nil,
          help: help, severity: severity, node: group.value[0].description))
    }
  }

  private func unknownKeys(_ nodes: [String: [FleetNode]], suggestions: CommandSuggestions) -> Report {
    nodes.sorted { $0.key < $1.key }.reduce(into: Report()) { report, entry in
      let (key, nodes) = entry
      let removal: String = suggestions.command(
        running: "grep -l \(key) \(NodeTrust.directory)/*.pub | xargs rm", on: nodes[0].name.description)
      report.add(
        Diagnostic(
          SecretRules.unknownKey,
          "the release key \(key) is trusted by \(nodes.map(\.name).abridged), but is not in \(store.path)",
          at: nil,
          help: isDowngrade && store.isSealed
            ? suggestions.currentStoreAdvice(path: store.path)
            : "pull first, as it may be a new key; if another signer uses it, get its .pub; if it was replaced, run "
              + "`\(removal)`, likewise for each node", node: nodes[0].name.description))
    }
  }

  private func explain(_ distrust: Distrust, isTrustedElsewhere: Bool, suggestions: CommandSuggestions) -> (
    reason: String, help: String
  ) {
    let list = { (keys: Set<String>) in keys.sorted().joined(separator: ", ") }
    if isDowngrade, store.isSealed, case .otherKeys = distrust {
      return (
        "\(store.path) has none of their release keys", suggestions.currentStoreAdvice(path: store.path)
      )
    }
    let anew = "`\(suggestions.adoptCommand)`"
    let get = "get the fleet's current store from git, from whoever deployed last or from a backup"
    let lost =
      "\(get); only if every copy is lost, run "
      + (signingKeyIDs.isEmpty
        ? "`\(suggestions.command(.secrets, "--start-anew"))`, then \(anew)"
        : "\(anew) to see what that costs")
    switch distrust {
    case .otherKeys(let keys):
      let own = signingKeyIDs.isEmpty ? "no private release key" : "the release key \(list(signingKeyIDs))"
      let missed =
        "; if a node has missed a new release key, copy that to it as docs/operating/secrets.md says"
      return (
        "\(store.path) has \(own)" + (keys.isEmpty ? "" : ", and needs \(list(keys))"),
        lost + (isTrustedElsewhere ? missed : "")
      )
    case .revoked:
      return (
        "its release key \(list(signingKeyIDs)) is revoked",
        "\(get); if this is it, run `\(suggestions.command(.secrets, "--release-key", "next"))`, "
          + "and copy release-next.pub to \(NodeTrust.directory) on each node"
      )
    case .unreadableKeys(let fault):
      return ("ND002: \(fault)", "correct the file on the node, then run `\(suggestions.retry)`")
    case .otherSecrets: return ("the secrets there are not those of \(store.path)", lost)
    }
  }
}
