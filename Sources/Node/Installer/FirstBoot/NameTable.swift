internal import Bundles
internal import InstallerCalls

/// Names to addresses, as the node has them.
struct NameResolver {
  let tree: NodeTree
  /// Lines of hosts(5) that the node will have.
  var additionalHosts: [UInt8] = []

  /// Addresses of a host: itself where it is one, those of /etc/hosts, and what getent(1) finds: a static program cannot
  /// load what nsswitch.conf(5) names.
  func resolve(_ host: String, timeoutMilliseconds milliseconds: Int = 5000) -> [String] {
    let isAddress = host.utf8.allSatisfy { (48...57).contains($0) || $0 == 46 } || host.utf8.contains(58)
    if isAddress { return [host] }
    let name = BundleManifest.lowercased(host)
    let listed = (lines("etc/hosts") + Self.lines(additionalHosts)).filter { line in
      line.dropFirst().contains { BundleManifest.lowercased($0) == name }
    }
    let written = listed.compactMap { $0.first }
    // These mean both loopback addresses, whether /etc/hosts has them or not (RFC 6761, 6.3).
    if name == "localhost" || name.hasSuffix(".localhost") {
      return written + ["127.0.0.1", "::1"].filter { !written.contains($0) }
    }
    if !written.isEmpty { return written }
    guard host.utf8.first != 45 else { return [] }
    let run = tree.calls.run(
      ["getent", "ahosts", host], input: [], outputLimit: 1 << 14, milliseconds: milliseconds)
    var found: [String] = []
    for line in Self.lines(run.status == 0 ? run.output : []) {
      if let address = line.first, !found.contains(address) { found.append(address) }
    }
    return found
  }

  /// `https://TARGET:PORT` of a service's records (RFC 2782), the most wanted first. getent(1) does not know them.
  func leaders(_ name: String, scheme: String = "https") -> [String] {
    var servers = lines("etc/resolv.conf").filter { $0.first == "nameserver" && $0.count > 1 }.map { $0[1] }
    // As resolv.conf(5) has it.
    if servers.isEmpty { servers = ["127.0.0.1"] }
    for server in servers.prefix(3) {
      // Not what resolv.conf(5) knows: a port, after the last colon of a name in brackets.
      let (host, port) =
        server.hasPrefix("[") ? WebAddress.parseEndpoint(server) ?? (server, 53) : (server, 53)
      let found = DNSQuery(name, .service).ask(tree.calls, host, port: port, milliseconds: 4000)
      guard let found else { continue }
      return found.sorted {
        ($0.priority, -$0.weight, $0.text, $0.port) < ($1.priority, -$1.weight, $1.text, $1.port)
      }.map { "\(scheme)://\($0.text):\($0.port)" }.filter { WebAddress($0) != nil }
    }
    return []
  }

  private func lines(_ path: String) -> [[String]] {
    let bytes = ignoringIOErrors { () throws(InstallerError) in
      try tree.resolved(path).map { place throws(InstallerError) in try tree.read(place, limit: 4 << 20) ?? []
      }
    }
    return Self.lines((bytes ?? nil) ?? [])
  }

  /// The words of each line, comments left out.
  private static func lines(_ bytes: [UInt8]) -> [[String]] {
    bytes.split(separator: 10).map { line in
      line.prefix { $0 != 35 }.split { $0 == 32 || $0 == 9 || $0 == 13 }.map {
        String(decoding: $0, as: UTF8.self)
      }
    }.filter { !$0.isEmpty }
  }
}
