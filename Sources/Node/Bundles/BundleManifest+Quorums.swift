extension BundleManifest {
  /// The groups whose voters the installer counts before a switch. While a cluster forms, no peer is up yet.
  public var countedQuorums: [Quorum] { formsQuorum ? [] : quorums.filter { $0.votes && $0.need > 1 } }

  /// Returns the TCP ports at which the other voters of a group can be reached from this node.
  ///
  /// A peer that names no group belongs to the one whose unit has the same port on this node.
  public func peers(of quorum: Quorum) -> [Peer] {
    peers.filter { peer in
      guard peer.transport == "tcp" else { return false }
      if let group = peer.group { return group == quorum.group }
      return ports.contains { $0.unit == quorum.unit && $0.transport == "tcp" && $0.number == peer.port }
    }
  }
}
