internal import Artifacts
public import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NixEmission
public import Pipeline
internal import Profiles
internal import Publishing
internal import SecretGeneration
internal import Synchronization

/// Builds nodes of one fleet: side by side into a stage, which then takes the place of the previous results.
public struct FleetBuild {
  /// What a build came to. Nothing was written if the report has errors.
  public struct Outcome {
    public fileprivate(set) var report: Report
    /// Secret files that the nodes need and that do not exist yet.
    public fileprivate(set) var missingSecrets = 0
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
    inputs = BuildInputs(settings, part.context)
    origins = OriginTexts(part.context.profiles, registry: registry)
  }

  /// - Parameter progress: Called after each node.
  public nonisolated(nonsending) func run(progress: () -> Void = {}) async throws(CommandFailure) -> Outcome {
    do throws(PublishingError) {
      return try await build(progress)
    } catch {
      throw error.failure
    }
  }

  private nonisolated(nonsending) func build(_ progress: () -> Void) async throws(PublishingError) -> Outcome
  {
    let sources = inputs.sources(scratch: settings.out)
    return try await FleetStage.with(
      out: settings.out, fleet: part.context.fleet.name.value.description, sources: sources
    ) { stage async throws(PublishingError) in
      try await build(in: stage, sources, progress)
    }
  }

  private nonisolated(nonsending) func build(
    in stage: borrowing FleetStage, _ sources: ArtifactSources, _ progress: () -> Void
  ) async throws(PublishingError) -> Outcome {
    let job = NodeJob(
      context: part.context, inputs: InputIdentity.fleet(part.context.profiles),
      environment: inputs.environment(origins: origins, frames: sources.frames), writer: stage.writer,
      origins: origins, dates: inputs.dates)
    var gathering = FleetGathering(part.context.fleet)
    await compress(into: sources.frames)
    var shared = SharedFiles()
    var outcome = try await build(job, progress, &gathering, &shared)
    try sources.frames.check()
    if outcome.report.hasErrors { return outcome }
    outcome.report.merge(job.dates.report(on: part.context.fleet))
    outcome.report.merge(try keepOthers(in: stage, job.services, &gathering, &shared))
    outcome.report.merge(try writeFleet(gathering, job, &shared))
    if outcome.report.hasErrors { return outcome }
    try stage.writeSums(of: shared.written, kept: shared.kept)
    try stage.commit()
    return outcome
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
  ) async throws(PublishingError) -> Outcome {
    let nodes = part.nodes
    var outcome = Outcome(report: Report())
    var seen = Set<Diagnostic>()
    var failure: PublishingError?
    await withTaskGroup(of: Result<NodeJob.Outcome, PublishingError>.self) { group in
      var next = 0
      let start = { (group: inout TaskGroup<Result<NodeJob.Outcome, PublishingError>>) in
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
          outcome.missingSecrets += built.missing
          shared.written += built.flake
          if let node = built.node {
            gathering.add(node)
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

  /// Takes over the results of nodes that are not built now.
  private func keepOthers(
    in stage: borrowing FleetStage, _ services: StagedPaths, _ gathering: inout FleetGathering,
    _ shared: inout SharedFiles
  ) throws(PublishingError) -> Report {
    guard !part.isWhole else { return Report() }
    var report = Report()
    let chosen = Set(part.nodes)
    let former = Set(try stage.former())
    for name in part.context.fleet.roster.map(\.name.value) where !chosen.contains(name) {
      var hasFlakeFolder = false
      if former.contains(name.description) {
        if let path = ArtifactPath(name.description), try stage.keep(path) {
          gathering.add(resultsOf: name, findings: try stage.former("\(name)/report/findings.json"))
        }
        if let path = ArtifactPath("flake/nodes/\(name)"), try stage.keep(path) {
          hasFlakeFolder = true
          shared.kept.append(path)
          for module in SharedServices.imports(of: try stage.former("\(path)/services.nix") ?? []) {
            if services.claim(module), try stage.keep(module) { shared.kept.append(module) }
          }
        }
      }
      guard gathering.needs(name, hasFlakeFolder: hasFlakeFolder) else { continue }
      let resolved = FleetLoading.node(name, in: part.context)
      if let node = resolved.value?.node { gathering.add(node, isBuilt: hasFlakeFolder) }
      report.merge(resolved.report)
    }
    return report
  }

  // MARK: The fleet's own files

  private func writeFleet(
    _ gathering: FleetGathering, _ job: NodeJob, _ shared: inout SharedFiles
  ) throws(PublishingError) -> Report {
    let fleet = part.context.fleet
    let program: OnNodeProgram
    do throws(HostError) { program = try .installed() } catch { throw .host(error) }
    var report = try write(gathering.flake(for: fleet, program: program), job, &shared)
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
  ) throws(PublishingError) -> Report {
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

/// Files that several nodes have: the first to ask puts one into the stage.
private final class StagedPaths: Sendable {
  private let paths = Mutex<Set<ArtifactPath>>([])

  func claim(_ path: ArtifactPath) -> Bool { paths.withLock { $0.insert(path).inserted } }
}

/// What every node's task needs.
private struct NodeJob: Sendable {
  struct Outcome: Sendable {
    let report: Report
    let node: Node?
    let missing: Int
    /// Its files in the flake.
    let flake: [StagedFile]
    /// `report/findings.json`.
    var findings: [UInt8]?
  }

  let context: FleetContext
  let inputs: SHA256Digest
  let environment: BuildEnvironment
  let writer: StageWriter
  let origins: OriginTexts
  let dates: CertificateDates
  let services = StagedPaths()

  func run(_ name: Name) -> Result<Outcome, PublishingError> {
    let built = NodeBuilding.build(name, in: context, inputs: inputs, environment: environment)
    guard let products = built.value, !built.report.hasErrors else {
      return .success(Outcome(report: built.report, node: nil, missing: 0, flake: []))
    }
    do throws(PublishingError) {
      let texts = origins.adding(products.source)
      let staged = try writer.write(
        products.tree, node: name.description, header: header(of: products), origin: texts.text)
      var collisions: [ArtifactPath] = []
      let new = products.flake.filter { !SharedServices.contains($0) || services.claim($0.path) }
      let flake = try writer.write(ArtifactTree(new, collisions: &collisions))
      var report = built.report
      report.merge(dates.report(on: products.node))
      var outcome = Outcome(
        report: report, node: products.node, missing: staged.missing.count, flake: flake.files)
      outcome.findings = products.findings
      return .success(outcome)
    } catch {
      return .failure(error)
    }
  }

  private func header(of products: NodeProducts) -> [JSONValue.Member] {
    let release = context.fleet.release
    return [
      JSONValue.Member("fleet", .string(context.fleet.name.value.description)),
      JSONValue.Member("node", .string(products.node.name.value.description)),
      JSONValue.Member(
        "release",
        .object([
          "version": .string(release.version.value), "sequence": .integer(release.sequence.value),
          "epoch": .integer(release.epoch.value),
        ])), JSONValue.Member("inputs", .string(products.inputs.description)),
      JSONValue.Member("tool", .string(ToolVersion.name)),
    ]
  }
}

extension OnNodeProgram {
  private static let limit = 64 << 20

  /// imagegen-install next to this program. A debug build is linked to libraries that nodes do not have: it counts as
  /// absent.
  static func installed() throws(HostError) -> OnNodeProgram {
    guard let path = try HostLibraries.installerPath(), try HostLibraries.of(path).isEmpty else {
      return .absent
    }
    return .bytes(try HostFile.read(path, limit: limit))
  }
}
