internal import Bundles
internal import InstallerCalls

/// The ports that the firewall of one release closes and that the next release does not declare.
///
/// A service that kept listening on one of them would be reachable by everyone.
struct DroppedPorts {
  private let tree: NodeTree
  private let ports: [BundleManifest.Port]
  /// The names of the new release's units, including those of its packages.
  private let units: [String]

  /// Finds the ports that are dropped between two releases.
  ///
  /// Returns `nil` if there are none, if either release has no firewall, or for a downgrade, which serves as a rollback.
  init?(from old: InstalledRelease?, to new: InstalledRelease, in tree: NodeTree) {
    guard let old, new.manifest.sequence >= old.manifest.sequence,
      [old, new].allSatisfy({ release in release.units.contains { $0.role == .firewall } })
    else { return nil }
    let rules = old.readFileIfPossible(at: BundleManifest.Unit.firewallRules, in: tree)
    // Rules that cannot be read may have closed any of the old release's ports.
    let closedPorts = rules.map { ClosedPorts.all(of: old.manifest, rules: $0) } ?? old.manifest.ports
    // A closed firewall opens only the ports of ssh when they are no longer declared.
    let baseline = new.manifest.baseline
    let exposedPorts = closedPorts.filter { port in
      !baseline.closesOtherPorts || baseline.sshPorts.contains { port.contains($0, transport: "tcp") }
    }
    ports = new.manifest.ports.reduce(exposedPorts) { dropped, declared in
      dropped.flatMap { Self.parts(of: $0, outside: declared) }
    }
    self.tree = tree
    units = new.units.names + new.packageUnits
    if ports.isEmpty { return nil }
  }

  /// Throws if a unit of the new release listens, beyond loopback, on a port that the firewall stops closing.
  ///
  /// - Parameter exemptUnits: The units that may listen, because they still run as the previous release configured them.
  /// - Returns: The exempt units that do listen.
  @discardableResult
  func requireNoListeners(except exemptUnits: [String] = []) throws(InstallerError) -> [String] {
    let sockets = try ListeningSockets.find(in: tree) { transport, number in
      ports.contains { $0.contains(number, transport: transport) }
    }
    var listeners: [String] = []
    for socket in sockets where !socket.isLoopback {
      guard let unit = try socket.findOwningUnit(among: units, in: tree) else { continue }
      guard exemptUnits.contains(unit) else { throw Self.stillListeningError(unit: unit, socket: socket) }
      listeners.append(unit)
    }
    return listeners
  }

  /// Adds firewall rules that keep the ports closed until the next reload, as it is not yet known where the services listen.
  func close() throws(InstallerError) {
    let rules = ports.map { port in
      "add rule inet imagegen input " + ClosedPorts.rule(port.transport, [port.numbers])
    }
    let arguments = [BundleManifest.Unit.firewallProgram, rules.joined(separator: "; ")]
    let status = tree.calls.run(arguments, input: [], outputLimit: 0, milliseconds: 30_000).status
    guard status == 0 else { throw InstallerError(.rolledBack, "nft exited with status \(status)") }
  }

  /// Returns what remains of a port or a range without the numbers of another.
  private static func parts(of port: BundleManifest.Port, outside other: BundleManifest.Port)
    -> [BundleManifest.Port]
  {
    guard port.transport == other.transport, port.numbers.overlaps(other.numbers) else { return [port] }
    var (below, above) = (port, port)
    below.lastNumber = other.number - 1
    above.number = other.numbers.upperBound + 1
    return (port.number < other.number ? [below] : [])
      + (above.number <= port.numbers.upperBound ? [above] : [])
  }

  /// Returns the activation error for a unit that listens on a dropped port.
  private static func stillListeningError(unit: String, socket: ListeningSockets.Socket) -> InstallerError {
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
