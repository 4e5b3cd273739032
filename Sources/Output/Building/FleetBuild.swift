internal import Artifacts
internal import BundleEmission
public import Diagnostics
internal import Digests
public import FleetModel
internal import Host
internal import NixEmission
public import NixOSAnywhere
internal import OutputStaging
public import Pipeline
internal import Profiles
internal import SecretGeneration
internal import SecretStore

/// Builds nodes of one fleet: side by side into a stage, which then takes the place of the previous results.
public struct FleetBuild {
  /// What a build came to. Nothing was written if the report has errors.
  public struct Outcome {
    public fileprivate(set) var report: Report
    public fileprivate(set) var secrets = SecretOmissions()
    /// What at least one of the nodes got.
    public fileprivate(set) var outputs: Set<Output> = []
    /// Whether at least one NixOS node got a bundle.
    public fileprivate(set) var hasNixOSBundle: Bool = false
    public fileprivate(set) var bootImages: BootImageSummary = .init()
    /// The commands of the nodes that nixos-anywhere can install, in no particular order.
    public fileprivate(set) var installCommands: [NixOSAnywhereCommand] = []
    fileprivate var lastCopies = LastCopies()
  }

  private let part: FleetSelection.Part
  private let findings: Report
  private let settings: BuildSettings
  private let inputs: BuildInputs
  private let origins: OriginTexts

  /// - Parameters:
  ///   - registry: The sources that the fleet was loaded from.
  ///   - findings: What was found when it was loaded, for the fleet's page.
  public init(
    _ part: FleetSelection.Part, registry: SourceRegistry, settings: BuildSettings,
    findings: Report = Report()
  ) {
    self.part = part
    self.findings = findings
    self.settings = settings
    inputs = BuildInputs(settings, part.context, against: settings.out)
    origins = OriginTexts(part.context.profiles, registry: registry)
  }

  /// - Parameter progress: Called after each node.
  public nonisolated(nonsending) func run(progress: () -> Void = {}) async throws(CommandFailure) -> Outcome {
    let found = inputs.store.findings(of: part.context.fleet)
    guard !found.hasErrors else { return Outcome(report: found) }
    let steps: Report = try BuildSteps(part: part, settings: settings).runAndSearch { needsKeys }
    guard !steps.hasErrors else { return Outcome(report: steps) }
    do throws(SecretError) {
      if settings.decrypts || inputs.store.keyring.isExplicit { try inputs.store.unlock() }
    } catch {
      throw error.failure
    }
    var images: NewBootImages?
    if let options = settings.bootImage { images = try await NewBootImages(for: part, options: options) }
    let imageReport = images?.report ?? Report()
    guard !imageReport.hasErrors else { return Outcome(report: imageReport) }
    for note in images?.notes ?? [] { settings.tell("note: " + note) }
    do throws(StagingError) {
      var outcome = try await build(adding: images, progress)
      outcome.report.merge(imageReport)
      outcome.report.merge(found)
      outcome.report.merge(steps)
      return outcome
    } catch {
      throw error.failure
    }
  }

  private nonisolated(nonsending) func build(adding images: NewBootImages?, _ progress: () -> Void)
    async throws(StagingError) -> Outcome
  {
    let sources = inputs.sources(scratch: settings.out)
    return try await FleetStage.with(
      out: settings.out, fleet: part.context.fleet.name.value.description, sources: sources
    ) { stage async throws(StagingError) in
      try await build(in: stage, adding: images, sources, progress)
    }
  }

  private nonisolated(nonsending) func build(
    in stage: borrowing FleetStage, adding images: NewBootImages?, _ sources: ArtifactSources,
    _ progress: () -> Void
  ) async throws(StagingError) -> Outcome {
    let (signing, unsigned) = needsKeys ? inputs.keys.forBuild() : (BundleSigning(signers: []), nil)
    let bootImages = try images?.store(beside: stage, reusing: inputs.previousBootImages)
    let job = NodeJob(
      inputs: inputs, identity: InputIdentity.fleet(part.context),
      environment: inputs.environment(
        origins: origins, frames: sources.frames, signing: signing, newBootImages: bootImages ?? [:]),
      writer: stage.writer,
      origins: origins, dates: inputs.dates)
    var gathering = FleetGathering(part.context.fleet)
    await compress(into: sources.frames)
    var shared = SharedFiles()
    var outcome = try await build(job, progress, &gathering, &shared)
    try sources.frames.check()
    if outcome.report.hasErrors { return outcome }
    outcome.report.merge(job.dates.report(on: part.context.fleet))
    let others: Set<String> = try writeServices(in: stage, job, &shared)
    outcome.report.merge(try keepOthers(in: stage, inFlake: others, &gathering))
    outcome.report.merge(try writeFleet(gathering, job, &shared))
    if outcome.report.hasErrors { return outcome }
    try stage.writeSums(of: shared.written, kept: shared.kept)
    outcome.report.merge(try secure(outcome.lastCopies, in: stage))
    try stage.commit()
    outcome.report.merge(outcome.bootImages.report(forFleet: part.context.fleet.name.value))
    if let unsigned, outcome.outputs.contains(.bundle) { outcome.report.add(unsigned) }
    return outcome
  }

