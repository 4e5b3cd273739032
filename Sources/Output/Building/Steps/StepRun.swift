internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import Profiles
internal import ProgramSources
internal import SecretStore

/// Brings the kept output of one step up to date. It reuses nothing that was made while the inputs changed.
struct StepRun {
  let placed: PlacedStep
  @Indirect var context: FleetContext
  /// Those of all steps.
  let outputs: [String]
  let settings: BuildSettings

  private static let attempts: Int = 3

  func run() throws(CommandFailure) -> Report {
    guard try isDue() else { return Report() }
    let folder: HostFolder
    do throws(HostError) {
      try HostFile.makeDirectories(placed.directory, mode: 0o755)
      try IgnoreFile.ignoreContent(of: WorkingFolder.parent(of: placed.directory))
      folder = try HostFolder(placed.directory)
    } catch {
      throw .environment(error)
    }
    let refused = { (refusal: HostLock.Refusal) -> CommandFailure in
      if case .host(let error) = refusal { return .environment(error) }
      return CommandFailure(
        status: .environment, message: "another run is making \(placed.step.subject)",
        help: "wait for it to end")
    }
    return try HostLock.hold(".lock", in: folder, seconds: 3600, refused: refused) {
      () throws(CommandFailure) in
      // The run that had the lock may have made it.
      guard try isDue() else { return Report() }
      if let scope = placed.step.scope { return try make(watching: scope) }
      let report: Report = try make()
      if !report.hasErrors { try keep(extras: []) }
      return report
    }
  }

  private func isDue() throws(CommandFailure) -> Bool {
    do throws(HostError) {
      guard settings.steps != .all, try HostFile.status(placed.place) != nil else { return true }
      // A lab has no network, so its command has seen to the steps before it entered.
      guard placed.step.scope != nil, !settings.secrets.isOfLab else { return false }
      return try !StepRecord(of: placed).holds()
    } catch {
      throw .environment(error)
    }
  }

  private func make() throws(CommandFailure) -> Report {
    if let download = placed.step.download {
      return try DownloadStep(placed: placed, download: download, tell: settings.tell).run()
    }
    guard let image = placed.step.image else {
      return try CommandStep(placed: placed, tell: settings.tell).run()
    }
    return try ImageStep(placed: placed, source: image, tell: settings.tell).run()
  }

  private func make(watching scope: BuildStep.Scope) throws(CommandFailure) -> Report {
    var (report, written): (Report, [String]) = (Report(), [])
    guard var before = state(of: scope, &report) else { return report }
    guard !before.tracksOutput else { return Report(trackedOutput) }
    guard before.inputs == placed.step.inputs else { return Report(change(of: [])) }
    for attempt in 1...Self.attempts {
      if attempt > 1 {
        settings.tell("\(Self.names(written)) changed and changed back while the step ran, so it runs again")
      }
      report.merge(try make())
      guard !report.hasErrors, let after = state(of: scope, &report) else { return report }
      guard after.inputs == placed.step.inputs, after.changed(since: before).isEmpty else {
        return unsteady(after.changed(since: before), report)
      }
      // A file that is written in two runs in a row is written by the step itself, as npm does with its lock file.
      if Set(after.written(since: before)).isSubset(of: written), !after.hasMovedHead(since: before) {
        try keep(extras: after.extras(since: before))
        return report
      }
      (written, before) = (after.written(since: before), after)
    }
    return unsteady(written, report)
  }

  private func unsteady(_ paths: [String], _ report: Report) -> Report {
    var report: Report = report
    report.add(change(of: paths))
    return report
  }

  private func state(of scope: BuildStep.Scope, _ report: inout Report) -> CheckoutState? {
    do throws(Diagnostic) {
      return try CheckoutState(for: placed.step, scope, in: context.sources, outputs: outputs)
    } catch {
      report.add(error)
      return nil
    }
  }

  private func keep(extras: [String]) throws(CommandFailure) {
    do throws(HostError) {
      let record: StepRecord = StepRecord(of: placed)
      try record.remove()
      for former in try HostFile.list(placed.directory) where !former.name.hasPrefix(".") {
        try HostFile.rename(placed.directory + "/" + former.name, to: placed.scratch + "/" + former.name)
      }
      try HostFile.rename(placed.candidate, to: placed.place)
      try record.write(extras: extras)
      try HostFile.removeTree(placed.scratch)
    } catch {
      throw .environment(error)
    }
  }

  private static func names(_ paths: [String]) -> String {
    paths.isEmpty ? "the checkout" : paths.map(WorkingFolder().shown).abridged()
  }

  private func change(of paths: [String]) -> Diagnostic {
    Diagnostic(
      ShippingRules.failedBuild,
      "\(Self.names(paths)) changed during the build, so \(placed.step.subject) may not match the release",
      at: placed.step.output.span,
      help:
        "run the command again; if a build step itself writes a tracked file, commit the result or take the file out of git"
    )
  }

  private var trackedOutput: Diagnostic {
    Diagnostic(
      ShippingRules.failedBuild,
      "git tracks \(placed.step.output.value), which the build step of \(placed.title) would replace",
      at: placed.step.output.span,
      help:
        "correct `output`; or, if the step makes all of it, run `git rm -r --cached \(shellWord(WorkingFolder().shown(placed.step.outputPath)))` and name it in .gitignore"
    )
  }
}
