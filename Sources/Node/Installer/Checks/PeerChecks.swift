internal import Bundles
internal import Digests
internal import InstallerCalls

/// Checks that the names of the peers resolve, and that each group in which this node votes keeps its majority.
final class PeerChecks: NodeCheck {
  private static let connectTimeoutMilliseconds: Int = 1000

  /// The address of each peer's host name that has been resolved.
  private var addressesByHost: [String: String] = [:]

  /// Runs the checks. `localSockets` are those that listen on the release's ports on this node.
  func run(localSockets: [ListeningSockets.Socket]) {
    resolvePeerNames()
    for quorum in manifest.countedQuorums { check(quorum, localSockets: localSockets) }
  }

  /// Fills `addressesByHost`, and records a finding for each name that does not resolve.
  ///
  /// Names are looked up in the node's and the bundle's /etc/hosts, and then with getent(1).
  private func resolvePeerNames() {
    let resolver = NameResolver(tree: tree, additionalHosts: inspection.texts["etc/hosts"] ?? [])
    // If only the manifest is known, the bundle's hosts file may still define a name.
    let hasUnreadHostsFile = bundle == nil && manifest.files.contains { $0.path == "etc/hosts" }
    var seenHosts: Set<String> = []
    for peer in manifest.peers where seenHosts.insert(peer.host).inserted {
      addressesByHost[peer.host] = resolver.resolve(peer.host).first
      if addressesByHost[peer.host] == nil, !hasUnreadHostsFile {
        addFinding(.peerName, "cannot resolve \(peer.host)", subject: peer.node, help: "add it to /etc/hosts")
      }
    }
  }

  /// Checks that a group has a majority with this node, and keeps it while this node restarts.
  ///
  /// A voter that cannot be asked may be up, so it never causes a finding, but at most a warning.
  private func check(_ quorum: BundleManifest.Quorum, localSockets: [ListeningSockets.Socket]) {
    let (answering, silent) = contactVoters(of: quorum, localSockets: localSockets)
    guard answering.count < quorum.need else { return }
    let peerCount = quorum.size - 1
    let unaskedCount = max(0, peerCount - answering.count - silent.count)
    let possibleCount = answering.count + unaskedCount
    let tally = "only \(answering.count) of \(peerCount) peers answer; group \(quorum.group)"
    let help =
      "start the other nodes first; no port of the service answers on " + silent.joined(separator: ", ")
    if possibleCount + 1 < quorum.need {
      return addFinding(
        .quorum, tally + " has no majority, even with this node", subject: quorum.unit, help: help)
    }
    guard quorum.need < quorum.size, wouldInterrupt(quorum.unit, localSockets: localSockets) else { return }
    if possibleCount < quorum.need {
      addFinding(
        .quorum, tally + " loses its majority while this node restarts", subject: quorum.unit, help: help)
    } else {
      inspection.warnings.append(
        InstallerError(
          rule: .quorum,
          """
          cannot tell whether group \(quorum.group) keeps its majority: this node knows no TCP port at which to ask \
          \(unaskedCount) of \(peerCount) peers
          """,
          help:
            "make sure that the other voters are up, or open a TCP port of the service with `from: [peers]`"))
    }
  }

  /// Connects to the other voters of a group, and returns the names of those that answer and of those that do not.
  private func contactVoters(
    of quorum: BundleManifest.Quorum, localSockets: [ListeningSockets.Socket]
  ) -> (answering: [String], silent: [String]) {
    var answering: [String] = []
    var asked: Set<String> = []
    for peer in manifest.peers(of: quorum) where !answering.contains(peer.node) {
      guard let address = addressesByHost[peer.host] else { continue }
      if canConnect(to: address, port: peer.port) { answering.append(peer.node) }
      // A program that listens only on a loopback address here does so on its peers too, whatever the profile admits.
      let listeners = localSockets.filter { $0.transport == "tcp" && $0.port == peer.port }
      if listeners.isEmpty || listeners.contains(where: { !$0.isLoopback }) { asked.insert(peer.node) }
    }
    return (answering, asked.filter { !answering.contains($0) }.sorted())
  }

  /// Returns whether installing the bundle would restart a unit that currently serves on one of its ports.
  private func wouldInterrupt(_ unitName: String, localSockets: [ListeningSockets.Socket]) -> Bool {
    guard let active, !inspection.isAlreadyActive else { return false }
    let change = active.change(
      to: manifest, newSecrets: inspection.newSecrets, editedPaths: [], texts: { inspection.texts[$0] },
      in: tree)
    let restartedUnits = change.restarts
    let isRestarted = manifest.units.contains { unit in
      UnitText.runs(unit, as: unitName) && unit.startedNames.contains { restartedUnits.contains($0) }
    }
    guard isRestarted else { return false }
    return active.manifest.ports.contains { port in
      guard port.unit == unitName else { return false }
      return localSockets.contains { port.contains($0.port, transport: $0.transport) }
        || port.transport == "tcp" && canConnect(to: port.address ?? "127.0.0.1", port: port.number)
    }
  }

  /// Returns whether a TCP connection succeeds before the timeout.
  private func canConnect(to address: String, port: Int) -> Bool {
    tree.calls.connect(address, port: port, milliseconds: Self.connectTimeoutMilliseconds) == 0
  }
}
