internal import Bundles
internal import InstallerCalls

/// Ports that the firewall of one release closes, and that the next one does not name. Everyone reaches what still listens there.
struct DroppedPorts {
  private let tree: NodeTree
  private let ports: [BundleManifest.Port]
  /// Those of the next release.
  private let units: [String]

  /// `nil` if there are none, if the operator has given up the firewall, or for a downgrade, which is a way back.
  init?(from old: InstalledRelease?, to new: InstalledRelease, in tree: NodeTree) {
    guard let old, new.manifest.sequence >= old.manifest.sequence,
      [old, new].allSatisfy({ $0.units.contains { $0.role == .firewall } })
    else { return nil }
    // Rules that cannot be read may have closed any of its ports.
    let closed: [BundleManifest.Port] =
      old.readFile(at: BundleManifest.Unit.firewallRules, in: tree).map {
        ClosedPorts.all(of: old.manifest, rules: $0)
      } ?? old.manifest.ports
    ports = closed.filter { port in
      !new.manifest.ports.contains { $0.number == port.number && $0.transport == port.transport }
    }
    (self.tree, units) = (tree, new.units.names + new.packageUnits)
    if ports.isEmpty { return nil }
  }

  /// Fails if a unit of the release listens on one of them, other than on a loopback address.
  ///
  /// - Parameter changing: Units that still run as the former release had them.
  /// - Returns: Those of these that listen.
  @discardableResult
  func requireNoListeners(except changing: [String] = []) throws(InstallerError) -> [String] {
    let sockets = try ListeningSockets.find(in: tree) { transport, number in
      ports.contains { $0.number == number && $0.transport == transport }
    }
    var listening: [String] = []
    for socket in sockets where !socket.isLoopback {
      guard let unit = try socket.findOwningUnit(among: units, in: tree) else { continue }
      guard changing.contains(unit) else { throw Self.failure(of: unit, at: socket) }
      listening.append(unit)
    }
    return listening
  }

  /// Keeps them closed until the firewall is loaded again: the services have yet to show where they listen.
  func close() throws(InstallerError) {
    let rules: [String] = ports.map {
      "add rule inet imagegen input " + ClosedPorts.rule($0.transport, [$0.number])
    }
    let words: [String] = [BundleManifest.Unit.firewallProgram, rules.joined(separator: "; ")]
    let status: Int32 = tree.calls.run(words, input: [], outputLimit: 0, milliseconds: 30_000).status
    if status != 0 {
      throw InstallerError(.rolledBack, "nft exited with status \(status)")
    }
  }

  private static func failure(of unit: String, at socket: ListeningSockets.Socket) -> InstallerError {
    let cause = InstallerError(
      rule: .droppedPort,
      "\(unit) still listens on \(socket.transport) port \(socket.port), which this release would open to everyone",
      help: """
        stop the service from listening there, or keep the port in its `ports`; to open it, declare it there as \
        `port-\(socket.port): {\(socket.transport): \(socket.port), from: [clients]}`
        """)
    return InstallerError(.rolledBack, cause.message, unit: unit, cause: cause)
  }
}