  /// Opening a store may ask for a passphrase, which only a bundle is worth.
  private var needsKeys: Bool {
    !inputs.store.isSealed
      || part.nodes.contains {
        FleetLoading.node($0, in: part.context).value?.node.outputs.contains(.bundle) == true
      }
  }

  /// Compresses the programs of the first node, which most others have as well; the rest when a node asks for them.
  private nonisolated(nonsending) func compress(into frames: PayloadFrames) async {
    guard part.context.fleet.release.compression.value == .zstd, let name = part.nodes.first,
      let node = FleetLoading.node(name, in: part.context).value?.node, node.outputs.contains(.bundle)
    else { return }
    let payloads = node.services.flatMap(\.programs).compactMap(\.payload)
    await frames.prepare(payloads.map { ($0.path.value, $0.digest.value, $0.size) })
  }

  // MARK: Nodes

  /// Findings that several nodes share are kept once. Their order is not that of the nodes: reports are sorted.
  /// A node is released as soon as what the fleet needs of it is gathered.
  private nonisolated(nonsending) func build(
    _ job: NodeJob, _ progress: () -> Void, _ gathering: inout FleetGathering, _ shared: inout SharedFiles
  ) async throws(StagingError) -> Outcome {
    let nodes = part.nodes
    var outcome = Outcome(report: Report())
    var seen = Set<Diagnostic>()
    var failure: StagingError?
    await withTaskGroup(of: Result<NodeJob.Outcome, StagingError>.self) { group in
      var next = 0
      let start = { (group: inout TaskGroup<Result<NodeJob.Outcome, StagingError>>) in
        let node = nodes[next]
        next += 1
        group.addTask { job.run(node) }
      }
      while next < min(settings.jobs, nodes.count) { start(&group) }
      for await result in group {
        switch result {
        case .success(let built):
          for diagnostic in built.report.diagnostics where seen.insert(diagnostic).inserted {
            outcome.report.add(diagnostic)
          }
          outcome.secrets.add(built.secrets)
          outcome.lastCopies.add(built.lastCopies)
          outcome.bootImages.add(built.bootImages)
          shared.written += built.flake
          if let node = built.node {
            outcome.outputs.formUnion(node.outputs)
            if node.target.isNixOS, node.outputs.contains(.bundle) { outcome.hasNixOSBundle = true }
            if node.outputs.contains(.nixos), let command = NixOSAnywhereCommand(for: node) {
              outcome.installCommands.append(command)
            }
            gathering.add(node)
            gathering.add(built.moduleUsage)
            gathering.add(resultsOf: node.name.value, findings: built.findings)
          }
        case .failure(let error): failure = failure ?? error
        }
        progress()
        if next < nodes.count, failure == nil { start(&group) }
      }
    }
    if let failure { throw failure }
    return outcome
  }

  /// Writes what nodes share of the flake, and takes over the flake's directories of those that are not built now.
  ///
  /// - Returns: The nodes whose directory it has taken over.
  private func writeServices(
    in stage: borrowing FleetStage, _ job: NodeJob, _ shared: inout SharedFiles
  ) throws(StagingError) -> Set<String> {
    let chosen: Set<String> = Set(part.nodes.map(\.description))
    let others: [String] = Set(try stage.former()).intersection(
      part.context.fleet.roster.map(\.name.value.description)
    )
    .subtracting(chosen).sorted()
    for name in others {
      try job.services.keep(name) { path throws(StagingError) in try stage.former(path) }
    }
    let (files, nodes) = job.services.settled()
    let lists: [Artifact] = nodes.filter { chosen.contains($0.key) || $0.value.isRenamed }.map(\.value.list)
    var kept: Set<String> = []
    for name in others {
      var paths: [String] = ["flake/nodes/\(name)"]
      // Its services stay the same, in files that are now called otherwise.
      if nodes[name]?.isRenamed == true {
        let folder: String = paths[0]
        let entries = try StagingError.host { () throws(HostError) in
          try HostFile.list("\(inputs.former)/\(folder)")
        }
        paths = entries.map { "\(folder)/\($0.name)" }.filter { $0 != SharedServices.list(of: name) }
      }
      for path in paths.compactMap({ ArtifactPath($0) }) where try stage.keep(path) {
        shared.kept.append(path)
        kept.insert(name)
      }
    }
    var collisions: [ArtifactPath] = []
    shared.written += try job.writer.write(ArtifactTree(files + lists, collisions: &collisions)).files
    return kept
  }

