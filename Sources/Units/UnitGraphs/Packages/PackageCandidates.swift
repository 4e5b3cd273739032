internal import SystemdUnits

/// The packages that a host with some units may also have, and the ways to combine them.
struct PackageCandidates {
  /// The packages of one possible host.
  struct Combination {
    let release: Int
    let packages: [SystemPackage]
  }

  /// Every candidate, including those that exclude each other.
  let all: [SystemPackage]

  /// - Parameter hostPackages: Whether the hosts have a package or a service, where the project says so.
  init(for graph: UnitGraph, stock: StockKnowledge, hostPackages: [String: Bool]) {
    switch stock.packageAssumption {
    case .none: all = []
    case .cloudInitGenerator: all = [.cloudInitGenerator]
    case .usual:
      let present = Set(hostPackages.filter(\.value).keys)
      let assumed =
        Self.knownPackages(for: graph, including: present) + [.cloudInitGenerator]
        + Self.unknownServices(in: graph, stock: stock, including: present)
      all = assumed.filter { hostPackages[$0.name] != false }
    }
  }

  /// Each combination has packages of one release, and at most one package of each exclusive group.
  var combinations: [Combination] {
    let exclusiveNames = Set(SystemPackage.exclusiveGroups.joined())
    var seen = Set<[SystemPackage]>()
    return SystemPackage.releases.flatMap { release in
      let available = all.filter { $0.releases.contains(release) }
      var hosts = [available.filter { !exclusiveNames.contains($0.name) }]
      for group in SystemPackage.exclusiveGroups {
        let choices = available.filter { group.contains($0.name) }
        hosts += hosts.flatMap { host in choices.map { host + [$0] } }
      }
      return hosts.filter { seen.insert($0).inserted }.map { Combination(release: release, packages: $0) }
    }
  }

  /// Returns the usual packages and those whose units the graph's own units name, unless the graph has their files.
  private static func knownPackages(for graph: UnitGraph, including present: Set<String>) -> [SystemPackage] {
    var names = SystemPackage.usualNames.union(present)
    var partlyRead = Set<SystemPackage>()
    for (node, isNamed) in zip(graph.nodes, graph.nodesNamedByOwnUnits) where isNamed {
      if node.name.type == .target {
        names.formUnion(SystemPackage.namesByTarget[node.name.description] ?? [])
      }
      for package in SystemPackage.providers(of: node.name) {
        names.insert(package.name)
        if node.state == .loaded { partlyRead.insert(package) }
      }
    }
    let hasFile = { (unit: String) in graph.set.index(of: unit).map { graph.set.units[$0].hasFile } ?? false }
    for package in partlyRead where package.units.allSatisfy(hasFile) {
      names.remove(package.name)
    }
    let certain = partlyRead + SystemPackage.table.filter { present.contains($0.name) }
    return SystemPackage.table.filter { package in
      names.contains(package.name)
        && (present.contains(package.name) || !certain.contains(where: package.excludes))
    }
  }

  /// Returns a package for each unknown service that has a drop-in, that the hosts are said to have, or that a socket,
  /// path or automount starts after.
  ///
  /// A drop-in alone does not give a service the default dependencies, because it may belong to the early boot.
  private static func unknownServices(
    in graph: UnitGraph, stock: StockKnowledge, including present: Set<String>
  ) -> [SystemPackage] {
    var awaited = Set(present.compactMap(graph.node(named:)))
    for edge in graph.edges where edge.kind == .after && graph.isWrittenInOwnUnit(edge) {
      let type = graph.nodes[Int(edge.from)].name.type
      if type == .socket || type == .path || type == .automount { awaited.insert(Int(edge.to)) }
    }
    return graph.nodes.indices.compactMap { number in
      guard graph.nodes[number].state == .assumed, graph.nodes[number].unit != nil || awaited.contains(number)
      else { return nil }
      let name = graph.nodes[number].name
      guard name.type == .service, !name.isTemplate, !name.prefix.hasPrefix("systemd-"),
        SystemPackage.providers(of: name).isEmpty, !stock.isInProject(name)
      else { return nil }
      return SystemPackage(unknownService: name, hasDefaultDependencies: awaited.contains(number))
    }
  }
}
