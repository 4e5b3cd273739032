internal import Diagnostics
internal import Synchronization
public import SystemdUnits

/// The units of a package that was not read, and that a host may have.
public final class SystemPackage: Sendable {
  /// Debian's name for the package, or the name of the service if its package is unknown.
  public let name: String
  /// The Debian releases that ship exactly these units.
  let releases: [Int]
  /// What is assumed of a service whose package is unknown, or `nil` for a known package.
  public let guess: String?
  /// The names of its unit files.
  let units: [String]
  /// Its units and the links that enable them, in the format of `StockKnowledge.table`.
  let text: String
  private let parsedFacts: Mutex<[DependencyFacts]?> = .init(nil)

  /// The Debian releases that the table covers.
  public static let releases: [Int] = [12, 13]
  /// The packages that are assumed even if no unit names them.
  static let usualNames: Set<String> = Set(["cloud-init", "containerd", "docker.io"] + networkManagers)
  /// The packages that are assumed if a unit names a target, because their daemons delay it.
  static let namesByTarget: [String: [String]] = [
    "nss-lookup.target": ["unbound"], "nss-user-lookup.target": ["sssd-common", "winbind"],
    "remote-fs-pre.target": ["nfs-common"], "rpcbind.target": ["rpcbind"], "time-sync.target": ["chrony"],
  ]
  /// A host uses at most one package of each group.
  static let exclusiveGroups: [[String]] = [
    networkManagers, ["firewalld", "netfilter-persistent", "nftables", "ufw"],
    ["chrony", "systemd-timesyncd"],
  ]
  private static let networkManagers: [String] = ["ifupdown", "network-manager", "systemd-networkd"]

  /// The link that cloud-init's generator creates at boot, which no package contains.
  static let cloudInitGenerator: SystemPackage = .init(
    name: "cloud-init", releases: releases, units: "", facts: "multi-user.target W=cloud-init.target")

  private static let packagesByUnit: [String: [SystemPackage]] = table.reduce(into: [:]) { index, package in
    for unit in package.units { index[unit, default: []].append(package) }
  }

  init(name: String, releases: [Int], units: String, facts: String, guess: String? = nil) {
    self.name = name
    self.releases = releases
    self.units = units.spaceSeparatedWords
    self.guess = guess
    text = facts
  }

  /// Creates a package for a service of which only the name is known, and which starts at boot.
  convenience init(unknownService service: UnitName, hasDefaultDependencies: Bool) {
    self.init(
      name: service.description, releases: Self.releases, units: service.description,
      facts: "\(service) D=\(hasDefaultDependencies ? "yes" : "no") multi-user.target W=\(service)",
      guess: "\(service) starts at boot" + (hasDefaultDependencies ? " with the default dependencies" : ""))
  }

  public var isUnknown: Bool { guess != nil }

  /// The names of all packages in the table, in alphabetical order.
  public static var names: [String] { Set(table.map(\.name)).sorted() }

  /// Returns all that a package brings to a Debian release, which is nothing for an unknown name or release.
  public static func entries(named name: String, release: Int) -> [SystemPackage] {
    (table + [cloudInitGenerator]).filter { $0.name == name && $0.releases.contains(release) }
  }

  /// Returns the packages that ship a unit or its template, in any release.
  public static func providers(of unit: UnitName) -> [SystemPackage] {
    packagesByUnit[(unit.template ?? unit).description] ?? []
  }

  /// Returns whether any package of the table ships a unit or its template.
  public static func ships(_ unit: UnitName) -> Bool { !providers(of: unit).isEmpty }

  /// Returns whether a package is known to ship a unit that pulls in another.
  public static func isKnown(_ unit: UnitName, toPullIn other: String) -> Bool {
    providers(of: unit).flatMap(\.facts).contains { facts in
      facts.name == unit.template ?? unit && facts.declared.contains { $0.kind.pullsIn && $0.name == other }
    }
  }

  /// Returns whether no host uses both packages.
  public func excludes(_ other: SystemPackage) -> Bool {
    name != other.name && Self.exclusiveGroups.contains { $0.contains(name) && $0.contains(other.name) }
  }

  /// Returns whether the package ships a unit or its template.
  func provides(_ unit: UnitName) -> Bool {
    units.contains(unit.description) || unit.template.map { units.contains($0.description) } == true
  }

  /// The dependencies of its units, and of the targets that it links them into. Most runs need only a few packages, so
  /// each is parsed on first use.
  var facts: [DependencyFacts] {
    parsedFacts.withLock { parsed in
      if let parsed { return parsed }
      var reader = StockTableReader()
      reader.read(text)
      let facts = reader.facts.sorted { $0.key < $1.key }.map(\.value)
      parsed = facts
      return facts
    }
  }
}

extension SystemPackage: Hashable {
  public static func == (left: SystemPackage, right: SystemPackage) -> Bool { left === right }

  public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
