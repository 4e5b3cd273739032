public import Artifacts
internal import BundleEmission
internal import DebianInstallation
public import Diagnostics
public import Digests
internal import DiskPlanning
public import FleetModel
internal import NodeFiles
internal import NodeUnits
public import Profiles
internal import SystemdUnits
internal import UnitLint

/// What a build makes of one node.
public struct NodeProducts: Sendable {
  /// The node.
  public let node: Node
  /// Its file's place in the registry.
  public let source: SourceID
  /// The files of its folder.
  public let tree: ArtifactTree
  /// Its files in the fleet's flake, those included that it shares with other nodes.
  public let flake: [Artifact]
  /// The digest of everything it was made from.
  public let inputs: SHA256Digest

  /// `report/findings.json`; `nil` for a node without a page.
  public var findings: [UInt8]? {
    let list = tree.artifacts.first { $0.path.description == "report/findings.json" }
    if case .bytes(let bytes) = list?.content { return bytes }
    return nil
  }
}

/// The one way through for a node: resolve, plan, realize, check.
public enum NodeBuilding {
  /// All findings about a node and what would be generated for it; writes nothing.
  public static func check(_ name: Name, in context: FleetContext) -> Report {
    build(name, in: context, inputs: .zero, environment: .none).report
  }

  /// Everything that is written for a node.
  ///
  /// - Parameter inputs: `InputIdentity.fleet` of the context.
  public static func build(
    _ name: Name, in context: FleetContext, inputs: SHA256Digest, environment: BuildEnvironment
  ) -> Checked<NodeProducts> {
    build(
      name, in: context, inputs: inputs, environment: environment, lintUnits: environment.lint.buildReport)
  }

  /// - Parameter lintUnits: Returns the findings about the node's units. An error among them stops the build.
  static func build(
    _ name: Name, in context: FleetContext, inputs: SHA256Digest, environment: BuildEnvironment,
    lintUnits: (UnitShape, Node) -> Report
  ) -> Checked<NodeProducts> {
    let resolved = FleetLoading.node(name, in: context)
    var report = resolved.report
    report.merge(context.shipping)
    guard let resolvedNode = resolved.value, !report.hasErrors else { return Checked(nil, report) }
    let node = resolvedNode.node
    guard node.ownConfiguration == nil else {
      report.merge(SystemNames.unitNames(of: node))
      return Checked(nil, report)
    }
    let plan = node.disk.map(DiskPlanner.plan)
    if let plan { report.merge(plan.report) }
    if let plan = plan?.value { report.merge(InstallationCheck.report(on: node, plan: plan)) }
    if let check = KeyFileCheck(for: node) { report.merge(check.report) }
    report.merge(SystemMounts.report(on: node))
    report.merge(SystemNames.report(on: node))
    report.merge(EnclosedFiles.report(on: node, in: context.fleet))
    let units = NodeUnits.units(for: node)
    report.merge(units.report)
    guard let unitFiles = units.value, !report.hasErrors else { return Checked(nil, report) }
    let shape = UnitShape(unitFiles)
    let dropIns = NodeUnitLint.dropIns(of: node)
    report.merge(lintUnits(dropIns.isEmpty ? shape : UnitShape(unitFiles + dropIns), node))
    let identity = InputIdentity.node(
      resolvedNode.inputDigest, fleet: inputs, toolVersion: environment.toolVersion)
    var draft = NodeDraft(
      node: node, fleet: context.fleet, plan: plan?.value, shape: shape,
      inputs: identity, environment: environment)
    for entry in ArtifactCatalogue.entries where entry.output.map(node.outputs.contains) ?? true {
      guard let generate = entry.generate else { continue }
      draft.findings = report
      let emitted = generate(draft)
      report.merge(emitted.report)
      draft.artifacts += emitted.value ?? []
      if let files = emitted.value {
        let settings = LintSettings(compatibility: context.fleet.compatibility)
        report.merge(NodeCompanions(files, of: node).findings(settings))
      }
    }
    guard !report.hasErrors else { return Checked(nil, report) }
    return assemble(draft, source: resolvedNode.source, report)
  }

  /// The files of a node that come from the secret store.
  public static func secrets(of node: Node) -> [ArtifactPath: SecretReference] { NodeFiles.secrets(of: node) }

  /// What a change of one of a node's files means for it; `nil` for a file that no output has.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    for entry in ArtifactCatalogue.entries {
      if let meaning = entry.explainChange?(change, node) { return meaning }
    }
    return nil
  }

  private static func assemble(_ draft: NodeDraft, source: SourceID, _ found: Report) -> Checked<NodeProducts>
  {
    var report = found
    var collisions: [ArtifactPath] = []
    let isFlake = { (artifact: Artifact) in artifact.path.description.hasPrefix("flake/") }
    let tree = ArtifactTree(draft.artifacts.filter { !isFlake($0) }, collisions: &collisions)
    for path in collisions {
      let places = draft.artifacts.filter { $0.path == path }.compactMap(\.origin.span)
      report.add(
        Diagnostic(
          PipelineRules.pathTwice, "two files of a node would be written to \(path)",
          at: places.last ?? draft.node.name.span,
          related: places.dropLast().map { Label("the first", at: $0) },
          help: "change one of the two paths",
          node: draft.node.name.value.description))
    }
    guard !report.hasErrors else { return Checked(nil, report) }
    return Checked(
      NodeProducts(
        node: draft.node, source: source, tree: tree, flake: draft.artifacts.filter(isFlake),
        inputs: draft.inputs), report)
  }
}

extension BuildEnvironment {
  /// For checks: nothing is minted, nothing is read, and that nobody can sign is no news.
  static let none = BuildEnvironment(
    toolVersion: "",
    signing: BundleSigning(signers: [
      BundleSigning.Signer(name: "", publicKey: Array(repeating: 0, count: 32)) { _ in
        Array(repeating: 0, count: 64)
      }
    ]),
    frame: { _, _, _ in nil }, fingerprint: { _, _ in nil }, text: { _ in [] }, place: { _ in nil },
    makesViews: false)
}
