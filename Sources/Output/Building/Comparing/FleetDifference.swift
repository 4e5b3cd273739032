internal import Artifacts
public import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission
internal import NodeDescriptions
internal import OutputStaging
public import Pipeline
internal import Profiles

/// What a build of some nodes would change in a directory of results. Nothing is written.
public struct FleetDifference {
  /// A generated node, and those of its files that differ from the former ones.
  private struct GeneratedNode {
    let node: Node
    let version: NodeVersion
    /// The node's name in the former results, or `nil` if it is new to the fleet.
    var formerName: String?
    var changedFiles: [FileChange] = []
    var notCompared: [NodeChanges.Unknown] = []
  }

  private static let foreignFile: ChangeMeaning = .init(
    .content, "imagegen did not write this file: move it away, or the next build stops")

  private let part: FleetSelection.Part
  private let inputs: BuildInputs
  private let origins: OriginTexts
  private let sources: ArtifactSources
  private let former: FormerOutput
  /// Collects the nodes' service modules, whose names depend on all nodes.
  private let serviceNames: ServiceNames = ServiceNames()

  /// - Parameters:
  ///   - registry: The sources that the fleet was loaded from.
  ///   - out: The results to compare with, as `settings.out` has them.
  public init(
    _ part: FleetSelection.Part, registry: SourceRegistry, settings: BuildSettings, against out: String
  ) {
    self.part = part
    inputs = BuildInputs(for: part.context, settings: settings, outputDirectory: out)
    origins = OriginTexts(part.context.profiles, registry: registry)
    sources = inputs.makeArtifactSources(scratchDirectory: HostFile.temporaryDirectory)
    former = FormerOutput(in: inputs.previousOutput)
  }

  /// Whether the fleet was ever built there.
  public var hasFormer: Bool { ((try? HostFile.status(former.directory)) ?? nil) != nil }

  /// The changes of each node; none where the report has errors.
  public func nodes() throws(CommandFailure) -> Checked<[NodeChanges]> {
    let environment = inputs.makeEnvironment(
      origins: origins, frames: sources.frames, signing: inputs.keys.forComparison(with: former.directory))
    let identity = InputIdentity.fleet(part.context)
    var report = Report()
    var gathering = FleetGathering(part.context.fleet)
    var nodes: [GeneratedNode] = []
    var formerNodes = FormerNodes(try staging(former.listNodes), currentNames: Set(roster.map(\.description)))
    for name in part.nodes {
      let built = NodeBuilding.build(name, in: part.context, inputs: identity, environment: environment)
      report.merge(built.report)
      guard let products = built.value, let description = products.description else { continue }
      gathering.add(products.node)
      gathering.add(ModuleUsage(of: name, in: products.flake))
      let formerName = try formerNodes.claimFormerName(of: name.description, on: description.machine) {
        name throws(CommandFailure) in try former.record(of: name).description
      }
      nodes.append(
        try staging { () throws(StagingError) in try compareFiles(of: products, description, with: formerName)
        })
    }
    try staging(sources.frames.check)
    report.merge(part.context.moduleSyntaxFindings)
    if gathering.hasFlake { report.merge(NixEmission.report(onLockOf: part.context.fleet).errors) }
    guard !report.hasErrors else { return Checked(nil, report) }
    let sharedFiles = try staging { () throws(StagingError) in try compareSharedFiles(gathering) }
    let shares = serviceNames.settled().nodes
    let changes = try nodes.map { node throws(CommandFailure) in
      try self.changes(of: node, services: shares[node.version.name], sharedFiles: sharedFiles)
    }
    return Checked(changes + (part.isByName ? [] : try formerNodes.deleted.sorted().map(deletion)), report)
  }

  private var roster: [Name] { part.context.fleet.roster.map(\.name.value) }

  private func qualified(_ node: String) -> String { "\(part.context.fleet.name.value)/\(node)" }

  private func staging<Value>(_ work: () throws(StagingError) -> Value) throws(CommandFailure) -> Value {
    do { return try work() } catch { throw error.failure }
  }

  // MARK: Meanings

  private func changes(
    of generated: GeneratedNode, services: ServiceNames.Share?, sharedFiles: [SharedFileChange]
  )
    throws(CommandFailure) -> NodeChanges
  {
    let next = generated.version
    guard let formerName = generated.formerName else { return NodeChanges(addedNode: qualified(next.name)) }
    let formerFiles = files(of: formerName, laterCalled: next.name)
    let files = generated.changedFiles + (services.map { compareServiceModules($0, with: formerFiles) } ?? [])
    let record = try former.record(of: formerName)
    if case .undescribed = record {
      return NodeChanges(
        undescribedNode: qualified(next.name), changedFiles: files, notCompared: generated.notCompared)
    }
    let old = NodeVersion(
      name: formerName, description: record.description ?? NodeDescription(), files: formerFiles)
    let isForeign = { [former] (file: FileChange) in
      file.kind == .removed && file.path.hasPrefix("flake/")
        && !former.hasWritten(NodeVersion.path(file.path, of: next.name, whenCalled: formerName))
    }
    let shared = generated.node.target.isNixOS ? sharedFiles : []
    var changes = NodeComparison(of: generated.node, from: old, to: next).changes(
      in: files.filter { !isForeign($0) }, and: shared.filter { !isForeign($0.file) },
      notCompared: generated.notCompared
    ) { meaning(ofUnexplained: $0, from: old, to: next) }
    changes.entries += (files + shared.map(\.file)).filter(isForeign).map {
      NodeChanges.Entry(path: $0.path, change: .removed, meaning: Self.foreignFile)
    }
    changes.wasNeverBuilt = record.description == nil
    return changes
  }

