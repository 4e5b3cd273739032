internal import Bundles
internal import InstallerCalls

/// Finds the programs that other machines can reach on ports which a release does not declare.
struct UndeclaredListeners {
  /// The ports of DHCP clients, which a closed firewall leaves open.
  private static let dhcpClientPorts: [Int] = [68, 546]
  /// The ports at which systemd-resolved answers its neighbours' questions for the host's own name.
  private static let resolverPorts: [Int] = [5353, 5355]
  /// Linux numbers the sockets of clients from here on.
  private static let firstClientPort: Int = 32768

  let tree: NodeTree
  let manifest: BundleManifest

  /// Returns the listeners in the order of their ports, without those of some units.
  func find(exceptUnits exemptUnits: [String] = []) throws(InstallerError) -> [InstallerStatus.Listener] {
    let openPorts = manifest.baseline.sshPorts + [22]
    let sockets = try ListeningSockets.find(in: tree, includingLoopback: false) { transport, number in
      !(transport == "tcp" ? openPorts : Self.dhcpClientPorts).contains(number)
        && !manifest.ports.contains { $0.contains(number, transport: transport) }
    }
    var listeners: [InstallerStatus.Listener] = []
    for socket in sockets where !Self.belongsToClient(socket) {
      guard try !isOnLocalBridge(socket), try socket.findOwningUnit(among: exemptUnits, in: tree) == nil
      else {
        continue
      }
      let listener = InstallerStatus.Listener(
        transport: socket.transport, port: socket.port, unit: try socket.findResponsibleUnit(in: tree))
      guard !listeners.contains(listener) else { continue }
      listeners.insert(listener, at: listeners.firstIndex { $0.port > listener.port } ?? listeners.count)
    }
    return listeners
  }

  /// Returns whether a socket only waits for replies. One that no process holds is the kernel's, such as WireGuard's.
  private static func belongsToClient(_ socket: ListeningSockets.Socket) -> Bool {
    if socket.owner == "systemd-resolved.service", resolverPorts.contains(socket.port) { return true }
    return socket.transport == "udp" && socket.port >= firstClientPort && socket.owner != nil
  }

  /// Returns whether a socket is bound to the address of a bridge for containers or guests (proc(5), net/route).
  private func isOnLocalBridge(_ socket: ListeningSockets.Socket) throws(InstallerError) -> Bool {
    guard !socket.isWildcard, let address = socket.ipv4Address, let processID = try tree.link("proc/self")
    else {
      return false
    }
    return (try tree.readLines(in: "proc/\(processID)/net/route") ?? []).contains { line in
      let fields = line.fields(separatedBy: UInt8(ascii: "\t"))
      guard fields.count > 7, LocalBridges.contains(fields[0]), let network = Int(fields[1], radix: 16),
        let mask = Int(fields[7], radix: 16), mask != 0
      else { return false }
      return Int(address) & mask == network
    }
  }
}
