public import SystemdUnits

/// What is known of units that were not read: those that every systemd ships, with what they say of one another, and
/// whether other packages may bring more. The linter and the simulator share it. Read once for all hosts of a run.
public struct StockKnowledge: Sendable {
  /// Which manager starts the units (systemd(1), `--system` and `--user`).
  public enum Manager: Sendable {
    case system, user
  }

  /// The packages that the linter assumes when it looks for ordering cycles. Graphs do not contain their units.
  public enum PackageAssumption: Sendable {
    case none
    /// The units of cloud-init were read, and its generator may enable them at boot.
    case cloudInitGenerator
    /// The usual packages of a server, and those whose units are named.
    case usual
  }

  /// A whole system: the units of systemd 252, with the names that later versions add, and no others.
  public static let standard = StockKnowledge(table: table + loginBarrier, .system)
  /// What systemd's own drop-in adds to the managers of users. The table has only unit files.
  private static let loginBarrier: String = " user@.service a=systemd-user-sessions.service"
  /// The same for the manager of a user.
  public static let user = StockKnowledge(table: userTable, .user)
  /// Nothing beyond what the manager makes itself: for a folder that is all there is.
  public static let none = StockKnowledge(table: "", .system)

  /// Returns the knowledge for a system whose directories have all of its units, and where only links enable one.
  public static func onlyLinkedUnits(for manager: Manager) -> StockKnowledge {
    var knowledge = StockKnowledge(table: "", manager)
    // Generators and the kernel may still bring mounts and swaps.
    knowledge.isClosed = false
    knowledge.countsInstall = false
    return knowledge
  }

  /// Returns the knowledge for the system manager of a version of systemd.
  public static func standard(for version: SystemdVersion) -> StockKnowledge {
    version.isAtLeast(256) ? ofDebian13 : standard
  }

  /// Since Debian 13, /tmp is in memory and waits for the swap, the early boot sets up the TPM with a file in /var, and
  /// each mount has its own services for quotas.
  private static let ofDebian13: StockKnowledge = StockKnowledge(
    table: table + loginBarrier + """
       tmp.mount D=no a=swap.target b=local-fs.target b=umount.target C=umount.target local-fs.target W=tmp.mount
      systemd-tpm2-setup.service D=no M=/var/lib/systemd a=systemd-remount-fs.service b=sysinit.target
      sysinit.target W=systemd-tpm2-setup.service
      systemd-quotacheck@.service D=no B=%i.mount a=%i.mount
      quotaon@.service D=no B=%i.mount a=%i.mount a=systemd-quotacheck@%i.service
      """, .system)

  /// The same for some units of a system, such as a project's or a package's: any other unit may be installed.
  public var amongOthers: StockKnowledge {
    var knowledge = self
    knowledge.isOpen = !isClosed
    return knowledge.assumingUsualPackages
  }

  /// The same for a host whose packages are not known.
  public var assumingUsualPackages: StockKnowledge {
    var knowledge = self
    if !isClosed, manager == .system { knowledge.packageAssumption = .usual }
    return knowledge
  }

  /// Returns the knowledge for a host that is known to have some packages, so that graphs contain their units.
  public func including(packages: [SystemPackage]) -> StockKnowledge {
    var knowledge = StockKnowledge(table: ([source] + packages.map(\.text)).joined(separator: "\n"), manager)
    knowledge.isOpen = isOpen
    knowledge.systemdVersion = systemdVersion
    knowledge.projectUnits = projectUnits
    knowledge.unitsOfOtherHosts = unitsOfOtherHosts
    for package in packages {
      for target in package.facts where !package.provides(target.name) {
        knowledge.packageLinks[target.name, default: []] += target.declared
      }
    }
    return knowledge
  }

  /// Returns whether a directory of the repository that may be for the same host has a unit or its template.
  public func isInProject(_ name: UnitName) -> Bool { isInProject((name.template ?? name).description) }

  /// Returns whether a directory of the repository that may be for the same host has a file.
  public func isInProject(_ file: String) -> Bool {
    projectUnits.contains(file) && !unitsOfOtherHosts.contains(file)
  }

  /// The same on a system that is known to bring these units as well.
  public func including(_ units: [String]) -> StockKnowledge {
    guard !units.isEmpty else { return self }
    let names = units.filter { facts[$0] == nil && aliases[$0] == nil }
    return StockKnowledge(table: ([source] + names).joined(separator: "\n"), manager)
  }

  /// Which manager starts the units.
  public let manager: Manager
  /// Whether units that nobody read may be installed as well.
  public private(set) var isOpen = false
  public var systemdVersion: SystemdVersion = .unknown
  /// Whether a unit counts as enabled if it has an `[Install]` section.
  private(set) var countsInstall: Bool = true
  public var packageAssumption: PackageAssumption = .none
  /// Whether the units are in a directory such as `systemd/system`, which shows whose they are.
  public var isInSystemDirectory: Bool = false
  /// Whether the units are those of several directories, each of which is also linted by itself.
  public var isJoined: Bool = false
  /// Names of the units in all directories of the repository.
  public var projectUnits: Set<String> = []
  /// Those of them that the units at hand refer to, and that only directories for other hosts have.
  public var unitsOfOtherHosts: Set<String> = []
  /// The services at hand that files in other directories name.
  public var namedInProject: Set<String> = []

  /// The graph of the stock units alone.
  let base: UnitGraph
  /// Names that lead to another stock unit.
  let aliases: [String: String]
  let facts: [String: DependencyFacts]
  /// The links that enable the included packages, by target. They still apply if a file replaces the stock target.
  private(set) var packageLinks: [UnitName: [DependencyFacts.Declared]] = [:]
  /// Whether nothing but the units at hand is known.
  public private(set) var isClosed: Bool

  /// Whether systemd ships a unit of this name, or its template.
  public func has(_ name: UnitName) -> Bool {
    let text = name.description
    return facts[text] != nil || aliases[text] != nil
      || name.template.map { facts[$0.description] != nil || aliases[$0.description] != nil } ?? false
  }

  /// Returns what systemd's file for a unit, or for its template, says.
  func facts(of name: UnitName) -> DependencyFacts? { facts.facts(of: name, aliases: aliases) }

  /// All names, in order: what a misspelt one may have been meant to be.
  public let names: [String]
  /// The same for each type of unit.
  public let namesByType: [UnitType: [String]]
  /// Those of targets.
  let targets: [UnitName]
  private let source: String

  private init(table: String, _ manager: Manager) {
    self.manager = manager
    source = table
    var reader = StockTableReader()
    reader.read(table)
    facts = reader.facts
    aliases = reader.aliases
    isClosed = table.isEmpty
    names = (Array(reader.facts.keys) + Array(reader.aliases.keys)).sorted()
    let byType = Dictionary(grouping: names.compactMap { UnitName($0) }, by: \.type)
    namesByType = byType.mapValues { $0.map(\.description) }
    targets = byType[.target] ?? []
    var builder = GraphBuilder(
      stockFacts: reader.facts, aliases: reader.aliases, manager: manager, isClosed: table.isEmpty)
    builder.build(stock: reader.facts.sorted { $0.key < $1.key }.map(\.value))
    base = builder.graph
  }
}

extension [String: DependencyFacts] {
  /// Returns the facts of a unit, or those of its template under the unit's name.
  func facts(of name: UnitName, aliases: [String: String]) -> DependencyFacts? {
    var found =
      self[name.description] ?? name.template.flatMap { self[aliases[$0.description] ?? $0.description] }
    found?.name = name
    found?.installed = []
    return found
  }
}
