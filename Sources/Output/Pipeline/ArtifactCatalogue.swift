internal import Artifacts
internal import BundleEmission
internal import Diagnostics
internal import FleetModel
internal import NetbootEmission
internal import NixEmission
internal import NodeDescriptions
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
    /// Returns the settings that stand for those files in the node's description, beyond its units and Nix modules.
    var describe: (@Sendable (NodeDraft) -> [Setting])?
    /// Returns what a change to one of those files means where the descriptions cannot say, and otherwise `nil`.
    var explainChange: (@Sendable (FileChange, Node, DescriptionChange) -> ChangeMeaning?)?
  }

  /// The entries run in this order, and each sees the files of those before it.
  static let entries: [Entry] = [
    Entry(
      output: nil,
      generate: { NodeFiles.artifacts(for: $0.node, units: $0.units) },
      explainChange: NodeFiles.meaning(of:on:beside:)),
    // The entry above generates the files of these three, as far as the node has them.
    Entry(
      output: .units,
      location: OutputLocation(title: "systemd units", path: "units", base: .nodeDirectory, row: 4)),
    Entry(output: .files, generate: generateReleaseDescription(from:)),
    Entry(output: .extraFiles),
    Entry(
      output: .nixos,
      location: OutputLocation(title: "NixOS flake", path: "flake", base: .fleetDirectory, row: 2),
      generate: generateNixFiles(from:),
      explainChange: { change, _, _ in NixEmission.meaning(ofTestFile: change) }),
    Entry(
      output: nil,
      generate: { NixEmission.diskPlan(for: $0.node, plan: $0.plan) },
      describe: {
        NixEmission.settings(
          ofDiskPlanIn: $0.artifacts.filter { $0.kind == .install }, plan: $0.plan, on: $0.node)
      }),
    Entry(
      output: .netboot,
      location: OutputLocation(title: "netboot files", path: "netboot", base: .nodeDirectory, row: 1),
      generate: { NetbootEmission.artifacts(for: $0.node, image: $0.environment.bootImage($0.node)) },
      describe: { NetbootEmission.settings(of: $0.artifacts(below: "netboot")) },
      explainChange: { change, _, _ in NetbootEmission.meaning(of: change) }),
    Entry(
      output: .vm,
      generate: { MachineEmission.artifacts(for: $0.node, of: $0.fleet) },
      describe: { MachineEmission.settings(of: $0.artifacts(below: "vm"), on: $0.node) }),
    Entry(
      output: .cloudInit,
      location: OutputLocation(title: "user-data", path: "cloud-init", base: .nodeDirectory, row: 3),
      generate: { CloudInit.artifacts(for: $0.node) },
      describe: {
        [Setting("user-data", covering: $0.artifacts(below: "cloud-init"), meaning: CloudInit.meaning)]
          .compactMap(\.self)
      }),
    Entry(
      output: .bundle,
      location: OutputLocation(title: "bundle", path: "bundle", base: .nodeDirectory, row: 5),
      generate: generateBundle(from:),
      explainChange: { change, node, _ in BundleEmission.meaning(of: change, on: node) }),
    Entry(
      output: .report,
      location: OutputLocation(title: "report", path: "report/index.html", base: .nodeDirectory, row: 6),
      generate: { $0.environment.makesViews ? NodeReport.artifacts(for: $0) : Checked([]) },
      explainChange: { change, _, _ in NodeReport.meaning(of: change) }),
  ]

  /// Returns the file from which a rollout learns who can reach the node.
  private static func generateReleaseDescription(from draft: NodeDraft) -> Checked<[Artifact]> {
    guard let release = draft.release,
      let path = ArtifactPath("files/" + ReleaseDescription.path)
    else { return Checked([]) }
    return Checked([
      Artifact(path, kind: .configuration, content: .bytes(release.bytes), origin: draft.node.name.origin)
    ])
  }

  /// Returns a NixOS node's files in the flake and its installation plan.
  ///
  /// A check gets only the findings, and a description needs no printed module.
  private static func generateNixFiles(from draft: NodeDraft) -> Checked<[Artifact]> {
    guard let modules = draft.nixModules else { return Checked([]) }
    var report = modules.findings
    guard let release = draft.release, !report.hasErrors else { return Checked([], report) }
    let plan = NixEmission.installPlan(for: draft.node, plan: draft.plan).value ?? []
    guard draft.environment.makesViews else { return Checked(modules.userFiles + plan, report) }
    let printed = modules.files(release: release, hardwareReport: draft.hardwareReport)
    report.merge(printed.report)
    return Checked(
      (printed.value.map { $0 + generateTestFile(from: draft, beside: $0) } ?? []) + plan, report)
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
    var contents = BundleContents.files(
      of: draft.node, artifacts: draft.artifacts, hasHeader: FileHeaders(of: draft.node).hasHeader)
    guard let files = contents.value else { return Checked(nil, contents.report) }
    var build = BundleEmission.Build(
      toolVersion: draft.environment.toolVersion, inputs: draft.inputs, frame: draft.environment.frame,
      attests: draft.environment.makesViews, trees: draft.environment.trees)
    if !draft.node.existingUnits.isEmpty {
      build.quadletUnits = NodeCompanions(draft.artifacts, of: draft.node).units
    }
    let bundle = BundleEmission.artifacts(
      for: draft.node, of: draft.fleet, contents: files,
      units: draft.unitTable,
      build: build, signing: draft.environment.signing,
      fingerprint: { draft.environment.fingerprint($0, draft.node.name.value) })
    contents.report.merge(bundle.report)
    return Checked(bundle.value, contents.report)
  }
}
