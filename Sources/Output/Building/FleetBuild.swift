internal import BundleEmission
public import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission
internal import OutputStaging
public import Pipeline
internal import Profiles
internal import SecretGeneration
internal import SecretStore

/// `build` for one fleet: generates the selected nodes in a staging directory, which then replaces `out/FLEET`.
public struct FleetBuild {
  private let part: FleetSelection.Part
  private let loadingReport: Report
  private let settings: BuildSettings
  private let inputs: BuildInputs
  private let origins: OriginTexts

  private var fleet: Fleet { part.context.fleet }

  /// Prepares a build of the nodes in `part`, without writing anything.
  ///
  /// - Parameters:
  ///   - registry: The source files that the fleet was loaded from.
  ///   - findings: What was found while loading it, which the fleet's page shows.
  public init(
    _ part: FleetSelection.Part, registry: SourceRegistry, settings: BuildSettings,
    findings: Report = Report()
  ) {
    self.part = part
    self.settings = settings
    loadingReport = findings
    inputs = BuildInputs(for: part.context, settings: settings, outputDirectory: settings.out)
    origins = OriginTexts(part.context.profiles, registry: registry)
  }

  /// Hides the plain secrets that an earlier version has written from git. The profiles may have errors.
  public static func protectEarlierSecrets(of part: FleetSelection.Part, settings: BuildSettings)
    throws(CommandFailure)
  {
    let fleet = part.context.fleet.name.value
    do throws(SecretError) {
      try settings.secrets.folder(of: fleet).hideFromGit()
    } catch {
      throw error.failure
    }
    do throws(HostError) {
      try LastCopies.hideFromGit(in: settings.out)
      try OutputPrivacy(ofFleet: fleet.description, in: settings.out).protectEarlierOutput()
    } catch {
      throw .environment(error)
    }
  }

  /// Runs the build steps, makes the boot images, and then replaces `out/FLEET` under the fleet's lock.
  ///
  /// - Parameter progress: Called after each node.
  /// - Returns: The findings and a summary. If the findings include an error, `out/FLEET` is unchanged.
  public nonisolated(nonsending) func run(progress: () -> Void = {}) async throws(CommandFailure) -> Outcome {
    try Self.protectEarlierSecrets(of: part, settings: settings)
    var storeReport = inputs.store.findings(of: fleet)
    storeReport.merge(TrackedSecrets(of: inputs.store, outputDirectory: inputs.previousOutput).report)
    guard !storeReport.hasErrors else { return Outcome(report: storeReport) }
    let steps = BuildSteps(part: part, settings: settings)
    let stepReport = try steps.runAndSearchForSecrets(mayOpenStore: { needsReleaseKeys })
    guard !stepReport.hasErrors else { return Outcome(report: stepReport) }
    try unlockStoreIfRequested()
    let images = try await makeBootImagesIfRequested()
    let imageReport = images?.report ?? Report()
    guard !imageReport.hasErrors else { return Outcome(report: imageReport) }
    for note in images?.notes ?? [] { settings.tell("note: " + note) }

    let sources = inputs.makeArtifactSources(scratchDirectory: settings.out)
    do throws(StagingError) {
      var outcome = try await FleetStage.withStage(
        forFleet: fleet.name.value.description, in: settings.out, sources: sources
      ) { stage async throws(StagingError) in
        try await writeAndCommit(stage, bootImages: images, frames: sources.frames, progress: progress)
      }
      for report in [imageReport, storeReport, stepReport] { outcome.report.merge(report) }
      return outcome
    } catch {
      throw error.failure
    }
  }

