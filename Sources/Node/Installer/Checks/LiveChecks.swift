internal import Bundles
internal import Digests
internal import InstallerCalls

/// Checks the ports, addresses, clock and peers of the running system.
final class LiveChecks: NodeCheck {
  func run() throws(InstallerError) {
    let sockets = try ListeningSockets.find(in: tree) { transport, number in
      manifest.ports.contains { Self.port($0, claims: number, transport: transport) }
    }
    checkPorts(against: sockets)
    try checkListenersThatWouldBeCutOff()
    try checkAddresses()
    checkClock()
    PeerChecks(inspection: inspection).run(localSockets: sockets)
  }

  /// Checks that the clock is synchronised and not before the release date, because certificates depend on it.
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

  // MARK: Ports and addresses

  /// Returns whether another program's socket at this number conflicts with a port.
  ///
  /// The sockets of UDP clients look like listeners, and Linux numbers them from 32768, so a range tolerates those.
  private static func port(_ port: BundleManifest.Port, claims number: Int, transport: String) -> Bool {
    port.contains(number, transport: transport)
      && (port.lastNumber == nil || transport == "tcp" || number < 32768)
  }

  /// Checks that each port of the release is free, or held by a unit that the release runs or stops.
  private func checkPorts(against sockets: [ListeningSockets.Socket]) {
    guard !sockets.isEmpty else { return }
    let stoppingUnits = findStoppingPackageUnits()
    var reportedPorts: Set<String> = []
    for socket in sockets {
      let port = manifest.ports.first { Self.port($0, claims: socket.port, transport: socket.transport) }
      guard let port else { continue }
      // A service may declare the port of a tunnel, whose socket is the kernel's.
      if socket.transport == "udp", socket.isOfKernel { continue }
      // A listener on the loopback interface, such as systemd-resolved, leaves the node's other addresses free.
      if socket.isLoopback, let address = port.address, !Self.isLoopbackOrWildcard(address) { continue }
      // A program picks free ports from its range, and the firewall leaves the loopback interface alone.
      if socket.isLoopback, port.lastNumber != nil { continue }
      if inspection.purpose == .nixOSComparison, isHeldByItsNixOSService(socket, port: port) { continue }
      let existingUnits = manifest.units.filter { $0.isExisting && $0.name == port.unit }.map { $0.name }
      let owner = (try? socket.findOwningUnit(among: existingUnits + stoppingUnits, in: tree)) ?? socket.owner
      if isRunOrStoppedByRelease(owner, stoppingPackageUnits: stoppingUnits) { continue }
      // systemd itself holds the socket of a socket unit.
      if owner == "init.scope", activeReleaseHasSocketUnit(for: port) { continue }
      guard reportedPorts.insert("\(port.transport) \(port.number)").inserted else { continue }
      addFinding(
        .port, "\(port.transport) port \(socket.port) is in use by \(owner ?? "a process without a unit")",
        subject: port.unit,
        help: owner == nil
          ? "stop that process, or use another port for the service"
          : "name that unit in `existing-unit` or `replaces`, or use another port for the service")
    }
  }

  /// Checks that a release which turns `firewall: closed` on declares the ports of all programs that keep running.
  ///
  /// A downgrade serves as a rollback, which is never refused because of a port.
  private func checkListenersThatWouldBeCutOff() throws(InstallerError) {
    guard manifest.baseline.closesOtherPorts, active?.manifest.baseline.closesOtherPorts != true,
      manifest.sequence >= active?.manifest.sequence ?? 0
    else { return }
    let change = ReleaseChange(from: active?.manifest, to: manifest, secrets: [], oldTexts: { _ in nil })
    let endingUnits = change.restarts + change.stops + manifest.host.masks + findStoppingPackageUnits()
    for listener in try UndeclaredListeners(tree: tree, manifest: manifest).find(exceptUnits: endingUnits) {
      let port = "\(listener.transport) port \(listener.port)"
      addFinding(
        .cutOffListener,
        "the firewall would cut off \(listener.unit ?? "the kernel"), which listens on \(port)",
        help: help(forKeeping: listener))
    }
  }

