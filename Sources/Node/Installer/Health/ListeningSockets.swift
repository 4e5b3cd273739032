internal import Bundles
internal import InstallerCalls

/// Who listens on this machine. The kernel's tables say it (proc(5), net); trying to bind would disturb.
enum ListeningSockets {
  struct Socket {
    let transport: String
    let port: Int
    /// Whether only this machine reaches its address.
    let isLoopback: Bool
    /// Whether it listens on all addresses.
    let isWildcard: Bool
    /// As the links in /proc/PID/fd name it.
    fileprivate let name: String
    /// The units whose processes have it open.
    fileprivate(set) var holders: [String] = []

    var owner: String? { holders.last }

    /// The one of these units that it belongs to.
    func findOwningUnit(among units: [String], in tree: NodeTree) throws(InstallerError) -> String? {
      var holders: [String] = self.holders
      // systemd itself holds the socket of a socket unit. A row has the address, that unit, and those that it starts.
      if holders.contains("init.scope") {
        let run: NodeRun = tree.calls.run(
          ["systemctl", "list-sockets", "--no-legend", "--full"], input: [], outputLimit: 1 << 20,
          milliseconds: 30_000)
        guard run.status == 0 else {
          throw InstallerError(
            .rolledBack, "systemctl list-sockets exited with status \(run.status)")
        }
        for row in run.output.split(separator: 10) {
          let words: [String] = row.split { $0 == 32 || $0 == 44 }.map { String(decoding: $0, as: UTF8.self) }
          if words.first?.hasSuffix(":\(port)") == true { holders += words }
        }
      }
      // A package's unit may only stand for its instances and its socket, as postgresql.service and ssh.service do.
      let parents: [String] = holders.map { name in
        String(name.hasSuffix(".socket") ? name.dropLast(7) : name.prefix { $0 != "@" }) + ".service"
      }
      return units.first(where: holders.contains) ?? units.first(where: parents.contains)
    }
  }

  /// - Parameter isWanted: Takes a transport and a port. Finding a socket's owner reads every process.
  static func find(
    in tree: NodeTree, where isWanted: (String, Int) -> Bool
  ) throws(InstallerError) -> [Socket] {
    guard let process = try tree.link("proc/self") else { return [] }
    var found: [Socket] = []
    for (table, transport) in [("tcp", "tcp"), ("tcp6", "tcp"), ("udp", "udp"), ("udp6", "udp")] {
      let text: [UInt8] = try tree.read("proc/\(process)/net/\(table)", limit: 16 << 20) ?? []
      for line in text.split(separator: 10).dropFirst() {
        let words: [ArraySlice<UInt8>] = line.split(separator: 32)
        // 0A is LISTEN; a datagram socket that is bound is 07.
        guard words.count > 9, words[3].elementsEqual((transport == "tcp" ? "0A" : "07").utf8),
          let colon = words[1].firstIndex(of: 58),
          let port = Int(String(decoding: words[1][(colon + 1)...], as: UTF8.self), radix: 16),
          isWanted(transport, port)
        else { continue }
        let inode: String = String(decoding: words[9], as: UTF8.self)
        let address: String = String(decoding: words[1][..<colon], as: UTF8.self)
        found.append(
          Socket(
            transport: transport, port: port, isLoopback: isLoopback(address),
            isWildcard: address.utf8.allSatisfy { $0 == 48 }, name: "socket:[\(inode)]")
        )
      }
    }
    guard !found.isEmpty else { return [] }
    let owners: [String: [String]] = try owners(of: Set(found.map { $0.name }), tree)
    for index in found.indices { found[index].holders = owners[found[index].name] ?? [] }
    return found
  }

  /// ::1, or 127.0.0.0/8 by itself or mapped to IPv6. The tables have each four bytes in reverse order.
  private static func isLoopback(_ address: String) -> Bool {
    address == "00000000000000000000000001000000"
      || address.hasSuffix("7F") && (address.utf8.count == 8 || address.hasPrefix("0000000000000000FFFF0000"))
  }

  /// Which units' processes have these sockets open: the parts of their control groups that are units.
  private static func owners(
    of sockets: Set<String>, _ tree: NodeTree
  ) throws(InstallerError) -> [String: [String]] {
    var owners: [String: [String]] = [:]
    for process in try tree.list("proc") where process.utf8.allSatisfy({ (48...57).contains($0) }) {
      // A process may be gone by now, or be none of ours to look at.
      guard let names = ignoringIOErrors({ () throws(InstallerError) in try tree.list("proc/\(process)/fd") })
      else {
        continue
      }
      for name in names {
        let link = ignoringIOErrors { () throws(InstallerError) in try tree.link("proc/\(process)/fd/\(name)")
        }
        guard let link, let socket = link, sockets.contains(socket) else { continue }
        let group = ignoringIOErrors { () throws(InstallerError) in
          try tree.read("proc/\(process)/cgroup", limit: 1 << 16)
        }
        let text = String(decoding: (group ?? []) ?? [], as: UTF8.self)
        let parts = text.utf8.split { $0 == 47 || $0 == 10 }.map {
          String(decoding: Array($0), as: UTF8.self)
        }
        owners[socket, default: []] += parts.filter {
          $0.hasSuffix(".service") || $0.hasSuffix(".scope") || $0.hasSuffix(".socket")
        }
      }
    }
    return owners
  }
}
