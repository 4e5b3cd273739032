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

/// What every node's task needs.
struct NodeJob: Sendable {
  struct Outcome: Sendable {
    let report: Report
    @Indirect private(set) var node: Node?
    /// Its files in the flake.
    let flake: [StagedFile]
    /// `report/findings.json`.
    var findings: [UInt8]?
    var secrets = SecretOmissions()
    var lastCopies = LastCopies()
    var bootImages: BootImageSummary = .init()
    var moduleUsage: ModuleUsage = .init()
  }

  let inputs: BuildInputs
  /// `InputIdentity.fleet`.
  let identity: SHA256Digest
  let environment: BuildEnvironment
  let writer: StageWriter
  let origins: OriginTexts
  let dates: CertificateDates
  let services: ServiceNames = ServiceNames()
  private var context: FleetContext { inputs.context }

  func run(_ name: Name) -> Result<Outcome, StagingError> {
    let built = NodeBuilding.build(name, in: context, inputs: identity, environment: environment)
    guard let products = built.value, !built.report.hasErrors else {
      return .success(Outcome(report: built.report, node: nil, flake: []))
    }
    // Its bundle has only a placeholder for that output.
    if inputs.settings.steps != nil, products.node.outputs.contains(.bundle),
      let step = products.node.unbuiltStep
    {
      let finding: Diagnostic = Diagnostic(
        ShippingRules.failedBuild, "the kept copy of \(step.subject) was removed during this build",
        at: step.output.span, help: "wait for other builds in this checkout to end, and run the command again"
      )
      return .success(Outcome(report: Report(finding), node: nil, flake: []))
    }
    do throws(StagingError) {
      let texts = origins.adding(products.source)
      let secrets = try BuiltSecrets(products.node, inputs)
      let tree = products.tree.filled(with: secrets.contents)
      try secrets.former.checkManifest(beforeReplacingWith: tree)
      _ = try writer.write(
        tree, node: name.description, header: header(of: products), footer: secrets.manifest,
        origin: texts.text)
      var collisions: [ArtifactPath] = []
      let new: [Artifact] = services.take(from: products.flake, of: name.description)
      let flake = try writer.write(ArtifactTree(new, collisions: &collisions))
      var report = built.report
      report.merge(dates.report(on: products.node))
      var outcome = Outcome(
        report: report, node: products.node, flake: flake.files)
      outcome.findings = products.findings
      outcome.moduleUsage = ModuleUsage(of: name, in: products.flake)
      outcome.secrets = SecretOmissions(secrets, of: context.fleet)
      outcome.bootImages = BootImageSummary(
        of: products.node, tree: tree, previous: inputs.previousBootImages)
      outcome.lastCopies = try StagingError.host { () throws(HostError) in
        try LastCopies(secrets, next: tree, inputs)
      }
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
