internal import CompanionLint
internal import DiagnosticRendering
public import Diagnostics
internal import FleetModel
internal import Host
internal import NodeUnits
internal import Pipeline
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The units of one host.
public struct HostUnits: Sendable {
  /// What the command line calls the host.
  let title: String
  /// Its files, as they were read; none where units are generated.
  var files = LintTarget([]) { didSet { loaded = nil } }
  /// The units of these files, so that they are parsed once.
  var loaded: UnitSet?
  /// The units generated for a node.
  var generated: [UnitFile] = []
  /// The node that they were generated for.
  @Indirect var node: Node?
  /// The root of the file system that the files were found in.
  var root: String?
  /// Whether these are another host's units, one of them from a different source.
  var isAlternative = false
  /// Whether it is a single file, whose name as a unit is made up.
  var hasUnknownName: Bool = false
  /// The built NixOS system that the units belong to.
  var system: BuiltSystem?
  /// The directories that it was joined of.
  var parts: [HostUnits] = []
  /// Tells whether another directory of units, given by its absolute path, is for other hosts.
  var isRivalDirectory: @Sendable (String) -> Bool = { _ in false }
  /// What is known of units that were not read.
  var stock = StockKnowledge.standard
  /// The files that linked units lead to, as this machine opens them.
  var linkedFiles: [SourceID: String] = [:]
  /// Init scripts among the files.
  var scripts: Set<SourceID> = []
  /// The files beside its units. The services of Quadlets are among `files`.
  var companions: HostCompanions = HostCompanions()
  /// The same for a node.
  var written: NodeCompanions?
  /// The names of all texts that units point into.
  fileprivate(set) var registry = SourceRegistry()

  /// What was passed over while reading, although its name says that it is meant to be a unit.
  public var unread: Report { UnitLint.unread(of: set, stock: stock) }

  var set: UnitSet { loaded ?? UnitSet(entries: files.entries, generated: generated) }

  var places: PlaceNames { PlaceNames(SourceMap(registry: registry, known: texts, read: SourceFile.bytes)) }

  /// The path by which a file is opened and written.
  func file(of source: SourceID) -> String? { linkedFiles[source] ?? registry.path(of: source) }

  /// The files that were read.
  var texts: [SourceID: [UInt8]] {
    var texts: [SourceID: [UInt8]] = [:]
    for entry in files.entries {
      if case .file(let bytes) = entry.content, !bytes.isEmpty { texts[entry.source] = bytes }
    }
    for file in companions.files { texts[file.source] = file.bytes }
    return texts
  }

  /// All files, and whether findings are wanted for each.
  var sources: [(source: SourceID, isAsked: Bool)] {
    (files.entries.map(\.source) + companions.files.map(\.source)).map {
      ($0, files.asked?.contains($0) ?? true)
    }
  }
}

/// The units that a command line names, read in the same way for every command.
public struct UnitSelection: Sendable {
  /// In the order they were named, nodes first.
  private(set) var hosts: [HostUnits] = []
  /// The fleets that were asked for as a whole. Their nodes are not among `hosts`, as there may be thousands.
  private(set) var fleets: [FleetSelection.Part] = []
  /// What is wrong with the profiles of nodes.
  public private(set) var report = Report()
  public private(set) var registry: SourceRegistry
  /// What may be or contain units, and was not read.
  private(set) var leftOut: [LeftOut] = []

  /// Whether the first host is a directory that was named, and not found by a search.
  private var startsWithNamed: Bool = false

  /// Reads units. Their sources are added to `registry`.
  public init(_ places: UnitPlaces, registry: SourceRegistry = SourceRegistry()) throws(CommandFailure) {
    self.registry = registry
    if places.hasNodes { try addNodes(places) }
    var others = places
    for path in places.paths where places.tree == nil {
      if try addSystem(at: path, places) { others.paths.removeAll { $0 == path } }
    }
    if let root = places.root, try addSystem(at: root, places) { others.root = nil }
    if others.root != nil || !others.paths.isEmpty { try addFiles(others) }
    for index in hosts.indices {
      hosts[index].registry = self.registry
      if hosts[index].node == nil, !hosts[index].isAlternative { hosts[index].loaded = hosts[index].set }
      if places.isClosed { hosts[index].stock = .none }
      hosts[index].stock.systemdVersion =
        hosts[index].system.map { SystemdVersion($0.systemdVersion) } ?? places.systemdVersion
    }
  }

