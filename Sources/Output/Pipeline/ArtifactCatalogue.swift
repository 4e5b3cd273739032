internal import Artifacts
internal import BundleEmission
internal import Diagnostics
internal import FleetModel
internal import NetbootEmission
internal import NixEmission
internal import NodeFiles
internal import NodeUnits
internal import SystemdUnits

/// The one table of outputs: how each is generated, what a change to it means, and where a user finds it.
enum ArtifactCatalogue {
  struct Entry: Sendable {
    /// The output that a node must have for this entry to apply, or `nil` if it applies to every node.
    let output: Output?
    /// The row in the table that `build` prints, if the output has one.
    var location: OutputLocation?
    /// Returns the entry's files for a node. It is `nil` if another entry generates them.
    var generate: (@Sendable (NodeDraft) -> Checked<[Artifact]>)?
    /// Returns what a change to one of those files means for the node, or `nil` for any other file.
    var explainChange: (@Sendable (FileChange, Node) -> ChangeMeaning?)?
  }

  /// The entries run in this order, and each sees the files of those before it.
  static let entries: [Entry] = [
    Entry(
      output: nil,
      generate: { NodeFiles.artifacts(for: $0.node, units: $0.units) },
      explainChange: NodeFiles.meaning(of:on:)),
    // The entry above generates these three together, as far as the node has them.
    Entry(
      output: .units,
      location: OutputLocation(title: "systemd units", path: "units", base: .nodeDirectory, row: 4)),
    Entry(output: .files),
    Entry(output: .extraFiles),
    Entry(
      output: .nixos,
      location: OutputLocation(title: "NixOS flake", path: "flake", base: .fleetDirectory, row: 2),
      generate: generateNixFiles(from:),
      explainChange: NixEmission.meaning(of:on:)),
    Entry(
      output: nil,
      generate: { NixEmission.diskPlan(for: $0.node) },
      explainChange: NixEmission.meaning(of:on:)),
    Entry(
      output: .netboot,
      location: OutputLocation(title: "netboot files", path: "netboot", base: .nodeDirectory, row: 1),
      generate: { NetbootEmission.artifacts(for: $0.node, image: $0.environment.bootImage($0.node)) },
      explainChange: { change, _ in NetbootEmission.meaning(of: change) }),
    Entry(
      output: .vm,
      generate: { MachineEmission.artifacts(for: $0.node, of: $0.fleet) },
      explainChange: { change, _ in MachineEmission.meaning(of: change) }),
    Entry(
      output: .cloudInit,
      location: OutputLocation(title: "user-data", path: "cloud-init", base: .nodeDirectory, row: 3),
      generate: { CloudInit.artifacts(for: $0.node) },
      explainChange: { change, _ in CloudInit.meaning(of: change) }),
    Entry(
      output: .bundle,
      location: OutputLocation(title: "bundle", path: "bundle", base: .nodeDirectory, row: 5),
      generate: generateBundle(from:),
      explainChange: BundleEmission.meaning(of:on:)),
    Entry(
      output: .report,
      location: OutputLocation(title: "report", path: "report/index.html", base: .nodeDirectory, row: 6),
      generate: { $0.environment.makesViews ? NodeReport.artifacts(for: $0) : Checked([]) },
      explainChange: { change, _ in NodeReport.meaning(of: change) }),
  ]

  /// Returns a NixOS node's files in the flake and its installation plan. A check gets only the findings.
  private static func generateNixFiles(from draft: NodeDraft) -> Checked<[Artifact]> {
    guard draft.node.target.isNixOS else { return Checked([]) }
    guard draft.environment.makesViews else {
      return Checked(
        [],
        NixEmission.report(
          on: draft.node, plan: draft.plan, units: draft.units, contents: configurationFiles(in: draft)))
    }
    let nix = NixEmission.nodeFiles(
      for: draft.node, of: draft.fleet, plan: draft.plan, units: draft.units,
      contents: configurationFiles(in: draft),
      hardwareReport: draft.node.hardware.flatMap { draft.environment.text($0.path.value) },
      shared: draft.environment.services)
    let plan = NixEmission.installPlan(for: draft.node)
    var report = nix.report
    report.merge(plan.report)
    let modules: [Artifact] = nix.value.map { $0 + generateTestFile(from: draft, beside: $0) } ?? []
    return Checked(modules + (plan.value ?? []), report)
  }

  /// Returns the file that describes the node to the flake's tests, or an empty list if it has none.
  private static func generateTestFile(from draft: NodeDraft, beside modules: [Artifact]) -> [Artifact] {
    var node: Node = draft.node
    // The webhook's URL may contain a token.
    node.clusterConfig?.webhook = nil
    let file: Artifact? = NixEmission.testFile(
      for: node, of: draft.fleet, beside: modules, clusterConfig: NodeFiles.clusterConfig(of: node))
    return file.map { [$0] } ?? []
  }

  /// Packs the files that were generated so far into the node's signed bundle.
  private static func generateBundle(from draft: NodeDraft) -> Checked<[Artifact]> {
    var contents = BundleContents.files(of: draft.node, artifacts: draft.artifacts) {
      NodeUnits.hasHeader($0, on: draft.node)
    }
    guard let files = contents.value else { return Checked(nil, contents.report) }
    var build = BundleEmission.Build(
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

  /// Returns the generated configuration files by their path on the node, so that Nix writes the same bytes.
  private static func configurationFiles(in draft: NodeDraft) -> [TargetPath: [UInt8]] {
    var contents: [TargetPath: [UInt8]] = [:]
    let prefixLength = "files/".utf8.count
    for artifact in draft.artifacts(below: "files") {
      if case .bytes(let bytes) = artifact.content,
        let path = TargetPath("/" + artifact.path.description.dropFirst(prefixLength))
      {
        contents[path] = bytes
      }
    }
    return contents
  }
}
