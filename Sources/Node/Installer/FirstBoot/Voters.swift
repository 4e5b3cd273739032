internal import Bundles
internal import InstallerCalls

/// The voting members of this node's clusters. A voter is present if one of its endpoints accepts a connection.
struct Voters {
  struct Cluster {
    /// The name of the cluster's service or group.
    var name: String
    /// The `HOST:PORT` endpoints of each voter.
    var voters: [[String]]
  }

  /// The result of contacting the voters of one cluster.
  struct Attendance {
    var name: String
    var voterCount: Int
    /// The first endpoint of each voter that accepts no connection.
    var absentVoters: [String]

    var presentCount: Int { voterCount - absentVoters.count }
    var majorityCount: Int { voterCount / 2 + 1 }
    /// The number of present voters beyond a majority, which is negative without one.
    var margin: Int { presentCount - majorityCount }
    var hasMajority: Bool { margin >= 0 }
  }

  private static let connectTimeoutMilliseconds: Int = 1000

  private let clusters: [Cluster]
  private let tree: NodeTree

  /// Collects the clusters of cluster-config.json, and adds the plan's groups that the file does not cover.
  ///
  /// If the plan has no groups, those of the active release are used.
  init(tree: NodeTree, plan: FirstBootPlan, configuration: ClusterConfiguration?) {
    self.tree = tree
    let configuredClusters = configuration?.clusters(in: plan) ?? []
    let configuredNames = Set(configuredClusters.map { $0.name })
    let groups = plan.groups.isEmpty ? Self.loadActiveReleaseGroups(in: tree) : plan.groups
    // cluster-config.json names a cluster after its service, whereas a group has a name of its own.
    let otherGroups = groups.filter { group in
      !configuredNames.contains(group.service) && !configuredNames.contains(group.name)
    }
    clusters = configuredClusters + otherGroups.map { Cluster(name: $0.name, voters: $0.voters) }
  }

  /// Connects to the voting members of each cluster, and returns which are unreachable, sorted by cluster name.
  ///
  /// If a cluster has several lists of voters, the one with the smallest margin counts.
  func checkAttendance() -> [Attendance] {
    var attendanceByName: [String: Attendance] = [:]
    for cluster in clusters {
      let attendance = Attendance(
        name: cluster.name, voterCount: cluster.voters.count, absentVoters: findAbsentVoters(in: cluster))
      if let other = attendanceByName[cluster.name], other.margin <= attendance.margin { continue }
      attendanceByName[cluster.name] = attendance
    }
    return attendanceByName.values.sorted { $0.name < $1.name }
  }

  /// Connects to the voting members of a cluster, and returns the sorted endpoints of the unreachable ones.
  func findAbsentVoters(inClusterNamed name: String) -> [String] {
    Set(clusters.filter { $0.name == name }.flatMap { findAbsentVoters(in: $0) }).sorted()
  }

  /// Returns the first endpoint of each voter that accepts no connection on any of its endpoints.
  private func findAbsentVoters(in cluster: Cluster) -> [String] {
    let absentVoters = cluster.voters.filter { endpoints in !endpoints.contains { canConnect(to: $0) } }
    return absentVoters.compactMap { $0.first }
  }

  /// Returns whether any address of a `HOST:PORT` endpoint accepts a TCP connection.
  private func canConnect(to endpoint: String) -> Bool {
    guard let (host, port) = WebAddress.parseEndpoint(endpoint) else { return false }
    return NameResolver(tree: tree).resolve(host).contains { address in
      tree.calls.connect(address, port: port, milliseconds: Self.connectTimeoutMilliseconds) == 0
    }
  }

  /// Returns the active release's clusters whose voters are all known, or none if the release cannot be read.
  private static func loadActiveReleaseGroups(in tree: NodeTree) -> [FirstBootPlan.Group] {
    do throws(InstallerError) {
      guard let release = try InstalledRelease.load(at: NodePaths.current, in: tree) else { return [] }
      return release.manifest.quorums.compactMap { makeGroup(for: $0, in: release) }
    } catch {
      return []
    }
  }

  /// Returns a quorum's group with the endpoints of its voters, including this node if it votes.
  ///
  /// Returns `nil` if the release does not name every voter, as happens when the group has no port for its peers.
  private static func makeGroup(
    for quorum: BundleManifest.Quorum, in release: InstalledRelease
  ) -> FirstBootPlan.Group? {
    let ports = release.manifest.ports.filter { $0.unit == quorum.unit && $0.transport == "tcp" }
    var endpointsByNode: [String: [String]] = [:]
    for peer in release.manifest.peers(of: quorum) {
      endpointsByNode[peer.node, default: []].append(endpoint(host: peer.host, port: peer.port))
    }
    if quorum.votes {
      endpointsByNode[release.manifest.target.node] = ports.map { port in
        endpoint(host: port.address ?? "127.0.0.1", port: port.number)
      }
    }
    guard endpointsByNode.count == quorum.size else { return nil }
    let suffix = ".service"
    let service =
      quorum.unit.hasSuffix(suffix) ? String(quorum.unit.dropLast(suffix.utf8.count)) : quorum.unit
    let voters = endpointsByNode.sorted { $0.key < $1.key }.map { $0.value }
    return FirstBootPlan.Group(name: quorum.group, service: service, voters: voters)
  }

  /// Returns `HOST:PORT`, with an IPv6 address in brackets.
  private static func endpoint(host: String, port: Int) -> String {
    host.utf8.contains(ASCII.colon) ? "[\(host)]:\(port)" : "\(host):\(port)"
  }
}
