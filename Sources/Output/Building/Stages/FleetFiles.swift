internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import OutputStaging
internal import Pipeline
internal import Profiles
internal import SecretStore

/// Writes the files that describe the whole fleet: the top of the flake, the runbook, `fleet.json` and `index.html`.
struct FleetFiles {
  /// The files that were written, and the findings of generating them.
  struct Summary {
    var files: [StagedFile] = []
    var report: Report
  }

  let inputs: BuildInputs
  let origins: OriginTexts
  /// What was found while the profiles were loaded, which `index.html` shows.
  let loadingReport: Report

  private var fleet: Fleet { inputs.context.fleet }
  private var settings: BuildSettings { inputs.settings }

  /// Generates the fleet's files from what was gathered of its nodes and writes them. Stops at the first error.
  func write(from gathering: FleetGathering, to stage: borrowing FleetStage) throws(StagingError) -> Summary {
    let exposedSecrets = PrivateInputs.report(on: fleet, secrets: settings.secrets.path, out: settings.out)
    guard !exposedSecrets.hasErrors else { return Summary(report: exposedSecrets) }
    var summary = try write(gathering.flake(for: fleet, programs: try gathering.readInstallers()), to: stage)
    guard !summary.report.hasErrors else { return summary }

    // Several fleets may have been loaded together, and the page shows only this one's findings.
    var pageFindings = loadingReport.filter { $0.span.flatMap(origins.place) != nil }
    pageFindings.merge(summary.report)
    let documents = try write(
      gathering.documents(for: fleet, findings: pageFindings, place: origins.place), to: stage)
    summary.files += documents.files
    summary.report.merge(documents.report)
    return summary
  }

  /// Writes generated files into `stage`, unless their findings include an error or two of them have the same path.
  private func write(_ generated: Checked<[Artifact]>, to stage: borrowing FleetStage) throws(StagingError)
    -> Summary
  {
    var summary = Summary(report: generated.report)
    guard let artifacts = generated.value else { return summary }
    var collisions: [ArtifactPath] = []
    let tree = ArtifactTree(artifacts, collisions: &collisions)
    for path in collisions { summary.report.add(PipelineRules.pathTwice(path, at: fleet.name.span)) }
    if !summary.report.hasErrors { summary.files = try stage.writer.write(tree).files }
    return summary
  }
}