  /// Returns the lines of a profile that open a listener's port, or give it up.
  private func help(forKeeping listener: InstallerStatus.Listener) -> String {
    if [BundleManifest.HostChanges.sshUnit, "ssh.socket"].contains(listener.unit) {
      return "set `access: {port: \(listener.port)}`"
    }
    let isInRelease = manifest.units.contains { $0.startedNames.contains(listener.unit ?? "") }
    let isSystemUnit = listener.unit.map { !$0.hasSuffix(".scope") } ?? false
    let place =
      isInRelease
      ? "its service"
      : isSystemUnit
        ? "a service with `existing-unit: \(listener.unit ?? "")`" : "the service that it belongs to"
    let entry = "port-\(listener.port): {\(listener.transport): \(listener.port), from: [clients]}"
    return "to keep it open, add `\(entry)` to the `ports` of \(place); with `from: [local]`, you give it up"
  }

  /// Returns whether a socket belongs to the port's own service, which already runs on a NixOS node.
  private func isHeldByItsNixOSService(_ socket: ListeningSockets.Socket, port: BundleManifest.Port) -> Bool {
    // A module may listen through any other unit, such as a container engine.
    if manifest.nixOSRequirements?.existingUnits.contains(port.unit) == true { return true }
    // systemd itself holds the socket of a socket unit.
    if port.socket != nil, socket.owner == "init.scope" { return true }
    return (try? socket.findOwningUnit(among: [port.unit], in: tree)) != nil
  }

  /// Returns the units of packages that will stop because only the active release runs them.
  ///
  /// The host's own units keep running, and so do those of a package that the new release also has.
  private func findStoppingPackageUnits() -> [String] {
    guard let active else { return [] }
    let enablingLinks = context.findPackageManager()?.enablingLinks(of: manifest.host.packages) ?? [:]
    let hostUnits = tree.readWords(in: NodePaths.hostUnits).flatMap { $0 }
    let remainingUnits = hostUnits + enablingLinks.keys.map { NodePaths.lastComponent(of: $0) }
    let existingUnits = active.manifest.units.filter { $0.isExisting }.map { $0.name }
    return (existingUnits + active.packageUnits).filter { name in
      !remainingUnits.contains(name) && !manifest.units.contains { $0.name == name }
    }
  }

  /// Returns whether the release runs a unit or stops it. A stopped unit frees its ports before anything starts.
  private func isRunOrStoppedByRelease(_ unitName: String?, stoppingPackageUnits: [String]) -> Bool {
    let removedUnits = tree.readWords(in: NodePaths.removedUnits).flatMap { $0 }
    guard let unitName else { return false }
    if (manifest.host.masks + stoppingPackageUnits + removedUnits).contains(unitName) { return true }
    let previousUnits = (active?.manifest.units ?? []).filter { !$0.isExisting }
    return (manifest.units + previousUnits).contains { unit in
      unit.name == unitName || unit.startedNames.contains(unitName)
    }
  }

  /// Returns whether the active release listens on the same port through a systemd `.socket` unit.
  private func activeReleaseHasSocketUnit(for port: BundleManifest.Port) -> Bool {
    (active?.manifest.ports ?? []).contains { activePort in
      activePort.number == port.number && activePort.transport == port.transport && activePort.socket != nil
    }
  }

  private static func isLoopbackOrWildcard(_ address: String) -> Bool {
    address.hasPrefix("127.") || ["0.0.0.0", "::", "::1"].contains(address)
  }

  /// Checks that this machine has each address that a service binds to (proc(5), net).
  private func checkAddresses() throws(InstallerError) {
    let bindsToAddress = manifest.ports.contains { $0.address != nil }
    guard bindsToAddress, let processID = try tree.link("proc/self") else { return }
    let routes = try tree.read("proc/\(processID)/net/fib_trie", limit: 16 << 20) ?? []
    let interfaces = try tree.read("proc/\(processID)/net/if_inet6", limit: 4 << 20) ?? []
    let localAddresses = MachineAddresses(routes: routes, interfaces: interfaces)
    for port in manifest.ports where !port.isAddressUnmanaged {
      guard let address = port.address, !localAddresses.contains(address) else { continue }
      addFinding(
        .address, "no interface has address \(address), which port \(port.number) binds to",
        subject: port.unit, help: "bring up the network first, or assign the address to this node")
    }
  }
}
