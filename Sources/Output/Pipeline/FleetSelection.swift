public import Diagnostics
public import FleetModel
internal import Host
public import Profiles
public import ProgramSources

/// The fleets and nodes a command works on.
public struct FleetSelection {
  /// A fleet with the nodes that were asked for, in order of name.
  public struct Part: Sendable {
    @Indirect public fileprivate(set) var context: FleetContext
    public let nodes: [Name]
    /// Whether these are all the fleet's nodes.
    public let isWhole: Bool
    /// Whether each node was asked for by its own name.
    public let isByName: Bool
  }

  public internal(set) var parts: [Part] = []
  /// Whether no fleet or node was named.
  private(set) var isEverything = false
  public private(set) var registry = SourceRegistry()
  public private(set) var report = Report()
  private let places: ProjectPlaces?

  /// Loads the fleets that have the nodes given as `NODE` or `FLEET/NODE`, or that are named themselves; all of them
  /// for none. Sources are added to `registry`.
  ///
  /// - Parameters:
  ///   - profiles: The directory with one fleet for each subdirectory, or a fleet's own.
  ///   - places: What sources leave out; a command that builds needs them.
  ///   - isNarrow: Whether nodes that are not given are left out, but for voters.
  ///   - takesFleets: Whether a fleet's name stands for its nodes where no node has that name.
  public init(
    profiles: String, operands: [String], places: ProjectPlaces? = nil,
    registry: SourceRegistry = SourceRegistry(),
    isNarrow: Bool = false, takesFleets: Bool = false, reading: ProfileReading = .strict
  ) throws(CommandFailure) {
    isEverything = operands.isEmpty
    self.places = places
    var registry = registry
    defer { self.registry = registry }
    let wanted: [Operand] = try operands.map(Self.operand)
    let candidates = try Self.candidates(in: profiles, reading, &registry, named: operands)
    var chosen: [Int: Set<Name>] = [:]
    var whole = Set<Int>()
    for (fleet, node, word) in wanted {
      if takesFleets, fleet == nil, let named = try Self.fleet(named: node, candidates) {
        whole.insert(named)
      } else {
        let owner: Int = try Self.owner(
          of: node, fleet: fleet, word: word, takesFleets: takesFleets, candidates)
        chosen[owner, default: []].insert(node)
      }
    }
    for (index, candidate) in candidates.enumerated() {
      if operands.isEmpty || whole.contains(index) {
        load(candidate, nodes: nil)
      } else if let nodes = chosen[index] {
        load(candidate, nodes: nodes, isNarrow: isNarrow)
      }
    }
  }

  /// Loads the fleet of that name with all its nodes.
  public init(
    profiles: String, fleet: String, places: ProjectPlaces? = nil, reading: ProfileReading = .strict
  ) throws(CommandFailure) {
    self.places = places
    let candidates = try Self.candidates(in: profiles, reading, &registry, named: [fleet])
    guard let candidate = candidates.first(where: { $0.isCalled(fleet) }) else {
      let known = candidates.map(\.name)
      let nearest = Suggestion.nearest(to: fleet, in: known)
      throw CommandFailure(
        status: .findings, message: "no fleet named \(fleet)",
        help: nearest.map { "did you mean \($0)?" } ?? "fleets: " + known.joined(separator: ", "))
    }
    load(candidate, nodes: nil)
  }

  /// Loads the fleet of that name, or else the one with that node.
  public init(
    profiles: String, fleetOrNode word: String, places: ProjectPlaces? = nil,
    reading: ProfileReading = .strict
  )
    throws(CommandFailure)
  {
    self.places = places
    let candidates: [Candidate] = try Self.candidates(in: profiles, reading, &registry, named: [word])
    if let candidate = candidates.first(where: { $0.isCalled(word) }) {
      load(candidate, nodes: nil)
    } else if candidates.contains(where: { $0.has(String(word.split(separator: "/").last ?? "")) }) {
      let (fleet, node, _) = try Self.operand(word)
      let owner: Int = try Self.owner(of: node, fleet: fleet, word: word, takesFleets: false, candidates)
      load(candidates[owner], nodes: [node])
    } else {
      let fleets: [String] = candidates.map(\.name)
      let nodes: [String] = candidates.flatMap {
        $0.profiles.value?.nodes.prefix(2000).map(\.name.description) ?? []
      }
      throw CommandFailure(
        status: .findings, message: "no fleet or node named \(word)",
        help: Suggestion.nearest(to: word, in: fleets + nodes).map { "did you mean \($0)?" }
          ?? "fleets: " + fleets.joined(separator: ", "))
    }
  }

