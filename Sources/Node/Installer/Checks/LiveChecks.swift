internal import Bundles
internal import Digests
internal import InstallerCalls

/// Checks the ports, addresses, clock and peers of the running system.
final class LiveChecks: NodeCheck {
  func run() throws(InstallerError) {
    try checkPorts()
    try checkAddresses()
    checkClock()
    try checkPeers()
  }

  /// The clock is right enough to judge certificates by.
  private func checkClock() {
    if tree.calls.seconds() < manifest.epoch {
      addFinding(
        .date, "the clock is earlier than the release date",
        help: "set the clock, for example with `timedatectl set-ntp true`")
    } else if tree.calls.isClockSet() == 0 {
      addFinding(
        .clockSource, "the clock is not synchronised with a time server",
        help:
          "check with `timedatectl` that a time service runs, and that the node reaches its time server on UDP port 123"
      )
    }
  }

  /// Units of packages that only the active release runs. Those of the host, and of a package that stays, go on.
  private var stoppingPackageUnits: [String] {
    guard let active else { return [] }
    let enabled: [String: String] =
      context.findPackageManager()?.enablingLinks(of: manifest.host.packages) ?? [:]
    let staying: [String] =
      tree.readWords(in: NodePaths.hostUnits).flatMap { $0 }
      + enabled.keys.map { NodePaths.lastComponent(of: $0) }
    let existing: [String] = active.manifest.units.filter { $0.isExisting }.map { $0.name }
    return (existing + active.packageUnits).filter { name in
      !staying.contains(name) && !manifest.units.contains { $0.name == name }
    }
  }

  /// Ports are free, or held by units that the bundle replaces.
  private func checkPorts() throws(InstallerError) {
    let held = try ListeningSockets.find(in: tree) { transport, number in
      manifest.ports.contains { $0.number == number && $0.transport == transport }
    }
    var told = Set<String>()
    let stopping: [String] = held.isEmpty ? [] : stoppingPackageUnits
    for socket in held {
      guard
        let port = manifest.ports.first(where: {
          $0.number == socket.port && $0.transport == socket.transport
        })
      else { continue }
      // A listener on the loopback interface, such as systemd-resolved, leaves the node's other addresses free.
      if socket.isLoopback, let address = port.address, !address.hasPrefix("127."),
        !["0.0.0.0", "::", "::1"].contains(address)
      {
        continue
      }
      let existing: [String] = manifest.units.filter { $0.isExisting && $0.name == port.unit }.map { $0.name }
      let owner: String? = (try? socket.findOwningUnit(among: existing + stopping, in: tree)) ?? socket.owner
      // systemd itself has the socket of a socket unit open.
      let isActivated: Bool = (active?.manifest.ports ?? []).contains { former in
        former.number == port.number && former.transport == port.transport && former.socket != nil
          && owner == "init.scope"
      }
      // What the release stops gives up its ports before anything starts.
      let leaving = (active?.manifest.units ?? []).filter { !$0.isExisting }
      let ours =
        (manifest.host.masks + stopping + tree.readWords(in: NodePaths.removedUnits).flatMap { $0 }).contains
      {
        $0 == owner
      }
        || (manifest.units + leaving).contains { unit in
          owner == unit.name || unit.startedNames.contains { $0 == owner }
        }
      guard !ours, !isActivated, told.insert("\(port.transport) \(port.number)").inserted else { continue }
      addFinding(
        .port,
        "\(port.transport) port \(port.number) is in use by \(owner ?? "a process without a unit")",
        subject: port.unit,
        help: owner == nil
          ? "stop that process, or use another port for the service"
          : "name that unit in `existing-unit` or `replaces`, or use another port for the service")
    }
  }

  /// Addresses that services are bound to are this machine's. The kernel's tables say which are (proc(5), net).
  private func checkAddresses() throws(InstallerError) {
    let wanted = Set(manifest.ports.compactMap { $0.address })
    guard !wanted.isEmpty, let process = try tree.link("proc/self") else { return }
    let routes = try tree.read("proc/\(process)/net/fib_trie", limit: 16 << 20) ?? []
    let interfaces = try tree.read("proc/\(process)/net/if_inet6", limit: 4 << 20) ?? []
    let own = MachineAddresses(routes: routes, interfaces: interfaces)
    for port in manifest.ports {
      guard let address = port.address, !own.contains(address) else { continue }
      addFinding(
        .address, "no interface has address \(address), which port \(port.number) binds to",
        subject: port.unit, help: "bring up the network first, or assign the address to this node")
    }
  }

  /// Peers have addresses here, and enough of them answer. While a cluster forms nobody is up yet: then only names
  /// are asked for. Names are looked up in /etc/hosts, the node's and the bundle's, and by getent(1) otherwise: a
  /// static program cannot load what nsswitch.conf(5) names.
  private func checkPeers() throws(InstallerError) {
    let names = NameResolver(tree: tree, additionalHosts: inspection.texts["etc/hosts"] ?? [])
    // A bundle of which only the beginning is known may bring the names.
    let bringsNames = bundle == nil && manifest.files.contains { $0.path == "etc/hosts" }
    var addresses: [String: String] = [:]
    var reached = Set<String>()
    for peer in manifest.peers {
      let address = addresses[peer.host] ?? names.resolve(peer.host).first
      guard let address else {
        if !bringsNames {
          addFinding(
            .peerName, "cannot resolve \(peer.host)", subject: peer.node, help: "add it to /etc/hosts")
        }
        continue
      }
      addresses[peer.host] = address
      guard peer.transport == "tcp", !manifest.formsQuorum, !reached.contains(peer.node) else { continue }
      if tree.calls.connect(address, port: peer.port, milliseconds: 1000) == 0 { reached.insert(peer.node) }
    }
    for quorum in manifest.quorums where quorum.votes && !manifest.formsQuorum && quorum.need > 1 {
      if reached.count + 1 < quorum.need {
        addFinding(
          .quorum,
          """
          only \(reached.count) of \(quorum.size - 1) peers answer; group \(quorum.group) has no majority, \
          even with this node
          """,
          subject: quorum.unit, help: "start the other nodes first")
      } else if reached.count < quorum.need, quorum.need < quorum.size, restarts(quorum.unit) {
        addFinding(
          .quorum,
          """
          only \(reached.count) of \(quorum.size - 1) peers answer; group \(quorum.group) loses its majority \
          while this node restarts
          """,
          subject: quorum.unit, help: "start the other nodes first")
      }
    }
  }

  /// Whether a service is a member of its group now, and installing the bundle would stop it for a moment.
  private func restarts(_ unit: String) -> Bool {
    guard let active, !inspection.isAlreadyActive else { return false }
    let restarts = active.change(
      to: manifest, newSecrets: inspection.newSecrets, editedPaths: [], texts: { inspection.texts[$0] },
      in: tree
    )
    .restarts
    let isRestarted = manifest.units.contains { row in
      UnitText.runs(row, as: unit) && row.startedNames.contains { restarts.contains($0) }
    }
    guard isRestarted else { return false }
    return active.manifest.ports.contains { port in
      port.unit == unit && port.transport == "tcp"
        && tree.calls.connect(port.address ?? "127.0.0.1", port: port.number, milliseconds: 1000) == 0
    }
  }
}
