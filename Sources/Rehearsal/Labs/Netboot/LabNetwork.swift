public import BootRoots
internal import FleetModel
public import Host
internal import NetbootEmission
internal import NetbootPublishing

/// The network that a lab's servers are on.
public enum LabNetwork {
  /// The lab's end of the cable, and the other.
  static let card = "imagegen0"
  private static let plug = "imagegen1"

  /// A card of this host, by name, or by the address that it has in one of the networks of what is published.
  ///
  /// - Returns: Its name and address.
  public static func find(
    _ name: String?, address: String?, for root: ServedRoot
  ) throws(LabError) -> (name: String, address: String) {
    let found = try cards()
    let blocks = root.plan.subnets.map(\.block)
    guard !blocks.isEmpty else {
      throw .input(
        "the published nodes have no IPv4 network, and serve has no other",
        help: "include \(root.path)/current/dhcp/nginx.conf in an nginx of your own")
    }
    let wanted = blocks.map { "\($0)" }.joined(separator: ", ")
    if let name, !found.contains(where: { $0.name == name }) {
      throw .noCard("network interface \(name) does not exist or has no IPv4 address")
    }
    let fitting = found.filter { card in
      (name == nil || card.name == name) && (address == nil || card.address == address)
        && blocks.contains { block in IPAddress(card.address).map(block.contains) ?? false }
    }
    guard let first = fitting.first else {
      let what =
        address.map { "address \($0)" } ?? "an address in \(wanted), the network of the published machines"
      throw .noCard("\(name.map { "interface \($0) does not have" } ?? "no network interface has") \(what)")
    }
    return first
  }

  private static func cards() throws(LabError) -> [(name: String, address: String)] {
    _ = try BootServers.find("ip", package: "iproute2")
    return try LabError.host { () throws(HostError) in try ServerCard.all() }.map {
      ($0.name, "\($0.address)")
    }
  }

  /// Sees to it that this program may make networks: where nobody is root, as root of a namespace of its own, for which
  /// it starts itself anew.
  public static func becomeRoot() throws(LabError) {
    guard !HostNetwork.isRoot else { return }
    do throws(HostError) {
      let words = try HostFile.read("/proc/self/cmdline", limit: 1 << 20).split(
        separator: 0, omittingEmptySubsequences: false
      ).dropLast().map { String(decoding: $0, as: UTF8.self) }
      let program = try HostProgram.ownPath()
      throw HostProgram.replace(
        by: ["unshare", "--user", "--map-root-user", "--", program] + words.dropFirst())
    } catch {
      throw .host(error)
    }
  }

  /// Leaves the host's network, or the last one, for one of this thread's own.
  public static func leave() throws(LabError) {
    try LabError.host { () throws(HostError) in try HostNetwork.leave() }
    _ = try run([try BootServers.find("ip", package: "iproute2"), "link", "set", "lo", "up"])
  }

  /// Makes a network of the servers' own, with the addresses that what is published expects of them, and plugs a cable
  /// into it.
  ///
  /// - Returns: The card to serve, its address, and whether IPv6 works there.
  public static func make(
    for root: ServedRoot, cable: inout HostCable
  ) throws(LabError) -> (name: String, address: String, hasIPv6: Bool) {
    let ip = try BootServers.find("ip", package: "iproute2")
    let addresses = addresses(of: root)
    guard let first = addresses.first else { throw .noCard("the published nodes have no IPv4 network") }
    _ = try run([ip, "link", "add", card, "type", "veth", "peer", "name", plug])
    for address in addresses { _ = try run([ip, "address", "add", address, "dev", card]) }
    var hasIPv6 = true
    do { _ = try run([ip, "-6", "address", "add", "fd00:100::1/64", "dev", card, "nodad"]) } catch {
      hasIPv6 = false
    }
    for name in [card, plug] { _ = try run([ip, "link", "set", name, "up"]) }
    do throws(HostError) {
      try HostNetwork.finishFrames(of: card)
      try cable.plug(into: plug)
    } catch {
      throw .host(error)
    }
    return (card, String(first.prefix { $0 != "/" }), hasIPv6)
  }

  /// The server's addresses: the one that was published, else the router's, else the first of the block; the published
  /// one comes first.
  static func addresses(of root: ServedRoot) -> [String] {
    let all = root.plan.subnets.compactMap { subnet -> (isServer: Bool, text: String)? in
      guard case .v4(let base) = subnet.block.base else { return nil }
      if let server = root.plan.listeningAddresses.first(where: subnet.block.contains) {
        return (true, "\(server)/\(subnet.block.prefix)")
      }
      return (false, "\(subnet.gateway ?? .v4(base + 1))/\(subnet.block.prefix)")
    }
    return (all.filter(\.isServer) + all.filter { !$0.isServer }).map(\.text)
  }

  private static func run(_ words: [String]) throws(LabError) -> [UInt8] {
    let result: HostProgram.Result
    do throws(HostError) { result = try HostProgram.run(words, seconds: 60) } catch { throw .host(error) }
    guard result.status == 0 else {
      let said = String(decoding: result.errors, as: UTF8.self).split(separator: "\n").first.map(String.init)
      throw .failed(command: words.dropFirst().joined(separator: " "), words: said ?? "it failed")
    }
    return result.output
  }
}
