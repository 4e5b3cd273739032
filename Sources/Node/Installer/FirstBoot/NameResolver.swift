internal import Bundles
internal import InstallerCalls

/// Resolves host names and SRV records with the node's configuration.
struct NameResolver {
  private static let dnsPort: Int = 53
  private static let nameServerLimit: Int = 3
  private static let queryTimeoutMilliseconds: Int = 4000

  let tree: NodeTree
  /// Lines in hosts(5) format that the node does not have yet, and that count as part of /etc/hosts.
  var additionalHosts: [UInt8] = []

  /// Returns a host's addresses from /etc/hosts, or else from getent(1). An IP address resolves to itself.
  func resolve(_ host: String, timeoutMilliseconds: Int = 5000) -> [String] {
    let isIPv4Address = host.utf8.allSatisfy { ASCII.isDigit($0) || $0 == ASCII.dot }
    if isIPv4Address || host.utf8.contains(ASCII.colon) { return [host] }
    let name = BundleManifest.lowercased(host)
    let entries = (readTable(at: "etc/hosts") + Self.parseTable(additionalHosts)).filter { fields in
      fields.dropFirst().contains { BundleManifest.lowercased($0) == name }
    }
    let addresses = entries.compactMap { $0.first }
    // These names mean both loopback addresses, whether /etc/hosts lists them or not (RFC 6761, 6.3).
    if name == "localhost" || name.hasSuffix(".localhost") {
      return addresses + ["127.0.0.1", "::1"].filter { !addresses.contains($0) }
    }
    return addresses.isEmpty ? resolveWithGetent(host, timeoutMilliseconds: timeoutMilliseconds) : addresses
  }

  /// Returns `SCHEME://TARGET:PORT` for each SRV record of a name (RFC 2782), the most preferred first.
  ///
  /// It queries the name servers directly, because getent(1) does not support SRV records.
  func lookUpServiceURLs(named name: String, scheme: String) -> [String] {
    let query = DNSQuery(name: name, type: .service)
    for server in readNameServers().prefix(Self.nameServerLimit) {
      // As an extension of resolv.conf(5), a server may be written as `[ADDRESS]:PORT`.
      let endpoint = server.hasPrefix("[") ? WebAddress.parseEndpoint(server) : nil
      let records = query.send(
        to: endpoint?.host ?? server, port: endpoint?.port ?? Self.dnsPort,
        timeoutMilliseconds: Self.queryTimeoutMilliseconds, using: tree.calls)
      guard let records else { continue }
      let sortedRecords = records.sorted { left, right in
        (left.priority, -left.weight, left.host, left.port) < (
          right.priority, -right.weight, right.host, right.port
        )
      }
      return sortedRecords.map { "\(scheme)://\($0.host):\($0.port)" }.filter { WebAddress($0) != nil }
    }
    return []
  }

  /// Returns the distinct addresses that getent(1) finds. A static program cannot load the modules of nsswitch.conf(5).
  private func resolveWithGetent(_ host: String, timeoutMilliseconds: Int) -> [String] {
    // getent would take such a name for an option.
    guard host.utf8.first != ASCII.hyphen else { return [] }
    let result = tree.calls.run(
      ["getent", "ahosts", host], input: [], outputLimit: 1 << 14, milliseconds: timeoutMilliseconds)
    guard result.status == 0 else { return [] }
    var addresses: [String] = []
    for fields in Self.parseTable(result.output) {
      if let address = fields.first, !addresses.contains(address) { addresses.append(address) }
    }
    return addresses
  }

  /// Returns the name servers of /etc/resolv.conf, or the local one if it lists none, as resolv.conf(5) specifies.
  private func readNameServers() -> [String] {
    let entries = readTable(at: "etc/resolv.conf").filter { $0.first == "nameserver" && $0.count > 1 }
    return entries.isEmpty ? ["127.0.0.1"] : entries.map { $0[1] }
  }

  /// Returns the fields of each line of a file, following links. A missing or unreadable file has no lines.
  private func readTable(at path: String) -> [[String]] {
    let resolvedPath = ignoringIOErrors { () throws(InstallerError) in try tree.resolved(path) } ?? nil
    guard let resolvedPath, let content = tree.readIfPossible(resolvedPath, limit: 4 << 20) else { return [] }
    return Self.parseTable(content)
  }

  /// Splits each line into whitespace-separated fields, omitting `#` comments and empty lines.
  private static func parseTable(_ bytes: [UInt8]) -> [[String]] {
    let rows = bytes.split(separator: ASCII.newline).map { line in
      let content = line.prefix { $0 != UInt8(ascii: "#") }
      let fields = content.split { byte in
        byte == ASCII.space || byte == UInt8(ascii: "\t") || byte == UInt8(ascii: "\r")
      }
      return fields.map { String(decoding: $0, as: UTF8.self) }
    }
    return rows.filter { !$0.isEmpty }
  }
}
