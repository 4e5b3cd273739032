public import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// The way from the CA that nodes have to the one that `secrets rekey` has put in its place: all trust both, all get new
/// certificates, and all drop the old CA. How far they are is read from their files, so any checkout can go on after a failure.
public struct AuthorityHandover: Sendable {
  public let name: Name
  /// Nodes that have a former CA.
  private(set) var outdatedNodes: [Name] = []
  /// Nodes that have to trust the new CA before any peer has a certificate of it, each with that file.
  public private(set) var pendingTrustFiles: [Name: [UInt8]] = [:]
  /// The file that comes with the new certificates while peers still have old ones; `nil` once it can be the store's.
  private(set) var transitionalFile: [UInt8]?

  /// `nil` unless a node has a former CA. The first certificate of a file is that of the CA which has signed the node's own.
  init?(_ name: Name, in store: SecretFolder, nodes: [FleetNode], snapshot: FleetSnapshot)
    throws(SecretError)
  {
    self.name = name
    guard let (new, former) = try store.succession(of: name) else { return nil }
    let own: [UInt8]
    do throws(SecretError) { own = try store.read(.authorityCertificate(name)) } catch {
      guard case .missing = error else { throw error }
      return nil
    }
    // A rotation by hand may have followed.
    guard CertificateFacts.all(in: own).map(\.identifier) == [new] else { return nil }
    var running: [(node: Name, identifiers: [String], file: [UInt8], isUnconfirmed: Bool)] = []
    var certificates: [String: [UInt8]] = [:]
    for node in nodes {
      guard let answer = snapshot[node.name], let status = answer.status, status.release != nil,
        !answer.isRemoved,
        let file = node.secrets.file(ofAuthority: name).flatMap({ answer.certificates[$0.path] })
      else { continue }
      let found: [CertificateFacts] = CertificateFacts.all(in: file)
      if found.contains(where: { former.contains($0.identifier) }) { outdatedNodes.append(node.name) }
      // A node that is down loses nothing, and would fail each further step.
      guard status.unconfirmed != nil || snapshot.state(of: node).state != .unready else { continue }
      running.append((node.name, found.map(\.identifier), file, status.unconfirmed != nil))
      for facts in found where certificates[facts.identifier] == nil {
        certificates[facts.identifier] = facts.pem
      }
    }
    guard !outdatedNodes.isEmpty else { return nil }
    let waiting = running.filter { $0.identifiers.first.map(former.contains) == true }
    // For a node that has missed all of it, the others do not trust the old CA again.
    guard !waiting.isEmpty, running.count > 1, !running.contains(where: { $0.identifiers == [new] })
    else { return }
    transitionalFile = own + former.flatMap { certificates[$0] ?? [] }
    for node in waiting where !node.identifiers.contains(new) {
      pendingTrustFiles[node.node] = node.file + (node.file.last == 10 ? [] : [10]) + own
    }
    for node in waiting where node.isUnconfirmed && pendingTrustFiles[node.node] == nil {
      pendingTrustFiles[node.node] = node.file
    }
  }
}