  /// Loads the only fleet with all its nodes. One with errors counts, too.
  ///
  /// - Parameter several: The failure for the names of several fleets.
  public init(
    onlyFleetIn profiles: String, places: ProjectPlaces? = nil, reading: ProfileReading = .strict,
    several: ([String]) -> CommandFailure
  ) throws(CommandFailure) {
    self.places = places
    let candidates = try Self.candidates(in: profiles, reading, &registry)
    guard candidates.count == 1 else { throw several(candidates.map(\.name)) }
    load(candidates[0], nodes: nil)
  }

  /// From here on, each fleet has all its nodes.
  public mutating func widen() {
    parts = parts.map {
      Part(context: $0.context, nodes: $0.context.profiles.nodes.map(\.name), isWhole: true, isByName: false)
    }
  }

  /// From here on, it has only that node.
  public mutating func narrow(to node: Name, of fleet: Name) {
    parts = parts.filter { $0.context.fleet.name.value == fleet && $0.nodes.contains(node) }.map {
      Part(context: $0.context, nodes: [node], isWhole: $0.context.profiles.nodes.count == 1, isByName: true)
    }
  }

  /// From here on, it lacks the nodes of these names.
  public mutating func leaveOut(_ names: Set<Name>) {
    parts = parts.compactMap { part in
      let nodes: [Name] = part.nodes.filter { !names.contains($0) }
      return nodes.isEmpty
        ? nil
        : Part(
          context: part.context, nodes: nodes, isWhole: part.isWhole && nodes == part.nodes,
          isByName: part.isByName)
    }
  }

  /// From here on, each node is what the function makes of it.
  public mutating func vary(_ variation: @escaping @Sendable (inout Node) -> Void) {
    for index in parts.indices { parts[index].context.variation = variation }
  }

  /// Adds a fleet with the nodes chosen, or all it has.
  private mutating func load(_ candidate: Candidate, nodes chosen: Set<Name>?, isNarrow: Bool = false) {
    var found: Report = candidate.profiles.report
    guard var profiles = candidate.profiles.value else { return report.merge(found) }
    profiles.places = places
    let loaded = FleetLoading.load(isNarrow ? profiles.narrowed(to: chosen ?? []) : profiles)
    found.merge(loaded.report)
    guard var context = loaded.value else { return report.merge(found) }
    if profiles.reading == .salvaging { context.flaws = found.errors } else { report.merge(found) }
    let nodes = chosen.map { $0.sorted() } ?? profiles.nodes.map(\.name)
    parts.append(
      Part(
        context: context, nodes: nodes, isWhole: nodes.count == profiles.nodes.count, isByName: chosen != nil)
    )
  }

  private typealias Operand = (fleet: String?, node: Name, word: String)

  private static func operand(_ word: String) throws(CommandFailure) -> Operand {
    let words = word.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    guard (1...2).contains(words.count), let last = words.last, let name = Name(last) else {
      throw .usage("`\(word)` is not a valid node name", help: "write NODE, or FLEET/NODE")
    }
    return (words.count == 2 ? words[0] : nil, name, word)
  }

  private struct Candidate {
    let folder: String
    var profiles: Checked<ProfileSet>

    var name: String { profiles.value?.name ?? folder.split(separator: "/").last.map(String.init) ?? folder }

    func isCalled(_ name: String) -> Bool {
      folder.split(separator: "/").last.map(String.init) == name || profiles.value?.name == name
    }

    func has(_ node: String) -> Bool { Name(node).flatMap { profiles.value?.has($0) } ?? false }

    /// Empty unless it is a base.
    func users(among all: [Candidate]) -> [Candidate] {
      guard let own = profiles.value, own.nodes.isEmpty else { return [] }
      return all.filter { $0.profiles.value?.uses(own) == true }
    }
  }

