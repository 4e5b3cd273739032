internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import Host
internal import OutputStaging
internal import Profiles

/// Saves the secrets in the previous output that may exist nowhere else, before the commit removes that output.
struct SecretRescue {
  let inputs: BuildInputs

  /// Copies the endangered secrets of the generated nodes, and of nodes that have left the fleet, to `out/.last-copies`.
  ///
  /// - Returns: Findings that tell the user where the secrets are.
  func run(for generatedNodes: LastCopies, beforeCommitting stage: borrowing FleetStage) throws(StagingError)
    -> Report
  {
    let roster = inputs.context.fleet.roster.map(\.name.value.description)
    var copies = generatedNodes
    for name in Set(try stage.listPreviousEntries()).subtracting(roster).sorted() {
      copies.add(try findLastCopies(ofRemovedNode: name))
    }
    return try StagingError.host { () throws(HostError) in try copies.secure(inputs) }
  }

  /// Returns the secrets in a removed node's previous directory that the store may lack.
  private func findLastCopies(ofRemovedNode name: String) throws(StagingError) -> LastCopies {
    let previous = FormerSecrets("\(inputs.previousOutput)/\(name)")
    try previous.checkManifest(beforeReplacingWith: ArtifactTree())
    return try StagingError.host { () throws(HostError) in
      try LastCopies(of: name, previous, next: ArtifactTree(), inputs)
    }
  }
}
