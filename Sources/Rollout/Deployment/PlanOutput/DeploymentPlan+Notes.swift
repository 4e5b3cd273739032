internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

extension DeploymentPlan {
  /// The lines below the steps: the files that change, where the releases come from, and what a rollback does
  /// to secrets.
  var notes: [String] {
    let steps = orderedSteps
    var lines =
      ChangedFiles(steps.filter { $0.currentRelease != nil }.compactMap(\.effect)).lines + lastingChangeNotes
    lines += Self.attributionLines(for: steps.compactMap { $0.answer?.history.activation }, label: "now")
    if let commit = checkout.commit, !options.isResuming, snapshot != nil,
      steps.contains(where: \.changesRelease)
    {
      lines.append("next: commit \(commit.text)")
    }
    return lines + (options.goal == .rollback ? rollbackNotes : programNotes)
  }

  /// The lines that say who deployed the releases that a rollback returns to, and what happens to secrets.
  private var rollbackNotes: [String] {
    let steps = orderedSteps
    let deployments = steps.compactMap { $0.answer?.history.deployment(of: $0.rollbackTarget?.release) }
    var lines = Self.attributionLines(for: deployments, label: "next")
    let retained = Set(steps.flatMap(\.retainedSecrets)).sorted().joined(separator: ", ")
    let restored = Set(steps.flatMap(\.restoredSecrets)).sorted().joined(separator: ", ")
    lines.append(
      "data and secrets are not rolled back"
        + (retained.isEmpty ? "" : "; these keep their newer values: \(retained)"))
    if !restored.isEmpty {
      lines.append("needed again, with the last values that the nodes had: \(restored)")
    }
    return lines
  }

  /// The lines about programs that change although the commit is the same, or stay the same although it is
  /// new.
  private var programNotes: [String] {
    guard let commit = checkout.commit, !commit.isDirty else { return [] }
    var rebuiltPaths: Set<String> = []
    var stalePaths: Set<String> = []
    for step in orderedSteps where step.action == .install {
      guard let activeCommit = step.answer?.history.activation?.commit, let effect = step.effect else {
        continue
      }
      let services = step.node.profile.services
      if activeCommit == commit {
        let changedPaths = step.changedFiles.compactMap { TargetPath($0) }
        rebuiltPaths.formUnion(
          services.flatMap(Self.builtPaths).filter(changedPaths.contains).map(\.description))
      } else if checkout.derivesVersionFromGit, effect.restarts.isEmpty, effect.reloads.isEmpty {
        let prebuiltPrograms = services.flatMap(\.programs).filter { $0.payload != nil && !$0.isFromSource }
        stalePaths.formUnion(prebuiltPrograms.map(\.path.value.description))
      }
    }
    var lines: [String] = []
    if !rebuiltPaths.isEmpty {
      lines.append(
        "the same commit was built to other bytes than the nodes have: \(rebuiltPaths.sorted().abridged())")
    }
    if !stalePaths.isEmpty {
      lines.append(
        "this commit changes no program: \(stalePaths.sorted().abridged()) is a payload; `build` would make it from the source"
      )
    }
    return lines
  }

  /// Returns the paths of a service's programs and directories that `build` produces.
  private static func builtPaths(of service: Service) -> [TargetPath] {
    let programPaths = service.programs.filter { $0.build != nil }.flatMap { program in
      [program.path.value, program.directoryPath].compactMap(\.self)
    }
    return programPaths + service.directories.filter { $0.build != nil }.map(\.path.value)
  }

  /// Returns a labelled line for each run and release among these changes, with the version and who deployed
  /// it.
  private static func attributionLines(for changes: [NodeChange], label: String) -> [String] {
    // Without a sequence, each node's system has its own version, so the commit identifies the release.
    let groups = changes.grouped { change in
      [change.run.id, change.to.sequence == nil ? change.commit?.id : change.to.version]
    }
    return groups.map { group in
      "\(label): \(Set(group.map(\.to.version)).sorted().abridged()), \(group[0].attribution)"
    }
  }
}
