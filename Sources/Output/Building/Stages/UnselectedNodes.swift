internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NixEmission
internal import OutputStaging
internal import Pipeline
internal import Profiles

/// Carries over the previous output of the nodes that a build of only some nodes leaves out.
struct UnselectedNodes {
  let part: FleetSelection.Part
  let inputs: BuildInputs
  /// The unselected nodes that stay in the flake.
  let namesInFlake: Set<String>

  /// Keeps the nodes' previous directories in `stage`, and adds what the fleet's files say about them to `gathering`.
  ///
  /// - Returns: The findings of the nodes that had to be resolved for this.
  func keep(in stage: borrowing FleetStage, addingTo gathering: inout FleetGathering) throws(StagingError)
    -> Report
  {
    guard !part.isWhole else { return Report() }
    var report = Report()
    let selected = Set(part.nodes)
    let previousEntries = Set(try stage.listPreviousEntries())
    for name in part.context.fleet.roster.map(\.name.value) where !selected.contains(name) {
      if previousEntries.contains(name.description), let directory = ArtifactPath(name.description),
        try stage.keepPreviousEntry(at: directory)
      {
        gathering.add(
          resultsOf: name, findings: try stage.readPreviousFile(at: "\(name)/report/findings.json"))
        if inputs.withholdsSecrets { try removePlainSecrets(of: name, from: stage) }
      }
      let isInFlake = namesInFlake.contains(name.description)
      if isInFlake {
        gathering.add(
          try ModuleUsage(of: name) { path throws(StagingError) in try stage.readPreviousFile(at: path) })
      }
      report.merge(gathering.addUnbuiltNode(name, isInFlake: isInFlake, in: part.context))
    }
    return report
  }

  /// Removes a kept node's plain copies of secrets, as far as the encrypted store is known to have them.
  private func removePlainSecrets(of name: Name, from stage: borrowing FleetStage) throws(StagingError) {
    let listed = FormerSecrets("\(inputs.previousOutput)/\(name)")
    try listed.checkManifest(beforeReplacingWith: ArtifactTree())
    guard !listed.plain.isEmpty, let node = FleetLoading.node(name, in: part.context).value?.node else {
      return
    }
    let previous = try BuiltSecrets(node, inputs).former
    let paths = previous.plain.filter { previous.isDispensable($0, inputs) }
    try stage.writer.withdraw(Set(paths.map(\.description)), of: name.description)
  }
}
