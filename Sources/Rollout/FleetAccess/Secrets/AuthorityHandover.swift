public import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// The progress of replacing a CA on the nodes, after `secrets rekey` has replaced it in the store.
///
/// First all nodes trust both CAs, then all get new certificates, and finally all drop the previous CA.
/// The progress is read from the nodes' files, so any checkout can continue after a failure.
public struct AuthorityHandover: Sendable {
  /// The file in which a node keeps the certificates of the CA.
  private struct InstalledFile {
    let node: Name
    let bytes: [UInt8]
    /// The certificates in the file. The first belongs to the CA that signed the node's own certificate.
    let certificates: [CertificateFacts]
    let isReleaseUnconfirmed: Bool
    let isNodeDown: Bool

    var certificateIDs: [String] { certificates.map(\.identifier) }

    /// Finds a node's CA file in a snapshot. Returns `nil` unless the node is set up and has the file.
    init?(ofAuthority name: Name, on node: FleetNode, snapshot: FleetSnapshot) {
      guard let answer = snapshot[node.name], let status = answer.status, status.release != nil,
        !answer.isRemoved, let path = node.secrets.file(ofAuthority: name)?.path,
        let bytes = answer.certificates[path]
      else { return nil }
      self.node = node.name
      self.bytes = bytes
      certificates = CertificateFacts.all(in: bytes)
      isReleaseUnconfirmed = status.unconfirmed != nil
      isNodeDown = status.unconfirmed == nil && snapshot.state(of: node).state == .unready
    }

    /// Returns the file's bytes followed by another certificate, which starts on a new line.
    func appending(_ certificate: [UInt8]) -> [UInt8] {
      let newline = UInt8(ascii: "\n")
      return bytes + (bytes.last == newline ? [] : [newline]) + certificate
    }
  }

  /// The name of the CA.
  public let name: Name
  /// The nodes that still trust a previous CA.
  let outdatedNodes: [Name]
  /// The CA file that each node must get, so that it trusts the new CA before any peer uses that.
  public private(set) var pendingTrustFiles: [Name: [UInt8]] = [:]
  /// The CA file that is delivered with the new certificates while peers still have old ones. It is `nil`
  /// once the store's file is enough.
  private(set) var transitionalFile: [UInt8]?

  /// Determines the remaining steps of replacing a CA. Returns `nil` unless a node trusts a previous CA.
  init?(_ name: Name, in store: SecretFolder, nodes: [FleetNode], snapshot: FleetSnapshot) throws(SecretError)
  {
    guard let (newID, previousIDs) = try store.succession(of: name),
      let newCertificate = try Self.readCertificate(ofAuthority: name, from: store)
    else { return nil }
    // The operator may have rotated the CA by hand after `secrets rekey`.
    guard CertificateFacts.all(in: newCertificate).map(\.identifier) == [newID] else { return nil }
    let files = nodes.compactMap { InstalledFile(ofAuthority: name, on: $0, snapshot: snapshot) }
    self.name = name
    outdatedNodes = files.filter { $0.certificateIDs.contains(where: previousIDs.contains) }.map(\.node)
    guard !outdatedNodes.isEmpty else { return nil }

    // A node that is down loses nothing, and would fail each further step.
    let activeFiles = files.filter { !$0.isNodeDown }
    let outdatedFiles = activeFiles.filter { $0.certificateIDs.first.map(previousIDs.contains) == true }
    // If a node has missed the whole handover, the others do not trust the previous CA again.
    let hasFinishedNode = activeFiles.contains { $0.certificateIDs == [newID] }
    guard !outdatedFiles.isEmpty, activeFiles.count > 1, !hasFinishedNode else { return }

    let certificates = activeFiles.flatMap(\.certificates)
    let previousCertificates = previousIDs.compactMap { id in certificates.first { $0.identifier == id } }
    transitionalFile = newCertificate + previousCertificates.flatMap(\.pem)
    for file in outdatedFiles {
      if !file.certificateIDs.contains(newID) {
        pendingTrustFiles[file.node] = file.appending(newCertificate)
      } else if file.isReleaseUnconfirmed {
        pendingTrustFiles[file.node] = file.bytes
      }
    }
  }

  /// Reads the certificate file of a CA from the store. Returns `nil` if the file is missing.
  private static func readCertificate(ofAuthority name: Name, from store: SecretFolder) throws(SecretError)
    -> [UInt8]?
  {
    do throws(SecretError) {
      return try store.read(.authorityCertificate(name))
    } catch {
      guard case .missing = error else { throw error }
      return nil
    }
  }
}
