internal import CompanionLint
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeUnits
internal import Pipeline
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// What a run has read and what it has left out, so that a run without findings means something.
struct LintCoverage {
  private(set) var units: Int
  private(set) var dropIns: Int
  /// Files of networkd, tmpfiles.d and sysusers.d, fstab and crypttab. Quadlets count as the units that they become.
  let otherFiles: Int
  let directories: Int
  private var nodes: Int
  private var leftOut: [LeftOut]
  /// The descriptions of the built NixOS systems.
  private let systems: [String]
  /// Whether such a system does not say which of its units are the user's own.
  private let lacksDefinitions: Bool
  /// Templates for which the rules about a whole file did not run.
  private let judgedByLine: [String]
  /// The same for files whose name as a unit is unknown.
  private let unnamed: [String]

  /// So many paths are named for each reason; programs get all.
  private static let named: Int = 3

  init(_ hosts: [HostUnits], leftOut: [LeftOut], judgedByLine: Set<SourceID>, _ registry: SourceRegistry) {
    // Other files of their directories are known too, and hosts may share some.
    let asked: [UnitFolderEntry] = hosts.flatMap { host in
      host.files.entries.filter { host.files.asked?.contains($0.source) ?? true }
    }
    let unitFiles: Set<SourceID> = Set(asked.filter { UnitName($0.path) != nil }.map(\.source))
    let dropInFiles: Set<SourceID> = Set(
      asked.filter {
        $0.path.hasSuffix(".conf") && UnitSearch.isPartOfUnit(WorkingFolder.parent(of: $0.path))
      }.map(\.source))
    let shippedFiles = hosts.flatMap { $0.node?.shippedUnitFiles ?? [] }
    units =
      hosts.reduce(unitFiles.count) { $0 + $1.generated.count } + shippedFiles.count { !$0.isInSubdirectory }
    dropIns = dropInFiles.count + shippedFiles.count(where: \.isInSubdirectory)
    let companions: [SourceID] = hosts.flatMap { host in
      host.companions.files.map(\.source).filter { host.files.asked?.contains($0) ?? true }
    }
    let tables: [SourceID] = asked.filter { MountTable(rawValue: $0.path) != nil }.map(\.source)
    let others: Set<SourceID> = Set(companions + tables).subtracting(unitFiles).subtracting(dropInFiles)
    otherFiles = hosts.reduce(others.count) { $0 + ($1.written?.count ?? 0) }
    let paths: [String] = unitFiles.union(dropInFiles).union(others).compactMap { registry.path(of: $0) }
    let parents: [String] = paths.filter { $0 != UnitPlaces.input }.map { path in
      String(path[..<(path.utf8.lastIndex(of: UInt8(ascii: "/")) ?? path.startIndex)])
    }
    directories = Set(Set(parents).map(Self.directory)).count
    nodes = hosts.count { $0.node != nil }
    self.leftOut =
      leftOut
      + Set(hosts.compactMap(\.node).flatMap(\.ownModulePaths)).sorted().map { LeftOut($0, .nixModule) }
    systems = Set(hosts.compactMap(\.system?.description)).sorted()
    lacksDefinitions = hosts.contains { $0.system?.hasDefinitions == false }
    unnamed = hosts.filter(\.hasUnknownName).map(\.title)
    self.judgedByLine = Set(judgedByLine.compactMap(registry.path)).subtracting(unnamed).sorted()
  }

  /// Counts the nodes and units of whole fleets too.
  mutating func add(_ fleets: FleetLint) {
    units += fleets.unitCount
    dropIns += fleets.dropInCount
    nodes += fleets.nodeCount
    leftOut += fleets.ownFlakes.map { LeftOut($0, .ownFlake) }
    leftOut += fleets.ownModules.sorted().map { LeftOut($0, .nixModule) }
  }

