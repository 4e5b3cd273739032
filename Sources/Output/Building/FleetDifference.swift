internal import Artifacts
public import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission
internal import NodeUnits
public import Pipeline
internal import Profiles
internal import Publishing

/// What a build of some nodes would change in a directory of results. Nothing is written.
public struct FleetDifference {
  private let part: FleetSelection.Part
  private let inputs: BuildInputs
  private let origins: OriginTexts
  private let sources: ArtifactSources
  /// Results of the fleet that the build is compared with.
  private var former: String { inputs.former }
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
    inputs = BuildInputs(settings, part.context, against: out)
    origins = OriginTexts(part.context.profiles, registry: registry)
    sources = inputs.sources(scratch: scratch ?? HostFile.temporaryDirectory)
    own = OwnResults(inputs.former)
  }

  /// Whether the fleet was ever built there.
  public var hasFormer: Bool { ((try? HostFile.status(former)) ?? nil) != nil }

  /// The changes of each node; none where the report has errors.
  public func nodes() throws(CommandFailure) -> Checked<[NodeChanges]> {
    do throws(PublishingError) {
      return try compare()
    } catch {
      throw error.failure
    }
  }

  private func compare() throws(PublishingError) -> Checked<[NodeChanges]> {
    let environment = inputs.environment(
      origins: origins, frames: sources.frames, signing: inputs.keys.forComparison(with: former))
    let identity = InputIdentity.fleet(part.context)
    var report = Report()
    var gathering = FleetGathering(part.context.fleet)
    var nodes: [(changes: NodeChanges, inFlake: Node?, own: [Artifact])] = []
    let services: ServiceNames = ServiceNames()
    for name in part.nodes {
      let built = NodeBuilding.build(name, in: part.context, inputs: identity, environment: environment)
      report.merge(built.report)
      guard let products = built.value else { continue }
      gathering.add(products.node)
      gathering.add(ModuleUsage(of: name, in: products.flake))
      let own: [Artifact] = services.take(from: products.flake, of: name.description)
      nodes.append((try changes(products), products.node.target.isNixOS ? products.node : nil, own))
    }
    try sources.frames.check()
    if gathering.hasFlake { report.merge(NixEmission.report(onLockOf: part.context.fleet).errors) }
    guard !report.hasErrors else { return Checked(nil, report) }
    let shared = try sharedChanges(&gathering)
    let shares: [String: ServiceNames.Share] = try shares(of: services)
    var all: [NodeChanges] = []
    for (var changes, node, own) in nodes {
      if let node {
        let use: FlakeUse = FlakeUse(node)
        if let share = shares[node.name.value.description] {
          changes.entries += try entries(of: share, beside: own, on: node)
        }
        changes.entries += shared.map { entry($0.change, $0.meaning?(use)) }
      }
      all.append(changes)
    }
    return Checked(all + (try deletedNodes()), report)
  }

  private func deletedNodes() throws(PublishingError) -> [NodeChanges] {
    guard !part.isByName else { return [] }
    let names: [Name]
    do throws(HostError) {
      names = try HostFile.list(former).compactMap { Name($0.name) }
    } catch {
      if error.isAbsence { return [] }
      throw .host(error)
    }
    return names.filter { part.context.entry($0) == nil }.sorted().compactMap {
      NodeChanges(
        deletedNode: "\(part.context.fleet.name.value)/\($0)", formerFiles: written(for: $0.description))
    }
  }

  private func changes(_ products: NodeProducts) throws(PublishingError) -> NodeChanges {
    let node = products.node
    let name = node.name.value.description
    let tree = products.tree.artifacts + products.flake
    let secrets = SecretComparison(try BuiltSecrets(node, inputs))
    var files = try self.changes(
      products.tree.filled(with: secrets.contents).artifacts, among: tree, of: name, in: name, shownIn: "")
    files += secrets.changes.map {
      FileChange($0.path.description, $0.kind, former: written(for: name), next: ComparedFiles(tree))
    }
    files.sort { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }
    let changes =
      try files
      + changes(
        products.flake, among: tree, of: name, in: "flake/nodes/" + name, shownIn: "flake/nodes/\(name)/"
      )
      .filter { $0.path != SharedServices.list(of: name) || $0.kind != .changed }
    return NodeChanges(
      node: "\(part.context.fleet.name.value)/\(name)",
      entries: changes.map { entry($0, NodeBuilding.meaning(of: $0, on: node)) },
      notCompared: secrets.notCompared,
      disks: node.machineDisks.map(\.designation),
      units: NodeUnits.table(for: node))
  }

  // MARK: Services of NixOS

  /// The names that a build would give, beside the nodes that it would keep.
  private func shares(of services: ServiceNames) throws(PublishingError) -> [String: ServiceNames.Share] {
    let chosen: Set<Name> = Set(part.nodes)
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      try services.keep(name.description, read: formerBytes)
    }
    return services.settled().nodes
  }

  /// Changes of a node's `services.nix`, and of the shared files that it goes on using.
  private func entries(of share: ServiceNames.Share, beside own: [Artifact], on node: Node)
    throws(PublishingError) -> [NodeChanges.Entry]
  {
    guard let list = try formerBytes(share.list.path.description) else { return [] }
    var changed: [(path: String, kind: FileChange.Kind)] = []
    let named: Set<String> = Set(SharedServices.paths(in: list))
    for file in [share.list] + share.files.filter({ named.contains($0.path.description) }) {
      let was: [UInt8]? = try formerBytes(file.path.description)
      if case .bytes(let bytes) = file.content, bytes != was {
        changed.append((file.path.description, was == nil ? .added : .changed))
      }
    }
    let (old, new) = (
      written(for: node.name.value.description), ComparedFiles([share.list] + share.files + own)
    )
    return changed.map { path, kind in
      let change: FileChange = FileChange(path, kind, former: old, next: new)
      return entry(change, NodeBuilding.meaning(of: change, on: node))
    }
  }

  private func formerBytes(_ path: String) throws(PublishingError) -> [UInt8]? {
    do throws(HostError) { return try HostFile.read("\(former)/\(path)", limit: 64 << 20) } catch {
      if error.isAbsence { return nil }
      throw .host(error)
    }
  }

  // MARK: The flake

  /// Changes of what all nodes of the flake share. As a build does, it keeps the nodes that are not asked about.
  private func sharedChanges(
    _ gathering: inout FleetGathering
  ) throws(PublishingError) -> [(change: FileChange, meaning: ((FlakeUse) -> ChangeMeaning)?)] {
    let chosen = Set(part.nodes)
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      guard (try? HostFile.status("\(former)/flake/nodes/\(name)")?.kind) == .directory else { continue }
      _ = gathering.addUnbuiltNode(name, isInFlake: true, in: part.context)
      gathering.add(try ModuleUsage(of: name, read: formerBytes))
    }
    let programs = try gathering.installedPrograms()
    let files = gathering.flake(for: part.context.fleet, programs: programs).value ?? []
    return try changes(files, among: files, of: nil, in: "flake", shownIn: "flake/")
      .filter { !$0.path.hasPrefix(SharedServices.directory) || !own.contains($0.path) }
      .filter { !$0.path.hasPrefix("flake/nodes/") || $0.path.split(separator: "/").count == 3 }.map {
        ($0, NixEmission.meaning(ofShared: $0))
      }
  }

  private func entry(_ change: FileChange, _ meaning: ChangeMeaning?) -> NodeChanges.Entry {
    let isForeign = change.kind == .removed && change.path.hasPrefix("flake/") && !own.contains(change.path)
    let kind: NodeChanges.Entry.Change =
      switch change.kind {
      case .added: .added
      case .removed: .removed
      case .changed, .mode: .changed
      }
    // The bundle and the flake say which mode a file gets on the node. Only a payload's own is part of a package.
    let isOnlyMode = change.kind == .mode && change.path(below: "flake/payloads") == nil
    let permissions = isOnlyMode ? ChangeMeaning(.content, "only its permissions change") : nil
    return NodeChanges.Entry(
      path: change.path, change: kind,
      meaning: permissions ?? (isForeign ? nil : meaning) ?? Self.unknown(change))
  }

  /// Tests hold that every file that is written has a meaning: what has none is in the directory for other reasons.
  private static func unknown(_ change: FileChange) -> ChangeMeaning {
    change.kind == .removed
      ? ChangeMeaning(.content, "imagegen did not write this file: move it away, or the next build stops")
      : ChangeMeaning(.restart, "may restart services")
  }

  // MARK: Files

  /// What differs between artifacts and the directory that a build would put them in.
  ///
  /// - Parameters:
  ///   - all: What changes may refer to besides.
  ///   - node: Whose directory paths are relative to, but for `flake/…`.
  ///   - folder: Relative to the fleet's results.
  ///   - prefix: What paths of these artifacts begin with.
  private func changes(
    _ artifacts: [Artifact], among all: [Artifact], of node: String?, in folder: String,
    shownIn prefix: String
  ) throws(PublishingError) -> [FileChange] {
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
    guard !difference.isEmpty else { return [] }
    let sides = (written(for: node), ComparedFiles(all))
    return difference.entries.map { entry in
      let kind: FileChange.Kind =
        switch entry.change {
        case .added: .added
        case .removed: .removed
        case .content: .changed
        case .mode: .mode
        }
      return FileChange(prefix + entry.path, kind, former: sides.0, next: sides.1)
    }
  }

  /// The results that there are.
  private func written(for node: String?) -> ComparedFiles {
    let place = { (path: String) in
      path.hasPrefix("flake/") ? "\(former)/\(path)" : "\(former)/\(node ?? "")/\(path)"
    }
    return ComparedFiles(
      names: { (try? HostFile.list(place($0)).map(\.name)) ?? [] },
      read: { path, count in try? HostReader(place(path)).read(count) })
  }
}

extension ComparedFiles {
  /// What a build writes, as far as it is text: copied files and secrets are not read.
  fileprivate init(_ artifacts: [Artifact]) {
    let contents = Dictionary(artifacts.map { ($0.path.description, $0.content) }) { first, _ in first }
    self.init(
      names: { directory in
        contents.keys.filter { $0.hasPrefix(directory + "/") }.map {
          String($0.dropFirst(directory.utf8.count + 1))
        }
        .filter { !$0.contains("/") }.sorted()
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
