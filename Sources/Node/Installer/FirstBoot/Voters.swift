internal import Bundles
internal import InstallerCalls

/// The voters of this node's clusters: those that cluster-config.json names, and of the others those that the active
/// release does.
struct Voters {
  /// A cluster by its service or group, and where each of its voters may take connections. One that does is up.
  struct Cluster {
    var name: String
    var voters: [[String]]
  }

  /// What was found of a cluster.
  struct Attendance {
    var name: String
    var voters: Int
    var absent: [String]

    var present: Int { voters - absent.count }
    var needed: Int { voters / 2 + 1 }
    var hasMajority: Bool { present >= needed }
  }

  private let clusters: [Cluster]
  private let names: NameResolver

  init(tree: NodeTree, plan: FirstBootPlan, facts: ClusterConfiguration?) {
    names = NameResolver(tree: tree)
    var clusters = facts?.clusters(in: plan) ?? []
    let known = Set(clusters.map { $0.name })
    // cluster-config.json has services; the plan of the build has groups, and a release without such a plan.
    let built = plan.groups.isEmpty ? Self.installed(tree) : plan.groups
    clusters += built.filter { !known.contains($0.service) && !known.contains($0.name) }.map {
      Cluster(name: $0.name, voters: $0.voters)
    }
    self.clusters = clusters
  }

  /// Asks all voters. Of two lists for the same cluster the one that is further from a majority counts.
  func attendance() -> [Attendance] {
    var found: [String: Attendance] = [:]
    for cluster in clusters {
      let asked = Attendance(name: cluster.name, voters: cluster.voters.count, absent: absent(cluster))
      if let other = found[cluster.name], other.present - other.needed <= asked.present - asked.needed {
        continue
      }
      found[cluster.name] = asked
    }
    return found.values.sorted { $0.name < $1.name }
  }

  /// The voters of a cluster that take no connection.
  func absent(_ name: String) -> [String] {
    Set(clusters.filter { $0.name == name }.flatMap { absent($0) }).sorted()
  }

  private func absent(_ cluster: Cluster) -> [String] {
    cluster.voters.filter { !$0.contains { takesConnections($0) } }.compactMap { $0.first }
  }

  private func takesConnections(_ endpoint: String) -> Bool {
    guard let (host, port) = WebAddress.parseEndpoint(endpoint) else { return false }
    return names.resolve(host).contains {
      names.tree.calls.connect($0, port: port, milliseconds: 1000) == 0
    }
  }

  /// The groups of the active release whose voters it names, this node among them.
  private static func installed(_ tree: NodeTree) -> [FirstBootPlan.Group] {
    do throws(InstallerError) {
      guard let manifest = try InstalledRelease.load(at: NodePaths.current, in: tree)?.manifest else {
        return []
      }
      return manifest.quorums.compactMap { group in
        let ports = manifest.ports.filter { $0.unit == group.unit && $0.transport == "tcp" }
        var voters: [String: [String]] = [:]
        for peer in manifest.peers where ports.contains(where: { $0.number == peer.port }) {
          voters[peer.node, default: []].append(endpoint(peer.host, peer.port))
        }
        if group.votes {
          voters[manifest.target.node] = ports.map { endpoint($0.address ?? "127.0.0.1", $0.number) }
        }
        // Of a group without a port for its peers nothing can be asked.
        guard voters.count == group.size else { return nil }
        let unit = group.unit.hasSuffix(".service") ? String(group.unit.dropLast(8)) : group.unit
        return FirstBootPlan.Group(
          name: group.group, service: unit, voters: voters.sorted { $0.key < $1.key }.map { $0.value })
      }
    } catch {
      return []
    }
  }

  private static func endpoint(_ host: String, _ port: Int) -> String {
    host.utf8.contains(58) ? "[\(host)]:\(port)" : "\(host):\(port)"
  }
}
