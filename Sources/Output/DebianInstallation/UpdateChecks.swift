public import Diagnostics
internal import FleetModel

extension DebianSystem {
  /// Warnings about a system that would never get the time or an update.
  public func warnings(with options: RootOptions) -> Report {
    let sources = PackageSources(node.mirrors, options.mirror)
    let name: String = node.name.value.description
    var report = Report()
    let reach = NetworkReach(node)
    let lacking: [String] = [
      reach.hasTimeServer ? nil : "time server",
      sources.keptURLs.contains(where: reach.reaches(url:)) ? nil : "Debian mirror",
    ].compactMap(\.self)
    if !lacking.isEmpty {
      let network: Network? = node.links.flatMap(\.networks).first
      report.add(
        Diagnostic(
          SystemRules.cutOff,
          "\(name) can reach no \(lacking.joined(separator: " and no ")), so it "
            + (reach.hasTimeServer ? "gets no packages or updates" : "will not install a release"),
          at: network?.name.span ?? node.name.span,
          help:
            "add \(reach.missingKeys) to the network \(network?.name.value.description ?? "") in fleet.yaml; or name servers "
            + "inside it by their addresses, with `ntp` there and `mirrors.main` in the node",
          node: name))
    }
    for url in sources.keptURLs where PackageSources.isSnapshot(url) || url.hasPrefix("copy:") {
      report.add(
        Diagnostic(
          SystemRules.frozenMirror,
          "\(name) keeps \(PackageSources.isSnapshot(url) ? "a snapshot" : "a directory of this host") as its source of "
            + "packages, and gets no updates from it",
          at: node.mirrors.main?.span ?? node.name.span,
          help:
            "set `mirrors: {main: \"\(Mirrors.debian)\"}` in its profile; --mirror then only serves the build",
          node: name))
    }
    return report
  }
}

/// Which servers a node can reach by what its profile says. What DHCP or a router will tell it counts as enough.
struct NetworkReach {
  private let networks: [Network]
  private let hasRouter: Bool
  private let hasResolver: Bool

  init(_ node: Node) {
    let networks: [Network] = node.links.flatMap(\.networks)
    let isTold: Bool = node.links.contains { !$0.automatic.isEmpty }
    self.networks = networks
    hasRouter =
      isTold || networks.contains { $0.defaultRouter != nil }
    hasResolver = isTold || networks.contains { !$0.dns.isEmpty }
  }

  /// What a way to public servers lacks.
  var missingKeys: String {
    [hasRouter ? nil : "`gateway`", hasResolver ? nil : "`dns`"].compactMap(\.self).joined(separator: " and ")
  }

  /// Without `ntp`, Debian asks its public servers.
  var hasTimeServer: Bool {
    let named: [String] = networks.flatMap(\.ntp).map(\.value)
    return (named.isEmpty ? ["0.debian.pool.ntp.org"] : named).contains(where: reaches(host:))
  }

  func reaches(url: String) -> Bool {
    guard let start = url.firstRange(of: "://"), !url.hasPrefix("file:"), !url.hasPrefix("copy:") else {
      return true
    }
    let place: Substring = url[start.upperBound...].prefix { $0 != "/" }.split(separator: "@").last ?? ""
    return reaches(
      host: String(place.hasPrefix("[") ? place.dropFirst().prefix { $0 != "]" } : place.prefix { $0 != ":" })
    )
  }

  /// Any name but those of the public services may stand for a server inside the node's networks.
  private func reaches(host: String) -> Bool {
    guard let address = IPAddress(host) else {
      return hasResolver && (hasRouter || ![".debian.org", "pool.ntp.org"].contains(where: host.hasSuffix))
    }
    return hasRouter
      || networks.contains { network in
        ([network.block] + network.routes.map(\.destination)).contains { $0?.value.contains(address) == true }
      }
  }
}