  private func meaning(ofUnexplained file: FileChange, from old: NodeVersion, to next: NodeVersion)
    -> ChangeMeaning
  {
    let formerPath = NodeVersion.path(file.path, of: next.name, whenCalled: old.name)
    if file.kind == .removed, !file.path.hasPrefix("flake/") { return Self.foreignFile }
    if InputSettings.declarationFiles.contains(file.path) {
      return ChangeMeaning(.reboot, "package sources may change; a new kernel needs a reboot")
    }
    // A description has all options of the services, but not how the nodes share their modules.
    let isServiceModule =
      file.path.hasPrefix(SharedServices.directory) || file.path == SharedServices.list(of: next.name)
    if isServiceModule, old.description.toolVersion == next.description.toolVersion,
      former.isUntouched(formerPath)
    {
      return .idle("no option changes")
    }
    return .unclassified("the file")
  }

  private func deletion(of node: String) throws(CommandFailure) -> NodeChanges {
    let meaning: ChangeMeaning =
      switch try former.record(of: node) {
      case .described(let description): description.meaningOfRemoval
      case .undescribed: NodeChanges.missingDescription
      case .neverBuilt: NodeDescription().meaningOfRemoval
      }
    return NodeChanges(deletedNode: qualified(node), meaning: meaning)
  }

  // MARK: Files

  /// Returns a node's former files, under the paths that they have with its present name.
  private func files(of formerName: String, laterCalled name: String) -> ComparedFiles {
    ComparedFiles { [directory = former.directory] path in
      let isInFlake = path.hasPrefix("flake/")
      return directory + "/"
        + (isInFlake ? NodeVersion.path(path, of: name, whenCalled: formerName) : "\(formerName)/\(path)")
    }
  }

  /// Compares the node's directory, and its own directory in the flake.
  private func compareFiles(
    of products: NodeProducts, _ description: NodeDescription, with formerName: String?
  )
    throws(StagingError) -> GeneratedNode
  {
    let name = products.node.name.value.description
    let next = ComparedFiles(products.tree.artifacts + products.flake)
    let ownModules = serviceNames.take(from: products.flake, of: name)
    var node = GeneratedNode(
      node: products.node,
      version: NodeVersion(name: name, description: description, files: ComparedFiles(ownModules)),
      formerName: formerName)
    guard let formerName else { return node }
    let old = files(of: formerName, laterCalled: name)
    let secrets = SecretComparison(try BuiltSecrets(products.node, inputs))
    var files = try compare(
      products.tree.filled(with: secrets.contents).artifacts, from: old, to: next, in: formerName, shownIn: ""
    )
    files += secrets.changes.map { FileChange($0.path.description, $0.kind, former: old, next: next) }
    files.sort { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }
    // NixOS takes nothing from the bundle, which changes with almost every edit.
    if products.node.target.isNixOS, !old.files(in: "bundle").isEmpty, !next.files(in: "bundle").isEmpty {
      files.removeAll { change in
        change.path.hasSuffix(".tar")
          && [name, formerName].contains { change.path.hasPrefix("bundle/\($0)-") }
      }
    }
    files += try compare(
      products.flake, from: old, to: next, in: "flake/nodes/" + formerName, shownIn: "flake/nodes/\(name)/"
    )
    .filter { $0.path != SharedServices.list(of: name) }
    node.changedFiles = files
    node.notCompared = secrets.notCompared
    return node
  }

  /// Compares a node's `services.nix` and the shared modules that it imports.
  private func compareServiceModules(_ share: ServiceNames.Share, with old: ComparedFiles) -> [FileChange] {
    let files = [share.list] + share.files
    let next = ComparedFiles(files)
    return files.compactMap { file in
      guard case .bytes(let bytes) = file.content else { return nil }
      let formerBytes = old.start(of: file.path.description, count: bytes.count + 1)
      guard formerBytes != bytes else { return nil }
      return FileChange(
        file.path.description, formerBytes == nil ? .added : .changed, former: old, next: next)
    }
  }

  /// Compares what all nodes of the flake share. As a build does, it keeps the nodes that are not asked about.
  private func compareSharedFiles(_ selected: FleetGathering) throws(StagingError) -> [SharedFileChange] {
    var gathering = selected
    let chosen = Set(part.nodes)
    for name in roster where !chosen.contains(name) {
      guard try !former.list("flake/nodes/\(name)").isEmpty else { continue }
      _ = gathering.addUnbuiltNode(name, isInFlake: true, in: part.context)
      gathering.add(try ModuleUsage(of: name, read: former.read))
      try serviceNames.keep(name.description, read: former.read)
    }
    let files = gathering.flake(for: part.context.fleet, programs: try gathering.readInstallers()).value ?? []
    return try compare(files, from: former.files, to: ComparedFiles(files), in: "flake", shownIn: "flake/")
      .filter { !$0.path.hasPrefix(SharedServices.directory) || !former.hasWritten($0.path) }
      .filter { !$0.path.hasPrefix("flake/nodes/") || $0.path.split(separator: "/").count == 3 }
      .map(SharedFileChange.init)
  }

  /// What differs between artifacts and the directory that a build would put them in.
  ///
  /// - Parameters:
  ///   - old: The former files that changes may refer to.
  ///   - new: The next files that changes may refer to.
  ///   - folder: Relative to the fleet's results.
  ///   - prefix: What paths of these artifacts begin with.
  private func compare(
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
      of: ArtifactTree(below, collisions: &collisions), against: former.directory + "/" + folder,
      sources: sources)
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
