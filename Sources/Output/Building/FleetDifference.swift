internal import Artifacts
public import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission
internal import NodeUnits
internal import OutputStaging
public import Pipeline
internal import Profiles

/// What a build of some nodes would change in a directory of results. Nothing is written.
public struct FleetDifference {
  /// A node's own changes, and what is needed to add those of the files that all NixOS nodes share.
  private struct ComparedNode {
    let changes: NodeChanges
    /// The files of the flake that `ServiceNames` leaves to the node.
    let ownFiles: [Artifact]
    /// The comparison with the former flake, or `nil` for a node that is new or does not run NixOS.
    var flakeComparison: NodeComparison?
    /// The comparison of the node's own modules, or `nil` if it has none.
    var userModules: UserModuleChanges?
  }

  private let part: FleetSelection.Part
  private let inputs: BuildInputs
  private let origins: OriginTexts
  private let sources: ArtifactSources
  /// Results of the fleet that the build is compared with.
  private var former: String { inputs.previousOutput }
  private let own: OwnResults

  /// - Parameters:
  ///   - registry: The sources that the fleet was loaded from.
  ///   - out: The results to compare with, as `settings.out` has them.
  ///   - scratch: A directory with room for compressed payloads; by default the temporary one.
  public init(
    _ part: FleetSelection.Part, registry: SourceRegistry, settings: BuildSettings, against out: String,
    scratch: String? = nil
  ) {
    self.part = part
    inputs = BuildInputs(for: part.context, settings: settings, outputDirectory: out)
    origins = OriginTexts(part.context.profiles, registry: registry)
    sources = inputs.makeArtifactSources(scratchDirectory: scratch ?? HostFile.temporaryDirectory)
    own = OwnResults(inputs.previousOutput)
  }

  /// Whether the fleet was ever built there.
  public var hasFormer: Bool { ((try? HostFile.status(former)) ?? nil) != nil }

  /// The changes of each node; none where the report has errors.
  public func nodes() throws(CommandFailure) -> Checked<[NodeChanges]> {
    do throws(StagingError) {
      return try compare()
    } catch {
      throw error.failure
    }
  }

  private func compare() throws(StagingError) -> Checked<[NodeChanges]> {
    let environment = inputs.makeEnvironment(
      origins: origins, frames: sources.frames, signing: inputs.keys.forComparison(with: former))
    let identity = InputIdentity.fleet(part.context)
    var report = Report()
    var gathering = FleetGathering(part.context.fleet)
    var nodes: [ComparedNode] = []
    var formerNodes = try FormerNodes(
      in: former, currentNames: Set(part.context.fleet.roster.map(\.name.value.description)))
    let services: ServiceNames = ServiceNames()
    for name in part.nodes {
      let built = NodeBuilding.build(name, in: part.context, inputs: identity, environment: environment)
      report.merge(built.report)
      guard let products = built.value else { continue }
      gathering.add(products.node)
      gathering.add(ModuleUsage(of: name, in: products.flake))
      let own: [Artifact] = services.take(from: products.flake, of: name.description)
      let isNew = formerNodes.lacks(name.description)
      guard let formerName = isNew ? try formerNodes.claimFormerName(of: products.node) : name.description
      else {
        nodes.append(
          ComparedNode(changes: NodeChanges(addedNode: qualified(name.description)), ownFiles: own))
        continue
      }
      let comparison = NodeComparison(node: products.node, formerName: formerName, fleetDirectory: former)
      let userModules = comparison.compareUserModules(with: ComparedFiles(products.flake))
      let hasUserModules = !products.node.ownModules.isEmpty || products.node.ownDisks != nil
      nodes.append(
        ComparedNode(
          changes: try changes(products, comparison, userModules: userModules), ownFiles: own,
          flakeComparison: products.node.target.isNixOS ? comparison : nil,
          userModules: hasUserModules ? userModules : nil))
    }
    try sources.frames.check()
    if gathering.hasFlake { report.merge(NixEmission.report(onLockOf: part.context.fleet).errors) }
    guard !report.hasErrors else { return Checked(nil, report) }
    let shared = try sharedChanges(&gathering)
    let shares: [String: ServiceNames.Share] = try shares(of: services)
    var all: [NodeChanges] = []
    for node in nodes {
      var changes = node.changes
      if let comparison = node.flakeComparison {
        let use: FlakeUse = FlakeUse(comparison.node)
        if let share = shares[comparison.name] {
          changes.entries += try entries(of: share, beside: node.ownFiles, comparison)
        }
        changes.entries += shared.map { entry($0.change, $0.meaning?(use), userModules: node.userModules) }
      }
      all.append(changes)
    }
    return Checked(all + (part.isByName ? [] : formerNodes.deleted.sorted().map(deletion)), report)
  }