  /// The error for a run that has read no unit, unless its nodes really have none.
  var nothingRead: Diagnostic? {
    guard units + dropIns + otherFiles == 0, nodes == 0 || !leftOut.isEmpty else { return nil }
    let isOfNix = leftOut.contains { [.ownFlake, .nixModule].contains($0.reason) }
    return Diagnostic(
      LintRunRules.nothingRead, "no unit was read" + (leftOut.isEmpty ? "" : ": " + Self.describe(leftOut)),
      at: nil,
      help: isOfNix
        ? "run `imagegen check` for the profiles; for the units, run `nixos-rebuild build` and `imagegen lint result`"
        : "name a unit file, or a directory with units")
  }

  /// The errors for an fstab or crypttab that could not be read, without which the graph lacks its mounts.
  var unreadTables: [Diagnostic] {
    leftOut.filter { $0.reason == .unreadable }.compactMap { file in
      guard file.path.pieces(at: "/").last.flatMap(MountTable.init(fileName:)) != nil else { return nil }
      return Diagnostic(
        LintRunRules.nothingRead, "\(file.path) cannot be read as text, so its mounts were not checked",
        at: nil,
        help: "save it as UTF-8, or run lint as a user who may read it")
    }
  }

  /// Drop-ins count for the directory of their unit.
  private static func directory(for parent: String) -> [Substring] {
    let parts: [Substring] = parent.split(separator: "/")
    return parts.last.map { UnitSearch.isPartOfUnit(String($0)) || CompanionFile.hasDropIns(String($0)) }
      == true ? parts.dropLast() : parts
  }

  /// For example "read 12 units in 3 directories; left out node_modules (packages of others)".
  var text: String {
    var read: String = "read " + counted(units, "unit")
    if dropIns > 0 { read += (otherFiles > 0 ? ", " : " and ") + counted(dropIns, "drop-in") }
    if otherFiles > 0 { read += " and " + counted(otherFiles, "other file") }
    if !systems.isEmpty {
      read += " of " + systems.joined(separator: " and ")
      if lacksDefinitions { read += "; only errors and cycles are reported without nixosModules.lint" }
    } else if directories > 0 {
      read += " in \(directories) director\(directories == 1 ? "y" : "ies")"
    }
    if nodes > 0 { read += (directories > 0 ? " and " : " of ") + counted(nodes, "node") }
    if !judgedByLine.isEmpty {
      read +=
        "; judged \(counted(judgedByLine.count, "template")) only line by line: "
        + judgedByLine.abridged(to: Self.named)
    }
    if !unnamed.isEmpty {
      read +=
        "; checked only the lines of \(unnamed.abridged(to: Self.named)) (name unknown: add it to installed-as)"
    }
    return leftOut.isEmpty ? read : read + "; left out " + Self.describe(leftOut)
  }

  /// Names a few paths for each reason, and all fleets and Nix modules.
  private static func describe(_ leftOut: [LeftOut]) -> String {
    let groups: [String] = LeftOut.Reason.allCases.compactMap { reason in
      let paths: [String] = leftOut.filter { $0.reason == reason }.map(\.path)
      guard !paths.isEmpty else { return nil }
      let namesAll = reason == .ownFlake || reason == .nixModule
      return paths.abridged(to: namesAll ? paths.count : named) + " (\(reason.rawValue))"
    }
    return groups.joined(separator: ", ")
  }

  var members: [JSONValue.Member] {
    let rows: [JSONValue] = leftOut.map {
      .object(["path": .string($0.path), "reason": .string($0.reason.rawValue)])
    }
    let judgedByLine = (judgedByLine + unnamed).sorted()
    return (rows.isEmpty ? [] : [.init("leftOut", .array(rows))])
      + (judgedByLine.isEmpty ? [] : [.init("judgedByLine", .strings(judgedByLine))])
  }
}

/// "1 file", "2 files".
func counted(_ number: Int, _ word: String) -> String { "\(number) \(word)\(number == 1 ? "" : "s")" }
