internal import Bundles
internal import InstallerCalls

/// Finds this machine's listening sockets by asking the kernel, as trying to bind would disturb services.
enum ListeningSockets {
  struct Socket {
    let transport: String
    let port: Int
    /// Whether only this machine can reach the socket's address.
    let isLoopback: Bool
    /// Whether the socket listens on all addresses.
    let isWildcard: Bool
    /// Its IPv4 address as the kernel's tables have it, or `nil` for an IPv6 socket.
    let ipv4Address: UInt32?
    /// The target of the socket's links in /proc/PID/fd, which is `socket:[INODE]`.
    fileprivate let linkTarget: String
    /// The units whose processes have the socket open.
    fileprivate(set) var holders: [String] = []

    /// Whether the kernel has opened the socket for itself, as it does for WireGuard.
    var isOfKernel: Bool { linkTarget == "socket:[0]" }

    /// The innermost unit of the last process that was found to have the socket open.
    var owner: String? { holders.last }

    /// Returns the first of the units that holds the socket, directly or through an instance or a socket unit.
    func findOwningUnit(among units: [String], in tree: NodeTree) throws(InstallerError) -> String? {
      var holders = self.holders
      // systemd itself holds the socket of a socket unit.
      if holders.contains("init.scope") { holders += try querySocketUnits(in: tree) }
      // A package's unit may only stand for its instances and its socket, as postgresql.service and ssh.service do.
      let parentServices = holders.map { Self.parentService(of: $0) }
      return units.first(where: holders.contains) ?? units.first(where: parentServices.contains)
    }

    /// Returns the unit that a person would name: the socket unit if systemd itself holds the socket, or else `owner`.
    func findResponsibleUnit(in tree: NodeTree) throws(InstallerError) -> String? {
      guard let unit = holders.last(where: { $0 != "init.scope" }) else {
        return holders.isEmpty ? nil : try querySocketUnits(in: tree).first { $0.hasSuffix(".socket") }
      }
      return unit
    }

    /// Returns the fields that `systemctl list-sockets` prints for this port: addresses, socket units and the units they start.
    private func querySocketUnits(in tree: NodeTree) throws(InstallerError) -> [String] {
      let result = tree.calls.run(
        ["systemctl", "list-sockets", "--no-legend", "--full"], input: [], outputLimit: 1 << 20,
        milliseconds: 30_000)
      guard result.status == 0 else {
        throw InstallerError(.rolledBack, "systemctl list-sockets exited with status \(result.status)")
      }
      var matchingFields: [String] = []
      for row in result.output.split(separator: ASCII.newline) {
        let fields = row.split { $0 == ASCII.space || $0 == UInt8(ascii: ",") }
          .map { String(decoding: $0, as: UTF8.self) }
        if fields.first?.hasSuffix(":\(port)") == true { matchingFields += fields }
      }
      return matchingFields
    }

    /// Returns `NAME.service` for `NAME.socket` and for `NAME@INSTANCE.service`.
    private static func parentService(of unit: String) -> String {
      let suffix = ".socket"
      let name = unit.hasSuffix(suffix) ? unit.dropLast(suffix.utf8.count) : unit.prefix { $0 != "@" }
      return String(name) + ".service"
    }
  }

  /// The columns of the socket tables in /proc/PID/net.
  private enum Column {
    static let localAddress: Int = 1
    static let state: Int = 3
    static let inode: Int = 9
  }

  private static var tcpListeningState: String { "0A" }
  private static var udpBoundState: String { "07" }

  /// Returns the listening TCP and bound UDP sockets that match a predicate, with the units that hold them.
  ///
  /// If any socket matches, this reads the file descriptors of every process.
  static func find(
    in tree: NodeTree, includingLoopback: Bool = true,
    where isIncluded: (_ transport: String, _ port: Int) -> Bool
  ) throws(InstallerError) -> [Socket] {
    guard let processID = try tree.link("proc/self") else { return [] }
    let directory = "proc/\(processID)/net"
    var sockets: [Socket] = []
    for transport in ["tcp", "udp"] {
      for listener in try listListeners(of: transport, tablesAt: directory, in: tree)
      where isIncluded(transport, listener.port) && (includingLoopback || !isLoopback(listener.address)) {
        sockets.append(
          Socket(
            transport: transport, port: listener.port, isLoopback: isLoopback(listener.address),
            isWildcard: listener.address.allSatisfy { $0 == 0 },
            ipv4Address: listener.address.count == 1 ? listener.address[0] : nil,
            linkTarget: "socket:[\(listener.inode)]"))
      }
    }
    guard !sockets.isEmpty else { return [] }
    let holders = try findHolders(of: Set(sockets.map { $0.linkTarget }), in: tree)
    for index in sockets.indices { sockets[index].holders = holders[sockets[index].linkTarget] ?? [] }
    return sockets
  }

