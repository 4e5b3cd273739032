internal import AllRules
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import UnitLint

/// Carries out a `LintRequest`: reads, fixes, lints, and then filters the findings.
struct LintJob {
  private let request: LintRequest
  private let input: LintInput
  private let baseline: Checked<Baseline>
  private let focus: LintFocus?
  private let run: LintRun
  private var filter: FindingFilter
  /// The nodes of whole fleets, which are kept only for the security table.
  private var fleetHosts: [HostUnits] = []

  private var selection: UnitSelection { input.selection }

  /// Reads the baseline.
  ///
  /// - Parameter findings: The findings of another check, which take the place of the request's units.
  init(_ request: LintRequest, input: LintInput, filtering findings: Report? = nil) throws(CommandFailure) {
    self.request = request
    self.input = input
    let setup = input.setup
    var registry = input.selection.registry
    baseline =
      try request.task == .writeBaseline
      ? Checked(nil) : BaselineFile(for: setup).read(registering: &registry)
    if let tree = input.places.tree {
      let paths = request.units.paths
      focus = try LintFocus(
        on: paths, and: input.inferred.files(namedIn: paths), within: tree, hosts: input.selection.hosts)
    } else {
      focus = nil
    }
    run = LintRun(setup: setup, registry: registry, relevantSources: focus?.sources)
    filter = FindingFilter(for: run)
    if let findings { filter.add(findings) }
  }

  mutating func answer() throws(CommandFailure) -> LintAnswer {
    var answer = LintAnswer(hosts: selection.hosts, leftOut: selection.leftOut, registry: run.registry)
    if let system = selection.hosts.lazy.compactMap(\.system).first,
      [.fix, .showFixes].contains(request.task)
    {
      throw .usage(
        "\(system.directory) is a built NixOS system, whose units cannot be changed",
        help: "run lint without --fix and --diff, and edit the options in your Nix files")
    }
    if let root = input.root, !request.units.isPackage, !RootSurvey.hasShell(root) {
      answer.rootWithoutShell = root
    }
    answer.coverage.add(try checkProfiles())

    let repair = LintRepair(run, named: request.selected, limitedTo: focus?.sources)
    if request.task == .showFixes { answer.difference = repair.difference(of: answer.hosts) }
    if request.task == .fix { answer.fixed = try repair.write(&answer.hosts) }
    let (found, unusedExceptions) = run.findings(in: answer.hosts, adding: filter.optional)

    answer.report = run.setup.findings
    answer.report.merge(filter.mandatory)
    if request.requiresUnits, !filter.hasProfileErrors, let error = nothingRead(in: answer) {
      answer.report.add(error)
      if request.task == .writeBaseline { return answer }
    }
    if focus == nil, !answer.report.hasErrors {
      for error in answer.coverage.unreadTables { answer.report.add(error) }
    }
    if request.task == .writeBaseline {
      // An error in a profile hides other findings, which the baseline would lose.
      if !filter.hasProfileErrors {
        let known = run.withoutTastes(found, in: answer.hosts)
        answer.baseline = try BaselineFile(for: run.setup).write(known, registry: run.registry)
      }
      return answer
    }
    let reported = try InferredNameFindings(input: input).loweringErrors(
      in: try findingsToReport(among: found, in: answer.hosts))
    answer.report.merge(request.provesFixes ? repair.tried(reported, in: answer.hosts) : reported)
    answer.report.merge(baseline.report)
    if focus == nil { answer.report.merge(unusedExceptions) }
    answer.failOn = run.setup.failOn
    if request.showsSecurity {
      answer.security = SecurityTable(fleetHosts + (focus?.narrow(answer.hosts) ?? answer.hosts))
    }
    return answer
  }

  /// Returns the error for a run that has read none of the files, or none of the fleets, that it was asked for.
  private func nothingRead(in answer: LintAnswer) -> Diagnostic? {
    guard let focus, focus.sources.isEmpty, !request.units.hasNodes else {
      return answer.coverage.nothingRead
    }
    return Diagnostic(
      LintRunRules.nothingRead, "no unit was read in " + request.units.paths.abridged(), at: nil,
      help: "name a unit file, or add --pre-commit to skip other files")
  }

  /// Passes the findings about profiles, and about the units of whole fleets, to the filter.
  private mutating func checkProfiles() throws(CommandFailure) -> FleetLint {
    var lint = FleetLint(settings: run.setup.settings, isClosed: request.units.isClosed)
    for fleet in selection.fleets {
      try lint.check(fleet) { node, units in
        guard request.showsSecurity else { return }
        fleetHosts.append(HostUnits(title: "\(node.fleet)/\(node.name.value)", generated: units, node: node))
      }
    }
    var findings = selection.report
    findings.merge(lint.profileFindings)
    filter.add(findings)
    filter.add(lint.unitFindings, errorsAreMandatory: false)
    return lint
  }

  private func findingsToReport(among found: Report, in hosts: [HostUnits]) throws(CommandFailure) -> Report {
    var report = found
    if let baseline = baseline.value { report = run.unknown(report, baseline, asked: try scope(of: hosts)) }
    report = run.withoutTastes(report, in: hosts)
    return focus?.filter(report, in: hosts, run: run) ?? report
  }

  /// Returns the files whose entries in the baseline this run can tell to be fixed.
  private func scope(of hosts: [HostUnits]) throws(CommandFailure) -> LintRun.Scope {
    var scope = LintRun.Scope()
    scope.sources = focus?.sources ?? Set(hosts.flatMap(\.sources).filter(\.isAsked).map(\.source))
    for path in request.units.paths + [request.units.root].compactMap(\.self) {
      do throws(HostError) {
        if try HostFile.status(path)?.kind == .directory {
          scope.folders.append(run.setup.place.absolute(path))
        }
      } catch {
        throw .environment(error)
      }
    }
    // A line of a profile may be wrong only on another node, and an error hides other findings.
    if !filter.hasProfileErrors {
      let fleets = selection.fleets.map(\.context.profiles.folder)
      let directories = request.units.includesAllNodes ? [request.units.profiles] : fleets
      scope.profileFolders = directories.map(run.setup.place.absolute)
    }
    return scope
  }
}