  /// Takes over the results of nodes that are not built now.
  private func keepOthers(
    in stage: borrowing FleetStage, inFlake: Set<String>, _ gathering: inout FleetGathering
  ) throws(StagingError) -> Report {
    guard !part.isWhole else { return Report() }
    var report = Report()
    let chosen = Set(part.nodes)
    let former = Set(try stage.former())
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      let hasFlakeFolder: Bool = inFlake.contains(name.description)
      if former.contains(name.description) {
        if let path = ArtifactPath(name.description), try stage.keep(path) {
          gathering.add(resultsOf: name, findings: try stage.former("\(name)/report/findings.json"))
          if inputs.withholdsSecrets { try withdrawSecrets(of: name, in: stage) }
        }
      }
      if hasFlakeFolder {
        gathering.add(try ModuleUsage(of: name) { path throws(StagingError) in try stage.former(path) })
      }
      report.merge(gathering.addUnbuiltNode(name, isInFlake: hasFlakeFolder, in: part.context))
    }
    return report
  }

  // MARK: Secrets of the previous results

  /// Once the store is encrypted, nodes that are not built lose their plain copies too.
  private func withdrawSecrets(of name: Name, in stage: borrowing FleetStage) throws(StagingError) {
    let listed = FormerSecrets("\(inputs.former)/\(name)")
    try listed.checkManifest(beforeReplacingWith: ArtifactTree())
    guard !listed.plain.isEmpty,
      let node = FleetLoading.node(name, in: part.context).value?.node
    else { return }
    let former = try BuiltSecrets(node, inputs).former
    let paths = former.plain.filter { former.isDispensable($0, inputs) }
    try stage.writer.withdraw(Set(paths.map(\.description)), of: name.description)
  }

  /// Secures the last copies of the built nodes, and of those that have left the fleet.
  private func secure(_ built: LastCopies, in stage: borrowing FleetStage) throws(StagingError) -> Report {
    let gone = Set(try stage.former()).subtracting(part.context.fleet.roster.map(\.name.value.description))
    var copies = built
    for name in gone.sorted() {
      let former = FormerSecrets("\(inputs.former)/\(name)")
      try former.checkManifest(beforeReplacingWith: ArtifactTree())
      copies.add(
        try StagingError.host { () throws(HostError) in
          try LastCopies(of: name, former, next: ArtifactTree(), inputs)
        })
    }
    return try StagingError.host { () throws(HostError) in try copies.secure(inputs) }
  }

  // MARK: The fleet's own files

  private func writeFleet(
    _ gathering: FleetGathering, _ job: NodeJob, _ shared: inout SharedFiles
  ) throws(StagingError) -> Report {
    let fleet = part.context.fleet
    let exposed = PrivateInputs.report(on: fleet, secrets: settings.secrets.path, out: settings.out)
    guard !exposed.hasErrors else { return exposed }
    var report = try write(
      gathering.flake(for: fleet, programs: try gathering.installedPrograms()), job, &shared)
    guard !report.hasErrors else { return report }
    // Several fleets may have been loaded together.
    var found = Report()
    for finding in findings.diagnostics where finding.span.flatMap(origins.place) != nil {
      found.add(finding)
    }
    found.merge(report)
    report.merge(
      try write(gathering.documents(for: fleet, findings: found, place: origins.place), job, &shared))
    return report
  }

  private func write(
    _ files: Checked<[Artifact]>, _ job: NodeJob, _ shared: inout SharedFiles
  ) throws(StagingError) -> Report {
    var report = files.report
    guard let artifacts = files.value else { return report }
    var collisions: [ArtifactPath] = []
    let tree = ArtifactTree(artifacts, collisions: &collisions)
    for path in collisions {
      report.add(PipelineRules.pathTwice(path, at: part.context.fleet.name.span))
    }
    if !report.hasErrors { shared.written += try job.writer.write(tree).files }
    return report
  }
}

/// Files that belong to the fleet and not to a node's directory.
private struct SharedFiles {
  var written: [StagedFile] = []
  /// Files and directories of the previous results that stay as they are.
  var kept: [ArtifactPath] = []
}

extension FleetGathering {
  /// The installers next to this program that the flake packages.
  func installedPrograms() throws(StagingError) -> [Architecture: OnNodeProgram] {
    var programs: [Architecture: OnNodeProgram] = [:]
    for architecture in architecturesWithSteps {
      let file = InstallerFile(for: architecture)
      programs[architecture] = try StagingError.host { () throws(HostError) in try file.read() }
    }
    return programs
  }
}
