internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections

extension DeploymentPlan {
  /// Lines below the steps: the files that change, where the releases come from, and what a rollback does to secrets.
  var notes: [String] {
    let steps = orderedSteps
    var lines =
      ChangedFiles(steps.filter { $0.currentRelease != nil }.compactMap(\.effect)).lines + lastingChangeNotes
    lines += Self.credits("now", steps.compactMap { $0.answer?.history.activation })
    if let commit = checkout.commit, !options.isResuming, snapshot != nil,
      steps.contains(where: \.changesRelease)
    {
      lines.append("next: commit \(commit.text)")
    }
    guard options.goal == .rollback else { return lines + programNotes }
    lines += Self.credits(
      "next", steps.compactMap { $0.answer?.history.deployment(of: $0.rollbackTarget?.release) })
    let names = { (paths: (DeploymentStep) -> [String]) in
      Set(steps.flatMap { paths($0) }).sorted().joined(separator: ", ")
    }
    let (replaced, restored) = (names(\.retainedSecrets), names(\.restoredSecrets))
    lines.append(
      "data and secrets are not rolled back"
        + (replaced.isEmpty ? "" : "; these keep their newer values: \(replaced)"))
    if !restored.isEmpty {
      lines.append("needed again, with the last values that the nodes had: \(restored)")
    }
    return lines
  }

  /// Says where programs do not follow the commit.
  private var programNotes: [String] {
    guard let commit = checkout.commit, !commit.isDirty else { return [] }
    var (stale, rebuilt): (Set<String>, Set<String>) = ([], [])
    for step in orderedSteps where step.action == .install {
      guard let former = step.answer?.history.activation?.commit, step.effect != nil else { continue }
      let changed: [TargetPath] = step.changedFiles.compactMap(TargetPath.init)
      let programs: [Program] = step.node.profile.services.flatMap(\.programs)
      if former == commit {
        let built: [TargetPath] =
          programs.filter { $0.build != nil }.flatMap {
            [$0.path.value, $0.directoryPath].compactMap(\.self)
          }
          + step.node.profile.services.flatMap(\.directories).filter { $0.build != nil }.map(\.path.value)
        rebuilt.formUnion(built.filter(changed.contains).map(\.description))
      } else if checkout.derivesVersionFromGit, step.effect?.restarts.isEmpty == true,
        step.effect?.reloads.isEmpty == true
      {
        stale.formUnion(
          programs.filter { $0.payload != nil && !$0.isFromSource }.map(\.path.value.description))
      }
    }
    return
      (rebuilt.isEmpty
      ? [] : ["the same commit was built to other bytes than the nodes have: \(rebuilt.sorted().abridged())"])
      + (stale.isEmpty
        ? []
        : [
          "this commit changes no program: \(stale.sorted().abridged()) is a payload; `build` would make it from the source"
        ])
  }

  private static func credits(_ label: String, _ changes: [NodeChange]) -> [String] {
    // Without a sequence, each node's system has a name of its own.
    changes.grouped { [$0.run.id, $0.to.sequence == nil ? $0.commit?.id : $0.to.version] }.map { same in
      "\(label): \(Set(same.map(\.to.version)).sorted().abridged()), \(same[0].attribution)"
    }
  }
}

extension DeploymentStep {
  /// Paths that the release adds, changes or removes.
  var changedFiles: [String] { effect.map { ($0.added + $0.changed + $0.removed).map { "/" + $0 } } ?? [] }

  /// Names of the secrets that a rollback leaves as they are, although its release came with others.
  var retainedSecrets: [String] {
    guard let rollbackTarget else { return [] }
    let recorded = answer?.history.secretsReplaced(since: rollbackTarget.release) ?? []
    return Set(recorded + node.secrets.names(of: rollbackTarget.details?.replacedSecrets ?? [])).sorted()
  }

  /// Paths of the secrets that only the earlier release has.
  var restoredSecrets: [String] {
    guard let rollbackTarget else { return [] }
    return rollbackTarget.details?.restoredSecrets ?? answer?.history.secretFiles(
      onlyOf: rollbackTarget.release) ?? []
  }
}