  /// A base is not among them, and its directory stands for the fleets that use it.
  ///
  /// - Parameter words: Those of the command line that may name a fleet.
  private static func candidates(
    in folder: String, _ reading: ProfileReading, _ registry: inout SourceRegistry, named words: [String] = []
  ) throws(CommandFailure) -> [Candidate] {
    let folders: [String]
    let misnamedFiles: [MisnamedFleetFile]
    do throws(HostError) {
      folders = try FleetFinder.folders(in: folder)
      misnamedFiles = try FleetFinder.misnamedFleetFiles(in: folder)
    } catch {
      throw CommandFailure(
        status: error.isAbsence ? .findings : .environment, message: error.message,
        help: "go to the directory that has \(folder), "
          + "or run `imagegen init \(folder)/mycluster` to create a starter fleet")
    }
    if folders.isEmpty, let file = misnamedFiles.first {
      throw CommandFailure(
        status: .findings, message: "no fleet in \(folder): \(file.message)", help: file.help)
    }
    guard !folders.isEmpty else {
      throw CommandFailure(
        status: .findings, message: "no fleet in \(folder): none of its directories contains a fleet.yaml",
        help: "run `imagegen init \(folder)/mycluster` to create a starter fleet")
    }
    let load = { (folder: String, registry: inout SourceRegistry) -> Candidate in
      Candidate(
        folder: folder, profiles: ProfileLoader.load(folder: folder, reading: reading, registry: &registry))
    }
    var all: [Candidate] = folders.map { load($0, &registry) }
    if folders == [folder], let own = all[0].profiles.value {
      all += FleetFinder.users(ofBase: own).map { load($0, &registry) }
    }
    var fleets: [Candidate] = all.filter { $0.users(among: all).isEmpty }
    for word in words where !fleets.contains(where: { $0.isCalled(word) || $0.has(word) }) {
      if let file = misnamedFiles.first(where: { $0.directory.hasSuffix("/" + word) }) {
        throw CommandFailure(
          status: .findings, message: "no fleet named \(word): \(file.message)", help: file.help)
      }
      guard let base = all.first(where: { $0.isCalled(word) }) else { continue }
      throw CommandFailure(
        status: .findings, message: "\(word) has no nodes, and only describes the fleets that use it",
        help: "name one of: " + base.users(among: all).map(\.name).joined(separator: ", "))
    }
    for base in all where words.isEmpty { try requireOwnNames(of: base.users(among: all)) }
    if words.isEmpty, !fleets.isEmpty {
      for file in misnamedFiles { fleets[0].profiles.report.add(file.warning) }
    }
    return fleets
  }

  /// The name of a base is inherited, and a name stands for a store and for results.
  private static func requireOwnNames(of users: [Candidate]) throws(CommandFailure) {
    for (index, user) in users.enumerated() {
      guard let other = users[..<index].first(where: { $0.name == user.name }) else { continue }
      throw CommandFailure(
        status: .findings,
        message:
          "\(other.folder) and \(user.folder) are both named \(user.name), and would share their secrets",
        help: "give each its own `name` under `fleet` in its fleet.yaml")
    }
  }

  /// The fleet that a word names where it names no node.
  private static func fleet(named name: Name, _ candidates: [Candidate]) throws(CommandFailure) -> Int? {
    guard !candidates.contains(where: { $0.profiles.value?.has(name) ?? false }) else { return nil }
    let named = candidates.indices.filter { candidates[$0].isCalled(name.description) }
    guard named.count > 1 else { return named.first }
    throw CommandFailure(
      status: .usage, message: "several fleets are named \(name)",
      help: "choose one with --profiles: " + named.map { candidates[$0].folder }.joined(separator: ", "))
  }

  private static func owner(
    of node: Name, fleet: String?, word: String, takesFleets: Bool, _ candidates: [Candidate]
  ) throws(CommandFailure) -> Int {
    let owners = candidates.indices.filter { index in
      (fleet.map(candidates[index].isCalled) ?? true)
        && (candidates[index].profiles.value?.has(node) ?? false)
    }
    if let owner = owners.first, owners.count == 1 { return owner }
    if owners.count > 1 {
      let names = owners.map { "\(candidates[$0].folder.split(separator: "/").last ?? "")/\(node)" }
      throw CommandFailure(
        status: .usage, message: "node name \(word) is ambiguous: several fleets have it",
        help: "write " + names.joined(separator: " or "))
    }
    let known = candidates.flatMap { $0.profiles.value?.nodes.prefix(2000).map(\.name.description) ?? [] }
    let nearest = Suggestion.nearest(
      to: node.description, in: known + (takesFleets && fleet == nil ? candidates.map(\.name) : []))
    // A fleet that cannot be read may well have it: its findings say more than this would.
    if let broken = candidates.firstIndex(where: {
      $0.profiles.value == nil && (fleet.map($0.isCalled) ?? true)
    }) {
      return broken
    }
    if let named = candidates.first(where: { $0.isCalled(word) }),
      let first = named.profiles.value?.nodes.first
    {
      throw CommandFailure(
        status: .findings, message: "\(word) is a fleet, not a node",
        help: "name one of its nodes, such as \(word)/\(first.name)")
    }
    throw CommandFailure(
      status: .findings, message: "no node named \(word)",
      help: nearest.map { "did you mean \($0)?" } ?? "run `imagegen list` to see fleets and nodes")
  }
}
