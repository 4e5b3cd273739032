internal import Bundles
internal import Encodings

/// `cluster-config.json`, held against nix/cluster-config.schema.json by hand: a node has no validator.
struct ClusterConfiguration {
  /// A clustered service.
  struct Member {
    var leader: String
    var peers: [String]
  }

  var node: String
  var isBootstrap: Bool
  var cluster: String
  /// The facts at the top, of the primary service: the file does not name it.
  var top: Member
  /// The lists `SERVICE_peers`, by service.
  var peers: [String: [String]] = [:]
  /// The facts under `services`, by service.
  var members: [String: Member] = [:]
  var certificates: FirstBootPlan.Certificates?
  /// Where the report of `cluster-health` is posted, if the fleet says so: a key of the fleet's own, as a URL of this
  /// kind is a secret more often than not.
  var webhook: String?

  init(reading bytes: [UInt8]) throws(ConfigurationFault) {
    let row = try ConfigurationRow(parsing: bytes, "cluster-config.json")
    node = try row.text("node_id")
    let role = try row.text("node_role")
    guard ["control-plane", "worker", "all-in-one"].contains(role) else {
      throw ConfigurationFault("cluster-config.json: node_role must be control-plane, worker or all-in-one")
    }
    isBootstrap = try row.flag("bootstrap")
    cluster = try row.text("cluster_name")
    top = Member(
      leader: try Self.url(row, "leader_url"),
      peers: row.value["initial_peers"] == nil ? [] : try Self.peers(row, "initial_peers"))
    _ = try Self.endpoint(row.name, try row.text("raft_addr"))
    for member in row.value.members ?? []
    where member.key.hasSuffix("_peers") && member.key != "initial_peers" {
      peers[String(member.key.dropLast(6))] = try Self.peers(row, member.key)
    }
    for member in row.value["services"]?.members ?? [] {
      let service = ConfigurationRow(member.value, "cluster-config.json: services.\(member.key)")
      members[member.key] = Member(
        leader: try Self.url(service, "leader_url"), peers: try Self.peers(service, "initial_peers"))
      _ = try Self.endpoint(service.name, try service.text("raft_addr"))
    }
    webhook = row.value["webhook_url"] == nil ? nil : try Self.url(row, "webhook_url")
    guard let tls = row.row("tls"), try tls.flag("enabled") else { return }
    certificates = FirstBootPlan.Certificates(
      authority: try Self.path(tls, "ca_cert_path"), certificate: try Self.path(tls, "node_cert_path"),
      key: try Self.path(tls, "node_key_path"))
  }

  private static func url(_ row: ConfigurationRow, _ key: String) throws(ConfigurationFault) -> String {
    let text = try row.text(key)
    guard WebAddress(text) != nil else { throw ConfigurationFault("\(row.name): \(key) is not a URL") }
    return text
  }

  private static func path(_ row: ConfigurationRow, _ key: String) throws(ConfigurationFault) -> String {
    let text = try row.text(key)
    guard text.hasPrefix("/") else { throw ConfigurationFault("\(row.name): \(key) is not an absolute path") }
    return text
  }

  private static func peers(_ row: ConfigurationRow, _ key: String) throws(ConfigurationFault) -> [String] {
    let peers = try row.texts(key)
    guard Set(peers).count == peers.count else {
      throw ConfigurationFault("\(row.name): \(key) has a duplicate entry")
    }
    for peer in peers { _ = try endpoint(row.name, peer) }
    return peers
  }

  private static func endpoint(_ name: String, _ text: String) throws(ConfigurationFault) -> String {
    guard WebAddress.parseEndpoint(text) != nil else {
      throw ConfigurationFault("\(name): '\(text)' is not of the form HOST:PORT")
    }
    return text
  }
}

extension ClusterConfiguration {
  /// The service that the facts at the top are about: the one without a list of its own, or else the one whose leader has
  /// this port. `nil` if several fit.
  func primary(in plan: FirstBootPlan) -> String? {
    let joining = plan.services.filter { $0.join != nil }
    let known = Set(joining.map { $0.name }).union(members.keys).sorted()
    let unlisted = known.filter { peers[$0] == nil }
    let candidates = unlisted.isEmpty ? known : unlisted
    guard candidates.count > 1 else { return candidates.first }
    let port = WebAddress(top.leader)?.port
    let fitting = candidates.filter { name in
      let leader = members[name]?.leader ?? joining.first { $0.name == name }?.join?.leader
      return leader.flatMap { WebAddress($0)?.port } == port
    }
    return fitting.count == 1 ? fitting[0] : nil
  }

  /// Whom this file says to ask for a service; `nil` if nobody. The file may give the leader twice: the one that the build
  /// did not write is an operator's.
  func leader(of service: FirstBootPlan.Service, in plan: FirstBootPlan) throws(ConfigurationFault) -> String?
  {
    let own = members[service.name]?.leader
    let isPrimary = primary(in: plan) == service.name
    guard let own else { return isPrimary ? top.leader : besideTop(service) }
    guard isPrimary, !Self.isSame(own, top.leader) else { return own }
    if Self.isSame(top.leader, service.join?.leader) { return own }
    if Self.isSame(own, service.join?.leader) { return top.leader }
    throw ConfigurationFault(
      """
      cluster-config.json: leader_url is \(top.leader), but services.\(service.name).leader_url is \(own); \
      set both to the same leader
      """)
  }

  /// The leader of a service of which the file has at most a list of peers: at its own port on the host of `leader_url`.
  private func besideTop(_ service: FirstBootPlan.Service) -> String? {
    guard let built = service.join?.leader, let own = WebAddress(built), let other = WebAddress(top.leader),
      other.host != own.host
    else { return service.join?.leader ?? top.leader }
    let port = own.port.map { ":\($0)" } ?? ""
    return "\(own.scheme)://" + other.bracketedHost + port
  }

  /// All lists of voters in the file. A service has two if the file contradicts itself.
  func clusters(in plan: FirstBootPlan) -> [Voters.Cluster] {
    var lists =
      members.map { (name: $0.key, peers: $0.value.peers) } + peers.map { (name: $0.key, peers: $0.value) }
    lists.append((primary(in: plan) ?? cluster, top.peers))
    return lists.filter { !$0.peers.isEmpty }.map { list in
      Voters.Cluster(name: list.name, voters: list.peers.map { [$0] })
    }
  }

  /// Whether two URLs are one but for a slash at the end.
  static func isSame(_ one: String, _ other: String?) -> Bool {
    guard let other else { return false }
    let plain = { (url: String) in url.utf8.last == 47 ? String(url.dropLast()) : url }
    return plain(one) == plain(other)
  }
}
