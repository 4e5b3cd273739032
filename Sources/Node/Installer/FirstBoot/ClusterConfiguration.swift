internal import Bundles
internal import Encodings

/// The content of `cluster-config.json`.
///
/// It is validated by hand against nix/cluster-config.schema.json, because a node has no schema validator.
struct ClusterConfiguration {
  /// The leader's URL and the voters' endpoints of a clustered service.
  private struct Membership {
    var leader: String
    var peers: [String]
  }

  /// Whether this node forms the cluster instead of joining it.
  var isBootstrap: Bool
  var clusterName: String
  /// The paths of the TLS files, or `nil` if TLS is not enabled.
  var certificates: FirstBootPlan.Certificates?
  /// The URL that `cluster-health` posts its report to. The fleet sets it in this file because such a URL is often secret.
  var webhookURL: String?
  /// The top-level settings. They belong to the primary service, which the file does not name.
  private var primary: Membership
  /// The `SERVICE_peers` lists, by service.
  private var peerLists: [String: [String]] = [:]
  /// The entries under `services`, by service.
  private var services: [String: Membership] = [:]

  // MARK: Parsing

  /// Parses and validates the file's content.
  init(reading bytes: [UInt8]) throws(ConfigurationFault) {
    let row = try ConfigurationRow(parsing: bytes, "cluster-config.json")
    _ = try row.text("node_id")
    let role = try row.text("node_role")
    guard ["control-plane", "worker", "all-in-one"].contains(role) else {
      throw ConfigurationFault("cluster-config.json: node_role must be control-plane, worker or all-in-one")
    }
    isBootstrap = try row.flag("bootstrap")
    clusterName = try row.text("cluster_name")
    primary = Membership(
      leader: try row.url(forKey: "leader_url"),
      peers: row.value["initial_peers"] == nil ? [] : try row.endpoints(forKey: "initial_peers"))
    try row.validateEndpoint(try row.text("raft_addr"))
    let peersSuffix = "_peers"
    for member in row.value.members ?? []
    where member.key.hasSuffix(peersSuffix) && member.key != "initial_peers" {
      let serviceName = String(member.key.dropLast(peersSuffix.utf8.count))
      peerLists[serviceName] = try row.endpoints(forKey: member.key)
    }
    for member in row.value["services"]?.members ?? [] {
      let service = ConfigurationRow(member.value, "cluster-config.json: services.\(member.key)")
      services[member.key] = Membership(
        leader: try service.url(forKey: "leader_url"), peers: try service.endpoints(forKey: "initial_peers"))
      try service.validateEndpoint(try service.text("raft_addr"))
    }
    webhookURL = row.value["webhook_url"] == nil ? nil : try row.url(forKey: "webhook_url")
    guard let tls = row.row("tls"), try tls.flag("enabled") else { return }
    certificates = FirstBootPlan.Certificates(
      authority: try tls.absolutePath(forKey: "ca_cert_path"),
      certificate: try tls.absolutePath(forKey: "node_cert_path"),
      key: try tls.absolutePath(forKey: "node_key_path"))
  }

  // MARK: Leaders and voters

  /// Returns the URL of a service's leader according to cluster-config.json.
  ///
  /// `leader_url` may appear at the top level and under `services`. One that differs from the plan is an operator's
  /// and wins. If both differ from the plan, this throws.
  func leader(
    of service: FirstBootPlan.Service, in plan: FirstBootPlan
  ) throws(ConfigurationFault) -> String {
    let isPrimary = primaryServiceName(in: plan) == service.name
    guard let serviceLeader = services[service.name]?.leader else {
      return isPrimary ? primary.leader : inferredLeader(of: service)
    }
    guard isPrimary, !Self.isSameURL(serviceLeader, as: primary.leader) else { return serviceLeader }
    if Self.isSameURL(primary.leader, as: service.join?.leader) { return serviceLeader }
    if Self.isSameURL(serviceLeader, as: service.join?.leader) { return primary.leader }
    throw ConfigurationFault(
      """
      cluster-config.json: leader_url is \(primary.leader), but services.\(service.name).leader_url is \(serviceLeader); \
      set both to the same leader
      """)
  }

