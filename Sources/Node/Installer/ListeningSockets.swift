internal import InstallerCalls

/// Who listens on this machine. The kernel's tables say it (proc(5), net); trying to bind would disturb.
enum ListeningSockets {
  struct Socket {
    let transport: String
    let port: Int
    /// As the links in /proc/PID/fd name it.
    fileprivate let name: String
    /// The unit whose process has it open.
    fileprivate(set) var owner: String?
  }

  /// - Parameter isWanted: Takes a transport and a port. Finding a socket's owner reads every process.
  static func all(_ tree: NodeTree, where isWanted: (String, Int) -> Bool) throws(NodeFailure) -> [Socket] {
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
        found.append(Socket(transport: transport, port: port, name: "socket:[\(inode)]"))
      }
    }
    guard !found.isEmpty else { return [] }
    let owners: [String: String] = try owners(of: Set(found.map { $0.name }), tree)
    for index in found.indices { found[index].owner = owners[found[index].name] }
    return found
  }

  /// Which unit's processes have these sockets open: the last part of their control group that is a unit.
  private static func owners(of sockets: Set<String>, _ tree: NodeTree) throws(NodeFailure) -> [String:
    String]
  {
    var owners: [String: String] = [:]
    for process in try tree.list("proc") where process.utf8.allSatisfy({ (48...57).contains($0) }) {
      // A process may be gone by now, or be none of ours to look at.
      guard let names = lenient({ () throws(NodeFailure) in try tree.list("proc/\(process)/fd") }) else {
        continue
      }
      for name in names {
        let link = lenient { () throws(NodeFailure) in try tree.link("proc/\(process)/fd/\(name)") }
        guard let link, let socket = link, sockets.contains(socket) else { continue }
        let group = lenient { () throws(NodeFailure) in
          try tree.read("proc/\(process)/cgroup", limit: 1 << 16)
        }
        let text = String(decoding: (group ?? []) ?? [], as: UTF8.self)
        let parts = text.utf8.split { $0 == 47 || $0 == 10 }.map {
          String(decoding: Array($0), as: UTF8.self)
        }
        owners[socket] = parts.last {
          $0.hasSuffix(".service") || $0.hasSuffix(".scope") || $0.hasSuffix(".socket")
        }
      }
    }
    return owners
  }
}
