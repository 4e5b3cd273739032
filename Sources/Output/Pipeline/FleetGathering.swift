public import Artifacts
public import Diagnostics
public import FleetModel
public import NixEmission
public import Profiles
internal import Reports

/// What the fleet's own files need of its nodes, gathered while they are built. Small: a fleet of ten
/// thousand nodes must fit.
public struct FleetGathering: Sendable {
  private var nix = NixNodes()
  private var exemplars: [Node] = []
  private var entries: [Name: FleetPage.Entry] = [:]
  private let wanted: Set<Name>
  private var listed: [Node] = []
  /// The other nodes of the runbook's table.
  private let rows: Set<Name>
  /// A node that was resolved, for each number in `FleetContext.flakeParts`.
  private var flakeRepresentatives: [Int: Name] = [:]

  /// Makes an empty gathering for a fleet.
  public init(_ fleet: Fleet) {
    wanted = Set(Runbook.exemplars(of: fleet))
    rows = Set(Runbook.listed(of: fleet)).subtracting(wanted)
  }

  /// Takes what is needed of a node; one that is not built has no place in the flake.
  public mutating func add(_ node: Node, isBuilt: Bool = true) {
    if isBuilt { nix.add(node) }
    if wanted.contains(node.name.value) { exemplars.append(node) }
    if rows.contains(node.name.value) { listed.append(node) }
  }

  /// Notes which hand-written modules a node's files in the flake refer to.
  public mutating func add(_ usage: ModuleUsage) { nix.moduleUsage.formUnion(usage) }

  /// Notes that the results have a node.
  ///
  /// - Parameter findings: `report/findings.json`; `nil` for a node without a page.
  public mutating func add(resultsOf node: Name, findings: [UInt8]?) {
    entries[node] = findings.flatMap(FindingList.entry) ?? FleetPage.Entry(hasPage: false)
  }

  /// Adds a node that is not being built, and resolves it only if the flake or the runbook needs that.
  ///
  /// - Parameter isInFlake: Whether the flake keeps the node's directory of an earlier build.
  /// - Returns: The node's findings, unless the fleet's files can do without the node.
  public mutating func addUnbuiltNode(_ name: Name, isInFlake: Bool, in context: FleetContext) -> Report {
    let parts = isInFlake ? context.flakeParts[name] : nil
    let isKnown = parts.map { addKnownNode(name, madeOf: $0) } ?? false
    let isNeeded = wanted.contains(name) || (isInFlake && !isKnown)
    guard isNeeded || rows.contains(name) else { return Report() }
    let resolved = FleetLoading.node(name, in: context)
    if let node = resolved.value?.node {
      add(node, isBuilt: isInFlake)
      for number in parts.map({ [$0.system] + $0.services.values }) ?? [] {
        flakeRepresentatives[number] = name
      }
    }
    return isNeeded ? resolved.report : Report()
  }

  /// Adds a node to the flake if other nodes have had all of its parts, and returns whether they have.
  private mutating func addKnownNode(_ name: Name, madeOf parts: FlakeParts) -> Bool {
    let sources = parts.services.compactMapValues { flakeRepresentatives[$0] }
    guard let system = flakeRepresentatives[parts.system], sources.count == parts.services.count else {
      return false
    }
    nix.add(name, withSystemOf: system, servicesOf: sources)
    return true
  }

  /// Returns whether the runbook describes the node, or has a row for it.
  public func isInRunbook(_ name: Name) -> Bool { wanted.contains(name) || rows.contains(name) }

  /// Whether a node is in the generated flake.
  public var hasFlake: Bool { !nix.isEmpty }

  /// Those for which the flake needs the program of first-boot steps.
  public var architecturesWithSteps: [Architecture] { nix.architecturesWithSteps }

  /// `flake/…`, relative to the fleet's folder. `programs`: what first-boot steps run on nodes.
  public func flake(for fleet: Fleet, programs: [Architecture: OnNodeProgram] = [:]) -> Checked<[Artifact]> {
    NixEmission.fleetFiles(for: fleet, nodes: nix, programs: programs)
  }

  /// The text of `RUNBOOK.md`.
  public func runbook(for fleet: Fleet) -> [UInt8] {
    Runbook.text(for: fleet, nodes: exemplars.sorted { $0.name.value < $1.name.value }, listed: listed)
  }

  /// `RUNBOOK.md`, `fleet.json` and `index.html`. Apart from the flake, so that its list of all nodes and this one are
  /// not in memory together.
  ///
  /// - Parameters:
  ///   - findings: What was found about the fleet itself.
  ///   - place: Names the line of a profile.
  public func documents(
    for fleet: Fleet, findings: Report, place: (Span) -> String?
  ) -> Checked<[Artifact]> {
    let origin = fleet.name.origin
    let page = FleetPage.html(
      for: fleet, nodes: exemplars, built: entries, hasFlake: hasFlake,
      findings: findings.diagnostics.map { PageFinding($0, place: place) })
    let files: [(String, ArtifactKind, [UInt8])] = [
      ("RUNBOOK.md", .runbook, runbook(for: fleet)),
      ("fleet.json", .manifest, FleetSummary.bytes(of: fleet)), ("index.html", .report, page),
    ]
    return Checked(
      files.compactMap { path, kind, bytes in
        ArtifactPath(path).map { Artifact($0, kind: kind, content: .bytes(bytes), origin: origin) }
      })
  }
}
