public import Artifacts
internal import DebianInstallation
public import Diagnostics
public import Digests
internal import DiskPlanning
public import FleetModel
internal import NetbootEmission
internal import NixEmission
public import NodeDescriptions
internal import NodeFiles
internal import NodeUnits
public import Profiles
internal import SystemdUnits
internal import UnitLint

/// Turns one node's profiles into its files, in memory. `check`, `diff` and `build` all take this path.
public enum NodeBuilding {
  /// Resolves and checks the named node, and returns its generated files. After an error, returns only the findings.
  ///
  /// - Parameter inputs: The digest of the inputs that all nodes share, from `InputIdentity.fleet`.
  public static func build(
    _ name: Name, in context: FleetContext, inputs: SHA256Digest, environment: BuildEnvironment
  ) -> Checked<NodeProducts> {
    build(
      name, in: context, inputs: inputs, environment: environment, lintUnits: environment.lint.buildReport)
  }

  /// Resolves and checks the named node with the given linter, and returns its generated files.
  ///
  /// - Parameter lintUnits: Returns the findings about the node's units. An error among them stops the build.
  static func build(
    _ name: Name, in context: FleetContext, inputs: SHA256Digest, environment: BuildEnvironment,
    lintUnits: (UnitShape, Node) -> Report
  ) -> Checked<NodeProducts> {
    // Resolve the node.
    let resolution = FleetLoading.node(name, in: context)
    // The profiles may have been read leniently, for a command that only sends secrets.
    var report = resolution.report.settingSeverity(to: .error, where: \.stopsOnlyReleases)
    report.merge(context.shipping)
    guard let resolved = resolution.value, !report.hasFaults else { return Checked(nil, report) }
    let node = resolved.node
    guard node.ownConfiguration == nil else {
      // The user's own flake describes this node, so there is nothing to generate.
      report.merge(SystemNames.unitNames(of: node))
      if node.outputs.contains(.netboot) { report.merge(NetbootEmission.artifacts(for: node).report) }
      return Checked(nil, report)
    }

    // Plan and check its disks and units.
    let disks = planDisks(of: node)
    report.merge(disks.report)
    report.merge(checkSystem(of: node))
    let units = NodeUnits.units(for: node)
    report.merge(units.report)
    guard let unitFiles = units.value, !report.hasFaults else { return Checked(nil, report) }
    let shape = UnitShape(unitFiles)
    let dropIns = NodeUnitLint.dropIns(of: node)
    let shapeWithDropIns = dropIns.isEmpty ? shape : UnitShape(unitFiles + dropIns)
    report.merge(lintUnits(shapeWithDropIns, node))

    // Generate its outputs.
    let digest = InputIdentity.node(resolved.inputDigest, fleet: inputs, toolVersion: environment.toolVersion)
    let draft = generateOutputs(
      from: NodeDraft(
        node: node, fleet: context.fleet, plan: disks.value, shape: shape, shapeWithDropIns: shapeWithDropIns,
        unitTable: NodeUnits.table(for: node, units: unitFiles), inputs: digest,
        environment: environment, release: environment.describes ? ReleaseDescription(of: node) : nil,
        findings: report))
    guard !draft.findings.hasFaults else { return Checked(nil, draft.findings) }
    return collectProducts(of: draft, source: resolved.source)
  }

  /// Returns the paths in a node's directory that are filled from the secret store, each with its secret.
  public static func secrets(of node: Node) -> [ArtifactPath: SecretReference] { NodeFiles.secrets(of: node) }

  /// Returns what a change to one of a node's files means where the descriptions cannot say, or `nil` if only they can.
  public static func meaning(of change: FileChange, on node: Node, beside described: DescriptionChange)
    -> ChangeMeaning?
  {
    ArtifactCatalogue.entries.lazy.compactMap { $0.explainChange?(change, node, described) }.first
  }

  /// Returns the node's disk plan, if it has a layout, with the findings about installing a system on it.
  private static func planDisks(of node: Node) -> Checked<DiskPlan> {
    guard var planned = node.disk.map(DiskPlanner.plan) else { return Checked(nil, Report()) }
    if let plan = planned.value { planned.report.merge(InstallationCheck.report(on: node, plan: plan)) }
    return planned
  }

  /// Returns the findings about the node's disk key files, mounts, system names and enclosed files.
  private static func checkSystem(of node: Node) -> Report {
    var report = KeyFileCheck(for: node)?.report ?? Report()
    report.merge(SystemMounts.report(on: node))
    report.merge(SystemNames.report(on: node))
    report.merge(EnclosedFiles.report(on: node))
    return report
  }

  /// Runs each generator in the catalogue that applies to the node, and returns the draft with their files and findings.
  private static func generateOutputs(from draft: consuming NodeDraft) -> NodeDraft {
    for entry in ArtifactCatalogue.entries where entry.output.map(draft.node.outputs.contains) ?? true {
      if entry.output == .nixos, draft.node.target.isNixOS { draft.nixModules = draft.makeNixModules() }
      guard let generated = entry.generate?(draft) else { continue }
      draft.findings.merge(generated.report)
      guard let files = generated.value else { continue }
      draft.artifacts += files
      draft.findings.merge(NodeCompanions(files, of: draft.node).findings(LintSettings()))
    }
    return draft
  }

  /// Returns the description of a finished draft, or `nil` if the environment asks for none.
  private static func describe(_ draft: NodeDraft) -> NodeDescription? {
    guard let release = draft.release else { return nil }
    var description = NodeDescription(
      of: draft.node, units: draft.units, table: draft.unitTable, artifacts: draft.artifacts, release: release
    )
    if let modules = draft.nixModules {
      let inputs = draft.environment.flakeInputs.value(for: draft.fleet.name.value) {
        InputSettings(draft.fleet)
      }
      modules.describe(in: &description, inputs: inputs, hardwareReport: draft.hardwareReport)
    }
    description.settings += ArtifactCatalogue.entries.flatMap { $0.describe?(draft) ?? [] }
    return description
  }

  /// Divides a finished draft's files between the node's directory and the flake, and reports paths that occur twice.
  private static func collectProducts(of draft: NodeDraft, source: SourceID) -> Checked<NodeProducts> {
    var report = draft.findings
    var collisions: [ArtifactPath] = []
    let isInFlake = { (artifact: Artifact) in artifact.path.description.hasPrefix("flake/") }
    let description = describe(draft)
    var ownFiles = draft.artifacts.filter { !isInFlake($0) }
    if draft.environment.makesViews, let description, let path = ArtifactPath(NodeDescription.fileName) {
      ownFiles.append(
        Artifact(path, kind: .manifest, content: .bytes(description.bytes), origin: draft.node.name.origin))
    }
    let tree = ArtifactTree(ownFiles, collisions: &collisions)
    for path in collisions {
      let spans = draft.artifacts.filter { $0.path == path }.compactMap(\.origin.span)
      report.add(
        Diagnostic(
          PipelineRules.pathTwice, "two files of a node would be written to \(path)",
          at: spans.last ?? draft.node.name.span,
          related: spans.dropLast().map { Label("the first", at: $0) },
          help: "change one of the two paths",
          node: draft.node.name.value.description))
    }
    guard !report.hasErrors else { return Checked(nil, report) }
    let products = NodeProducts(
      node: draft.node, source: source, tree: tree, flake: draft.artifacts.filter(isInFlake),
      inputs: draft.inputs, description: description)
    return Checked(products, report)
  }
}
