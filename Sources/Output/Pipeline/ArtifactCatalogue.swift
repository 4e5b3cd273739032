internal import Artifacts
internal import BundleEmission
internal import Diagnostics
internal import FleetModel
internal import NetbootEmission
internal import NixEmission
internal import NodeFiles
internal import NodeUnits
internal import SystemdUnits

/// Every output there is, in the order it is made. A new one is a line here.
enum ArtifactCatalogue {
  /// An output and who makes it.
  struct Entry: Sendable {
    /// The output a profile may leave out; `nil` for what a node always has.
    let output: Output?
    /// Makes its artifacts from the draft.
    let emit: @Sendable (NodeDraft) -> Checked<[Artifact]>
    /// What a change of one of its artifacts means for the node; `nil` for files of other outputs.
    let meaning: @Sendable (FileChange, Node) -> ChangeMeaning?
  }

  static let all: [Entry] = [
    Entry(
      output: nil, emit: { NodeFiles.artifacts(for: $0.node, units: $0.units) },
      meaning: NodeFiles.meaning(of:on:)),
    Entry(output: .nixos, emit: nixFiles, meaning: NixEmission.meaning(of:on:)),
    Entry(output: nil, emit: { NixEmission.diskPlan(for: $0.node) }, meaning: NixEmission.meaning(of:on:)),
    Entry(
      output: .netboot,
      emit: { NetbootEmission.artifacts(for: $0.node, image: $0.environment.bootImage($0.node)) },
      meaning: { change, _ in NetbootEmission.meaning(of: change) }),
    Entry(
      output: .vm, emit: { MachineEmission.artifacts(for: $0.node, of: $0.fleet) },
      meaning: { change, _ in MachineEmission.meaning(of: change) }),
    Entry(
      output: .cloudInit, emit: { CloudInit.artifacts(for: $0.node) },
      meaning: { change, _ in CloudInit.meaning(of: change) }),
    Entry(output: .bundle, emit: bundle, meaning: BundleEmission.meaning(of:on:)),
    Entry(
      output: .report, emit: { $0.environment.makesViews ? NodeReport.artifacts(for: $0) : Checked([]) },
      meaning: { change, _ in NodeReport.meaning(of: change) }),
  ]

  private static func nixFiles(_ draft: NodeDraft) -> Checked<[Artifact]> {
    guard draft.node.target.isNixOS else { return Checked([]) }
    guard draft.environment.makesViews else {
      return Checked(
        [],
        NixEmission.report(
          on: draft.node, plan: draft.plan, units: draft.units, contents: contents(of: draft)))
    }
    let nix = NixEmission.nodeFiles(
      for: draft.node, of: draft.fleet, plan: draft.plan, units: draft.units, contents: contents(of: draft),
      hardwareReport: draft.node.hardware.flatMap { draft.environment.text($0.path.value) },
      shared: draft.environment.services)
    let plan = NixEmission.installPlan(for: draft.node)
    var report = nix.report
    report.merge(plan.report)
    let modules: [Artifact] = nix.value.map { $0 + testFile(draft, beside: $0) } ?? []
    return Checked(modules + (plan.value ?? []), report)
  }

  private static func testFile(_ draft: NodeDraft, beside modules: [Artifact]) -> [Artifact] {
    var node: Node = draft.node
    // Its URL may contain a token.
    node.clusterConfig?.webhook = nil
    let file: Artifact? = NixEmission.testFile(
      for: node, of: draft.fleet, beside: modules, clusterConfig: NodeFiles.clusterConfig(of: node))
    return file.map { [$0] } ?? []
  }

  private static func bundle(_ draft: NodeDraft) -> Checked<[Artifact]> {
    var contents = BundleContents.files(of: draft.node, artifacts: draft.artifacts) {
      NodeUnits.hasHeader($0, on: draft.node)
    }
    guard let files = contents.value else { return Checked(nil, contents.report) }
    var build: BundleEmission.Build = BundleEmission.Build(
      toolVersion: draft.environment.toolVersion, inputs: draft.inputs, frame: draft.environment.frame,
      attests: draft.environment.makesViews, trees: draft.environment.trees)
    if !draft.node.existingUnits.isEmpty {
      build.quadletUnits = NodeCompanions(draft.artifacts, of: draft.node).units
    }
    let bundle = BundleEmission.artifacts(
      for: draft.node, of: draft.fleet, contents: files,
      units: NodeUnits.table(for: draft.node, units: draft.units),
      build: build, signing: draft.environment.signing,
      fingerprint: { draft.environment.fingerprint($0, draft.node.name.value) })
    contents.report.merge(bundle.report)
    return Checked(bundle.value, contents.report)
  }

  /// The texts of configuration files, by their path on the node: Nix writes the same ones.
  private static func contents(of draft: NodeDraft) -> [TargetPath: [UInt8]] {
    var contents: [TargetPath: [UInt8]] = [:]
    for artifact in draft.artifacts(below: "files") {
      if case .bytes(let bytes) = artifact.content,
        let path = TargetPath("/" + artifact.path.description.dropFirst(6))
      {
        contents[path] = bytes
      }
    }
    return contents
  }
}