  /// Returns a transport's listeners for IPv4 and IPv6, if necessary from the tables in a directory (proc(5), net).
  private static func listListeners(
    of transport: String, tablesAt directory: String, in tree: NodeTree
  ) throws(InstallerError) -> [NodeListener] {
    // The TCP tables also list every connection, and take milliseconds to read even when there is none.
    if transport == "tcp", let listeners = tree.calls.listTCPListeners() { return listeners }
    let state = transport == "tcp" ? tcpListeningState : udpBoundState
    var listeners: [NodeListener] = []
    for table in [transport, transport + "6"] {
      let content = try tree.read(directory + "/" + table, limit: 16 << 20) ?? []
      for row in content.split(separator: ASCII.newline).dropFirst() {
        if let listener = parseListener(from: row, inState: state) { listeners.append(listener) }
      }
    }
    return listeners
  }

  /// Parses a row of a socket table. Returns `nil` if the row is malformed or its socket is in another state.
  private static func parseListener(from row: ArraySlice<UInt8>, inState state: String) -> NodeListener? {
    let fields = row.split(separator: ASCII.space)
    guard fields.count > Column.inode, fields[Column.state].elementsEqual(state.utf8) else { return nil }
    let endpoint = fields[Column.localAddress]
    guard let colon = endpoint.firstIndex(of: ASCII.colon),
      let port = Int(String(decoding: endpoint[(colon + 1)...], as: UTF8.self), radix: 16),
      let inode = Int(String(decoding: fields[Column.inode], as: UTF8.self))
    else { return nil }
    var address: [UInt32] = []
    for start in stride(from: endpoint.startIndex, to: colon, by: 8) {
      let digits = String(decoding: endpoint[start..<colon].prefix(8), as: UTF8.self)
      guard let group = Int(digits, radix: 16) else { return nil }
      address.append(UInt32(truncatingIfNeeded: group))
    }
    return NodeListener(address: address, port: port, inode: inode)
  }

  /// Returns whether an address is ::1 or lies in 127.0.0.0/8, which may be mapped to IPv6.
  private static func isLoopback(_ address: [UInt32]) -> Bool {
    if address == [0, 0, 0, 0x0100_0000] { return true }
    let isIPv4 = address.count == 1 || address.starts(with: [0, 0, 0xFFFF_0000])
    return isIPv4 && (address.last ?? 0) & 0xFF == 127
  }

  /// Returns the units whose processes have each socket open, keyed by the socket's link target.
  private static func findHolders(
    of linkTargets: Set<String>, in tree: NodeTree
  ) throws(InstallerError) -> [String: [String]] {
    var holders: [String: [String]] = [:]
    for processID in try tree.list("proc") where processID.utf8.allSatisfy({ ASCII.isDigit($0) }) {
      // The process may have exited, or be inaccessible.
      let targets = ignoringIOErrors { () throws(InstallerError) in
        try readDescriptorTargets(ofProcess: processID, in: tree)
      }
      for target in targets ?? [] where linkTargets.contains(target) {
        holders[target, default: []] += readUnits(ofProcess: processID, in: tree)
      }
    }
    return holders
  }

  /// Returns what a process has open. A descriptor that is closed meanwhile is left out.
  private static func readDescriptorTargets(
    ofProcess processID: String, in tree: NodeTree
  ) throws(InstallerError) -> [String] {
    try tree.inFolder("proc/\(processID)/fd") { directory throws(InstallerError) in
      var targets: [String] = []
      for name in try NodeTree(calls: tree.calls, root: directory).list(".") {
        if case .success(let target) = tree.calls.readLink(directory, name) { targets.append(target) }
      }
      return targets
    }
  }

  /// Returns the services, scopes and socket units in a process's control group paths, the outermost first.
  private static func readUnits(ofProcess processID: String, in tree: NodeTree) -> [String] {
    let content = tree.readIfPossible("proc/\(processID)/cgroup", limit: 1 << 16) ?? []
    return content.split { $0 == ASCII.slash || $0 == ASCII.newline }
      .map { String(decoding: $0, as: UTF8.self) }
      .filter { $0.hasSuffix(".service") || $0.hasSuffix(".scope") || $0.hasSuffix(".socket") }
  }
}
