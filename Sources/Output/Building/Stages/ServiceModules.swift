internal import Artifacts
internal import FleetModel
internal import Host
internal import NixEmission
internal import OutputStaging
internal import Pipeline
internal import Profiles

/// Writes `flake/services`, whose modules the nodes share, and each node's list of them.
///
/// A module's name depends on all nodes that have it, so this also keeps the flake directories of unselected nodes.
struct ServiceModules {
  /// What was written to the flake, and what was kept of the previous one.
  struct Summary {
    var files: [StagedFile] = []
    /// The files and directories of the previous output that stay as they are.
    var keptPaths: [ArtifactPath] = []
    /// The unselected nodes that stay in the flake.
    var keptNodes: Set<String> = []
  }

  let part: FleetSelection.Part
  let inputs: BuildInputs
  /// The modules of the selected nodes.
  let names: ServiceNames

  /// Writes the modules of all nodes into `stage`, and keeps the flake directories of the unselected nodes.
  func write(to stage: borrowing FleetStage) throws(StagingError) -> Summary {
    let selected = Set(part.nodes.map(\.description))
    let roster = part.context.fleet.roster.map(\.name.value.description)
    let unselected = Set(try stage.listPreviousEntries()).intersection(roster).subtracting(selected).sorted()
    for node in unselected {
      try names.keep(node) { path throws(StagingError) in try stage.readPreviousFile(at: path) }
    }
    let (modules, shares) = names.settled()
    var summary = Summary()
    var moduleLists: [Artifact] = []
    for node in unselected {
      let moduleList = try ModuleUsage.missingList(of: node) { path throws(StagingError) in
        try stage.readPreviousFile(at: path)
      }
      if let moduleList { moduleLists.append(moduleList) }
      let paths = try listPathsToKeep(
        of: node, hasRenamedModules: shares[node]?.isRenamed == true, getsFile: moduleList != nil)
      for path in paths where try stage.keepPreviousEntry(at: path) {
        summary.keptPaths.append(path)
        summary.keptNodes.insert(node)
      }
    }
    let lists = shares.filter { selected.contains($0.key) || $0.value.isRenamed }.map(
      \.value.list)
    var collisions: [ArtifactPath] = []
    summary.files = try stage.writer.write(
      ArtifactTree(modules + lists + moduleLists, collisions: &collisions)
    ).files
    return summary
  }

  /// Returns the paths in the previous flake that an unselected node keeps.
  ///
  /// That is its whole directory. If its modules have new file names, it is everything there but their list.
  ///
  /// - Parameter getsFile: Whether the build adds a file to the directory, which is then kept entry by entry.
  private func listPathsToKeep(of node: String, hasRenamedModules: Bool, getsFile: Bool) throws(StagingError)
    -> [ArtifactPath]
  {
    let directory = "flake/nodes/\(node)"
    guard hasRenamedModules || getsFile else { return ArtifactPath(directory).map { [$0] } ?? [] }
    let entries = try StagingError.host { () throws(HostError) in
      try HostFile.list("\(inputs.previousOutput)/\(directory)")
    }
    let paths = entries.map { "\(directory)/\($0.name)" }
    return paths.filter { !hasRenamedModules || $0 != SharedServices.list(of: node) }.compactMap {
      ArtifactPath($0)
    }
  }
}