  private func qualified(_ node: String) -> String { "\(part.context.fleet.name.value)/\(node)" }

  private func deletion(of node: String) -> NodeChanges {
    NodeChanges(deletedNode: qualified(node), formerFiles: ComparedFiles { "\(former)/\(node)/\($0)" })
  }

  private func changes(
    _ products: NodeProducts, _ comparison: NodeComparison, userModules: UserModuleChanges
  ) throws(StagingError) -> NodeChanges {
    let (node, name) = (comparison.node, comparison.name)
    let (old, new) = (comparison.formerFiles, ComparedFiles(products.tree.artifacts + products.flake))
    let secrets = SecretComparison(try BuiltSecrets(node, inputs))
    var files = try self.changes(
      products.tree.filled(with: secrets.contents).artifacts, from: old, to: new, in: comparison.formerName,
      shownIn: "")
    files += secrets.changes.map { FileChange($0.path.description, $0.kind, former: old, next: new) }
    files.sort { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }
    // NixOS takes nothing from the bundle, which changes with almost every edit.
    if node.target.isNixOS, !old.files(in: "bundle").isEmpty, !new.files(in: "bundle").isEmpty {
      files.removeAll { change in
        change.path.hasSuffix(".tar")
          && [name, comparison.formerName].contains { change.path.hasPrefix("bundle/\($0)-") }
      }
    }
    files += try changes(
      products.flake, from: old, to: new, in: "flake/nodes/" + comparison.formerName,
      shownIn: "flake/nodes/\(name)/"
    )
    .filter { $0.path != SharedServices.list(of: name) || $0.kind != .changed }
    return NodeChanges(
      node: qualified(name),
      status: comparison.formerName == name ? .kept : .renamed(from: qualified(comparison.formerName)),
      entries: files.map {
        entry(
          $0, NodeBuilding.meaning(of: $0, on: node), userModules: userModules,
          formerPath: comparison.formerPath(of: $0.path))
      },
      notCompared: secrets.notCompared,
      disks: node.machineDisks.map(\.designation),
      units: NodeUnits.table(for: node))
  }

  // MARK: Services of NixOS