  /// Returns a cluster for each non-empty list of voters. A service appears more than once if it has several lists.
  func clusters(in plan: FirstBootPlan) -> [Voters.Cluster] {
    var lists =
      services.map { (name: $0.key, peers: $0.value.peers) }
      + peerLists.map { (name: $0.key, peers: $0.value) }
    lists.append((primaryServiceName(in: plan) ?? clusterName, primary.peers))
    return lists.filter { !$0.peers.isEmpty }.map { list in
      Voters.Cluster(name: list.name, voters: list.peers.map { [$0] })
    }
  }

  /// Returns whether two URLs are equal apart from a trailing slash.
  static func isSameURL(_ url: String, as other: String?) -> Bool {
    guard let other else { return false }
    return WebAddress.removingTrailingSlash(from: url) == WebAddress.removingTrailingSlash(from: other)
  }

  /// Returns the service that the top-level keys of cluster-config.json describe, or `nil` unless exactly one fits.
  ///
  /// It is the service without a `SERVICE_peers` list, or else the one whose leader has the port of `leader_url`.
  private func primaryServiceName(in plan: FirstBootPlan) -> String? {
    let clusteredServices = plan.services.filter { $0.join != nil }
    let names = Set(clusteredServices.map { $0.name }).union(services.keys).sorted()
    let namesWithoutPeerList = names.filter { peerLists[$0] == nil }
    let candidates = namesWithoutPeerList.isEmpty ? names : namesWithoutPeerList
    guard candidates.count > 1 else { return candidates.first }
    let primaryPort = WebAddress(primary.leader)?.port
    let matches = candidates.filter { name in
      let leader = services[name]?.leader ?? clusteredServices.first { $0.name == name }?.join?.leader
      return leader.flatMap { WebAddress($0)?.port } == primaryPort
    }
    return matches.count == 1 ? matches[0] : nil
  }

  /// Returns the leader of a service that has no entry in the file: its planned scheme and port on the host of `leader_url`.
  private func inferredLeader(of service: FirstBootPlan.Service) -> String {
    guard let plannedURL = service.join?.leader else { return primary.leader }
    guard let planned = WebAddress(plannedURL), let primaryAddress = WebAddress(primary.leader),
      primaryAddress.host != planned.host
    else { return plannedURL }
    let portSuffix = planned.port.map { ":\($0)" } ?? ""
    return "\(planned.scheme)://" + primaryAddress.bracketedHost + portSuffix
  }
}

extension ConfigurationRow {
  /// Returns the value of a key, and throws unless it is an HTTP or HTTPS URL.
  fileprivate func url(forKey key: String) throws(ConfigurationFault) -> String {
    let url = try text(key)
    guard WebAddress(url) != nil else { throw ConfigurationFault("\(name): \(key) is not a URL") }
    return url
  }

  /// Returns the value of a key, and throws unless it is an absolute path.
  fileprivate func absolutePath(forKey key: String) throws(ConfigurationFault) -> String {
    let path = try text(key)
    guard path.hasPrefix("/") else { throw ConfigurationFault("\(name): \(key) is not an absolute path") }
    return path
  }

  /// Returns the value of a key, and throws unless it is a list of distinct `HOST:PORT` endpoints.
  fileprivate func endpoints(forKey key: String) throws(ConfigurationFault) -> [String] {
    let endpoints = try texts(key)
    guard Set(endpoints).count == endpoints.count else {
      throw ConfigurationFault("\(name): \(key) has a duplicate entry")
    }
    for endpoint in endpoints { try validateEndpoint(endpoint) }
    return endpoints
  }

  /// Throws unless an endpoint has the form `HOST:PORT`.
  fileprivate func validateEndpoint(_ endpoint: String) throws(ConfigurationFault) {
    guard WebAddress.parseEndpoint(endpoint) != nil else {
      throw ConfigurationFault("\(name): '\(endpoint)' is not of the form HOST:PORT")
    }
  }
}