  /// The only host, or the graph of a project; `nil` where the report says why there is none.
  public var host: HostUnits? {
    get throws(CommandFailure) {
      if report.hasErrors { return nil }
      // One source of each unit is enough to show how they work together.
      let hosts = hosts.filter { !$0.isAlternative }
      guard hosts.count > 1 else { return hosts.first ?? self.hosts.first }
      let projects: [UnitProject] = UnitProject.all(of: hosts)
      if startsWithNamed {
        return projects.first { $0.hosts[0].directory == hosts[0].directory }?.graph(of: [0]) ?? hosts[0]
      }
      if projects.count == 1, projects[0].hosts.count == 1 { return projects[0].hosts[0] }
      if let project = projects.first, let graph = project.graph(of: project.common) { return graph }
      throw .usage(
        "there are units in several directories that repeat a name or are for different managers: "
          + hosts.compactMap(\.directory).abridged(to: 8), help: "name one of them")
    }
  }

  /// The directories with units that are not part of a host.
  public func directories(outside host: HostUnits) -> [String] {
    let sources: Set<SourceID> = Set(host.files.entries.map(\.source))
    return hosts.filter { other in
      !other.isAlternative && !other.files.entries.contains { sources.contains($0.source) }
    }.compactMap(\.directory)
  }

  private mutating func addNodes(_ places: UnitPlaces) throws(CommandFailure) {
    let selection: FleetSelection
    do throws(CommandFailure) {
      selection = try FleetSelection(
        profiles: places.profiles, operands: places.nodes, places: places.project, registry: registry,
        takesFleets: places.takesFleets)
    } catch {
      guard places.isGuess else { throw error }
      throw CommandFailure(
        status: error.status, message: "no file named \(places.nodes[0]); \(error.message)", help: error.help)
    }
    registry = selection.registry
    report.merge(selection.report)
    fleets = selection.parts.filter { !$0.isByName }
    guard fleets.count < selection.parts.count else { return }
    for part in try selection.having(.units).parts where part.isByName {
      for name in part.nodes {
        let resolved = FleetLoading.node(name, in: part.context)
        report.merge(resolved.report)
        guard let node = resolved.value?.node else { continue }
        let units = NodeUnits.units(for: node)
        report.merge(units.report)
        hosts.append(
          HostUnits(
            title: "\(node.fleet)/\(node.name.value)", generated: units.value ?? [], node: node,
            stock: NodeKnowledge.stock(of: node),
            written: places.wantsCompanions ? NodeCompanions(of: node) : nil))
      }
    }
  }

  /// Adds the managers of a built NixOS system, and returns `false` for any other path.
  private mutating func addSystem(at path: String, _ places: UnitPlaces) throws(CommandFailure) -> Bool {
    guard let system = try BuiltSystem(at: path) else { return false }
    let managers: [StockKnowledge.Manager] =
      places.isOfUsers ? [.user] : places.isOneHost ? [.system] : [.system, .user]
    for manager in managers {
      guard let host = try system.host(for: manager, registering: &registry, leftOut: &leftOut) else {
        continue
      }
      hosts.append(host)
    }
    return true
  }

  private mutating func addFiles(_ places: UnitPlaces) throws(CommandFailure) {
    var folders = UnitFolders(registry, places)
    if let root = places.root { try folders.addRoot(root) }
    if let tree = places.tree {
      try folders.add(tree, mayBeEmpty: true)
    } else {
      for path in places.paths { try folders.add(path, mayBeEmpty: places.mayBeEmpty) }
    }
    let set: CompanionSet = folders.companionSet()
    registry = folders.registry
    let asked = places.paths.isEmpty ? nil : folders.asked
    let isWhole: Bool = places.root != nil && !places.isPackage
    startsWithNamed = folders.hasNamedUnits
    let found = folders.hosts
    let beside: [HostCompanions] = found.map {
      HostCompanions($0.companions, among: set, layer: UnitReader.madeLayer)
    }
    let projectUnits = found.count > 1 ? Set((folders.entries + beside.flatMap(\.entries)).map(\.path)) : []
    for (host, companions) in zip(found, beside) {
      let entries =
        host.entries.filter { !places.isClosed || $0.layer < UnitReader.linkedLayer } + companions.entries
      var stock = host.isOfUsers ? StockKnowledge.user : .standard(for: places.systemdVersion)
      stock.projectUnits = projectUnits
      stock.isInSystemDirectory =
        host.entries.first.flatMap { registry.path(of: $0.source) }.map(UnitSearch.isOfSystem) ?? false
      if isWhole, places.root.map(RootSurvey.enablesCloudInit) == true {
        stock.packageAssumption = .cloudInitGenerator
      }
      hosts.append(
        HostUnits(
          title: places.root ?? places.paths[0],
          files: LintTarget(entries, asked: host.source.map { [$0] } ?? asked), root: places.root,
          isAlternative: host.source != nil,
          stock: isWhole ? stock : stock.amongOthers,
          linkedFiles: folders.linkedFiles, scripts: folders.scripts, companions: companions))
    }
    for file in folders.leftOut {
      if places.wantsCompanions, let unit = UnnamedUnit(file) {
        hosts.append(unit.host(registering: &registry))
      } else {
        leftOut.append(file)
      }
    }
  }
}