  /// The names that a build would give, beside the nodes that it would keep.
  private func shares(of services: ServiceNames) throws(StagingError) -> [String: ServiceNames.Share] {
    let chosen: Set<Name> = Set(part.nodes)
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      try services.keep(name.description, read: formerBytes)
    }
    return services.settled().nodes
  }

  /// Changes of a node's `services.nix`, and of the shared files that it goes on using.
  private func entries(of share: ServiceNames.Share, beside own: [Artifact], _ comparison: NodeComparison)
    throws(StagingError) -> [NodeChanges.Entry]
  {
    guard let list = try formerBytes(comparison.formerPath(of: share.list.path.description)) else {
      return []
    }
    var changed: [(path: String, kind: FileChange.Kind)] = []
    let named: Set<String> = Set(SharedServices.paths(in: list))
    for file in [share.list] + share.files.filter({ named.contains($0.path.description) }) {
      let was: [UInt8]? = try formerBytes(comparison.formerPath(of: file.path.description))
      if case .bytes(let bytes) = file.content, bytes != was {
        changed.append((file.path.description, was == nil ? .added : .changed))
      }
    }
    let (old, new) = (comparison.formerFiles, ComparedFiles([share.list] + share.files + own))
    return changed.map { path, kind in
      let change: FileChange = FileChange(path, kind, former: old, next: new)
      return entry(change, NodeBuilding.meaning(of: change, on: comparison.node))
    }
  }

  private func formerBytes(_ path: String) throws(StagingError) -> [UInt8]? {
    do throws(HostError) { return try HostFile.read("\(former)/\(path)", limit: 64 << 20) } catch {
      if error.isAbsence { return nil }
      throw .host(error)
    }
  }

  // MARK: The flake

  /// Changes of what all nodes of the flake share. As a build does, it keeps the nodes that are not asked about.
  private func sharedChanges(
    _ gathering: inout FleetGathering
  ) throws(StagingError) -> [(change: FileChange, meaning: ((FlakeUse) -> ChangeMeaning)?)] {
    let chosen = Set(part.nodes)
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      guard (try? HostFile.status("\(former)/flake/nodes/\(name)")?.kind) == .directory else { continue }
      _ = gathering.addUnbuiltNode(name, isInFlake: true, in: part.context)
      gathering.add(try ModuleUsage(of: name, read: formerBytes))
    }
    let programs = try gathering.readInstallers()
    let files = gathering.flake(for: part.context.fleet, programs: programs).value ?? []
    let old = ComparedFiles { "\(former)/\($0)" }
    return try changes(files, from: old, to: ComparedFiles(files), in: "flake", shownIn: "flake/")
      .filter { !$0.path.hasPrefix(SharedServices.directory) || !own.contains($0.path) }
      .filter { !$0.path.hasPrefix("flake/nodes/") || $0.path.split(separator: "/").count == 3 }.map {
        ($0, NixEmission.meaning(ofShared: $0))
      }
  }

  /// - Parameter formerPath: The file's path in the former results, if the node had another name there.
  private func entry(
    _ change: FileChange, _ meaning: ChangeMeaning?, userModules: UserModuleChanges? = nil,
    formerPath: String? = nil
  ) -> NodeChanges.Entry {
    let isForeign =
      change.kind == .removed && change.path.hasPrefix("flake/") && !own.contains(formerPath ?? change.path)
    let kind: NodeChanges.Entry.Change =
      switch change.kind {
      case .added: .added
      case .removed: .removed
      case .changed, .mode: .changed
      }
    // The bundle and the flake say which mode a file gets on the node. Only a payload's own is part of a package.
    let isOnlyMode = change.kind == .mode && change.path(below: "flake/payloads") == nil
    let permissions = isOnlyMode ? ChangeMeaning(.content, "only its permissions change") : nil
    let meanings = isForeign ? [] : [userModules?.meaning(of: change), permissions ?? meaning]
    return NodeChanges.Entry(
      path: change.path, change: kind, meaning: .all(meanings.compactMap(\.self)) ?? Self.unknown(change))
  }

  /// Tests hold that every file that is written has a meaning: what has none is in the directory for other reasons.
  private static func unknown(_ change: FileChange) -> ChangeMeaning {
    change.kind == .removed
      ? ChangeMeaning(.content, "imagegen did not write this file: move it away, or the next build stops")
      : .unclassified("the file")
  }

  // MARK: Files

  /// What differs between artifacts and the directory that a build would put them in.
  ///
  /// - Parameters:
  ///   - old: The former files that changes may refer to.
  ///   - new: The next files that changes may refer to.
  ///   - folder: Relative to the fleet's results.
  ///   - prefix: What paths of these artifacts begin with.
  private func changes(
    _ artifacts: [Artifact], from old: ComparedFiles, to new: ComparedFiles, in folder: String,
    shownIn prefix: String
  ) throws(StagingError) -> [FileChange] {
    var collisions: [ArtifactPath] = []
    let below = artifacts.compactMap { artifact -> Artifact? in
      let path = artifact.path.description
      guard path.hasPrefix(prefix), let rest = ArtifactPath(String(path.dropFirst(prefix.utf8.count))) else {
        return nil
      }
      var artifact = artifact
      artifact.path = rest
      return artifact
    }
    let difference = try TreeDifference(
      of: ArtifactTree(below, collisions: &collisions), against: former + "/" + folder, sources: sources)
    return difference.entries.map { entry in
      let kind: FileChange.Kind =
        switch entry.change {
        case .added: .added
        case .removed: .removed
        case .content: .changed
        case .mode: .mode
        }
      return FileChange(prefix + entry.path, kind, former: old, next: new)
    }
  }
}

extension ComparedFiles {
  /// The files on disk, each at the location that `locate` returns for its path.
  init(locate: @escaping (String) -> String) {
    self.init(
      names: { (try? HostFile.list(locate($0)).map(\.name)) ?? [] },
      read: { path, count in try? HostReader(locate(path)).read(count) })
  }

  /// What a build writes, as far as it is text: copied files and secrets are not read.
  fileprivate init(_ artifacts: [Artifact]) {
    let contents = Dictionary(artifacts.map { ($0.path.description, $0.content) }) { first, _ in first }
    self.init(
      names: { directory in
        let paths = contents.keys.filter { $0.hasPrefix(directory + "/") }
        return Set(paths.map { String($0.dropFirst(directory.count + 1).prefix { $0 != "/" }) }).sorted()
      },
      read: { path, count in
        switch contents[path] {
        case .bytes(let bytes): Array(bytes.prefix(count))
        case .concatenation(let pieces): Self.start(of: pieces, count)
        case .file, .hardLink, .secret, .link, nil: nil
        }
      })
  }

  /// The bytes before the first piece that is a file.
  private static func start(of pieces: [Artifact.Piece], _ count: Int) -> [UInt8] {
    var start: [UInt8] = []
    for case .bytes(let bytes) in pieces.prefix(while: { if case .bytes = $0 { true } else { false } }) {
      start += bytes.prefix(count - start.count)
    }
    return start
  }
}