  /// Writes the nodes and the shared files into `stage`, and commits it unless there is an error among the findings.
  private nonisolated(nonsending) func writeAndCommit(
    _ stage: borrowing FleetStage, bootImages: NewBootImages?, frames: PayloadFrames, progress: () -> Void
  ) async throws(StagingError) -> Outcome {
    // Generate the selected nodes.
    let (signing, unsignedWarning) =
      needsReleaseKeys ? inputs.keys.forBuild() : (BundleSigning(signers: []), nil)
    let job = try makeNodeJob(writingTo: stage, signing: signing, bootImages: bootImages, frames: frames)
    await compressCommonPrograms(into: frames)
    let generation = NodeGeneration(part: part, job: job, concurrency: settings.jobs)
    var nodes = try await generation.run(progress: progress)
    try frames.check()
    var outcome = nodes.outcome
    outcome.report.merge(part.context.moduleSyntaxFindings)
    guard !outcome.report.hasErrors else { return outcome }
    outcome.report.merge(job.certificateDates.report(on: fleet))

    // Write the shared files, and keep the nodes that were not selected.
    let services = try ServiceModules(part: part, inputs: inputs, names: job.serviceNames).write(to: stage)
    let unselected = UnselectedNodes(part: part, inputs: inputs, namesInFlake: services.keptNodes)
    outcome.report.merge(try unselected.keep(in: stage, addingTo: &nodes.gathering))
    let fleetFiles = try FleetFiles(inputs: inputs, origins: origins, loadingReport: loadingReport)
      .write(from: nodes.gathering, to: stage)
    outcome.report.merge(fleetFiles.report)
    guard !outcome.report.hasErrors else { return outcome }
    try stage.writeChecksums(
      of: nodes.flakeFiles + services.files + fleetFiles.files, keptPaths: services.keptPaths)

    // Commit, once no secret of the previous output can be lost.
    outcome.report.merge(try SecretRescue(inputs: inputs).run(for: nodes.lastCopies, beforeCommitting: stage))
    try stage.commit()
    outcome.report.merge(outcome.bootImages.report(forFleet: fleet.name.value))
    if let unsignedWarning, outcome.outputs.contains(.bundle) { outcome.report.add(unsignedWarning) }
    return outcome
  }

  // MARK: Preparation

  /// Whether the build loads the keys that sign bundles. An encrypted store may ask for a passphrase, so it is opened
  /// only if a node gets a bundle.
  private var needsReleaseKeys: Bool {
    !inputs.store.isSealed
      || part.nodes.contains {
        FleetLoading.node($0, in: part.context).value?.node.outputs.contains(.bundle) == true
      }
  }

  /// Unlocks the secret store if the user asked for plain secrets or named an identity.
  private func unlockStoreIfRequested() throws(CommandFailure) {
    guard settings.decrypts || inputs.store.keyring.isExplicit else { return }
    do throws(SecretError) {
      try inputs.store.unlock()
    } catch {
      throw error.failure
    }
  }

  /// Makes the nodes' boot images for `--boot-image`, and returns `nil` without that option.
  private nonisolated(nonsending) func makeBootImagesIfRequested() async throws(CommandFailure)
    -> NewBootImages?
  {
    guard let options = settings.bootImage else { return nil }
    return try await NewBootImages(for: part, options: options)
  }

  /// Stores the new boot images beside `stage`, and returns the job that writes a node into it.
  private func makeNodeJob(
    writingTo stage: borrowing FleetStage, signing: BundleSigning, bootImages: NewBootImages?,
    frames: PayloadFrames
  ) throws(StagingError) -> NodeJob {
    let storedImages = try bootImages?.store(beside: stage, reusing: inputs.previousBootImages)
    return NodeJob(
      inputs: inputs, fleetDigest: InputIdentity.fleet(part.context),
      environment: inputs.makeEnvironment(
        origins: origins, frames: frames, signing: signing, newBootImages: storedImages ?? [:]),
      writer: stage.writer, origins: origins,
      certificateDates: CertificateDates(inputs.store, now: HostClock.secondsSince1970))
  }

  /// Compresses the programs of the first node ahead of time, because most other nodes have them too. Any other
  /// program is compressed when a node first needs it.
  private nonisolated(nonsending) func compressCommonPrograms(into frames: PayloadFrames) async {
    guard fleet.release.compression.value == .zstd, let name = part.nodes.first,
      let node = FleetLoading.node(name, in: part.context).value?.node, node.outputs.contains(.bundle)
    else { return }
    let payloads = node.services.flatMap(\.programs).compactMap(\.payload)
    await frames.prepare(payloads.map { ($0.path.value, $0.digest.value, $0.size) })
  }
}
