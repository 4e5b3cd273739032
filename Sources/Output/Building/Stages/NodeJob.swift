internal import Artifacts
internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NixEmission
internal import OutputStaging
internal import Pipeline
internal import Profiles
internal import ProgramSources
internal import SecretGeneration

/// Generates a node's files, fills in its secrets and writes them into the stage. All nodes' tasks share one job.
struct NodeJob: Sendable {
  let inputs: BuildInputs
  /// The digest of the inputs that all nodes share, from `InputIdentity.fleet`.
  let fleetDigest: SHA256Digest
  let environment: BuildEnvironment
  let writer: StageWriter
  let origins: OriginTexts
  let certificateDates: CertificateDates
  /// Collects the nodes' service modules, which `ServiceModules` writes once all nodes are known.
  let serviceNames: ServiceNames = .init()

  private var context: FleetContext { inputs.context }

  /// Generates the named node and writes it into the stage. If generating it finds an error, only returns the findings.
  func run(for name: Name) throws(StagingError) -> Checked<StagedNode> {
    let generated = NodeBuilding.build(name, in: context, inputs: fleetDigest, environment: environment)
    guard let products = generated.value, !generated.report.hasErrors else {
      return Checked(nil, generated.report)
    }
    if let finding = findRemovedStepOutput(of: products.node) { return Checked(nil, Report(finding)) }

    let nodeOrigins = origins.adding(products.source)
    let secrets = try BuiltSecrets(products.node, inputs)
    let tree = products.tree.filled(with: secrets.contents)
    try secrets.former.checkManifest(beforeReplacingWith: tree)
    _ = try writer.write(
      tree, node: name.description, header: makeManifestHeader(for: products), footer: secrets.manifest,
      origin: nodeOrigins.text)
    let flakeFiles = try writeFlakeFiles(of: products)

    var report = generated.report
    report.merge(certificateDates.report(on: products.node))
    let staged = StagedNode(
      node: products.node, flakeFiles: flakeFiles, findingsFile: products.findings,
      moduleUsage: ModuleUsage(of: name, in: products.flake),
      omittedSecrets: SecretOmissions(secrets, of: context.fleet),
      bootImages: BootImageSummary(of: products.node, tree: tree, previous: inputs.previousBootImages),
      lastCopies: try StagingError.host { () throws(HostError) in try LastCopies(secrets, next: tree, inputs)
      })
    return Checked(staged, report)
  }

  /// Returns an error if the output of a build step has vanished since it ran, because the node's bundle would then
  /// contain only a placeholder for it.
  private func findRemovedStepOutput(of node: Node) -> Diagnostic? {
    guard inputs.settings.steps != nil, node.shipsResultsOfSteps, let step = node.unbuiltStep else {
      return nil
    }
    return Diagnostic(
      ShippingRules.failedBuild, "the kept copy of \(step.subject) was removed during this build",
      at: step.output.span, help: "wait for other builds in this checkout to end, and run the command again")
  }

  /// Writes the node's own files in the flake and returns them. Its service modules go to `serviceNames` instead.
  private func writeFlakeFiles(of products: NodeProducts) throws(StagingError) -> [StagedFile] {
    let ownFiles = serviceNames.take(from: products.flake, of: products.node.name.value.description)
    var collisions: [ArtifactPath] = []
    return try writer.write(ArtifactTree(ownFiles, collisions: &collisions)).files
  }

  /// Returns the members of the node's `manifest.json` that precede its list of files.
  private func makeManifestHeader(for products: NodeProducts) -> [JSONValue.Member] {
    let release = context.fleet.release
    return [
      JSONValue.Member("fleet", .string(context.fleet.name.value.description)),
      JSONValue.Member("node", .string(products.node.name.value.description)),
      JSONValue.Member(
        "release",
        .object([
          "version": .string(release.version.value), "sequence": .integer(release.sequence.value),
          "epoch": .integer(release.epoch.value),
        ])),
      JSONValue.Member("inputs", .string(products.inputs.description)),
      JSONValue.Member("tool", .string(ToolVersion.name)),
    ]
  }
}
