internal import DiagnosticRendering
public import Diagnostics
internal import Host
internal import Pipeline
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// What `imagegen lint` is asked to do.
public struct LintRequest: Sendable {
  public enum Task: Sendable {
    /// Report findings.
    case report
    /// Report findings, and call only those fixes safe that fixing would write.
    case tryFixes
    /// Write what safe fixes make of the files, then report what is left.
    case fix
    /// Show what fixing would write, then report everything.
    case showFixes
    /// Write all findings to the baseline.
    case writeBaseline
  }

  public var units: UnitPlaces
  public var task = Task.report
  /// Codes or families to report; all where there are none.
  public var selected: [String] = []
  public var ignored: [String] = []
  /// The severity that fails the run; what the settings say when `nil`.
  public var failOn: Severity?
  public var baseline: String?
  public var systemdVersion: Int?
  /// Whether the exposure of services is computed.
  public var showsSecurity = false

  /// Versions of systemd that there is something to say about.
  public static let systemdVersions = LintConfiguration.versions

  public static func isInstalledName(_ name: String) -> Bool { LintConfiguration.isInstalledName(name) }

  public init(_ units: UnitPlaces) {
    self.units = units
  }

  /// Lints, and writes files where the task asks for it.
  public func answer() throws(CommandFailure) -> LintAnswer {
    var registry = SourceRegistry()
    var setup = try LintSetup(self, &registry)
    var places: UnitPlaces = units
    places.installedAs = setup.installedAs
    places.wantsCompanions = true
    let selection = try UnitSelection(places, registry: registry)
    registry = selection.registry
    setup.point(into: registry, from: units.paths.first ?? units.root ?? ".")
    if let root = units.root { setup.know(RootSurvey.files(of: root, isWhole: !units.isPackage, selection)) }
    let baseline = try task == .writeBaseline ? Checked(nil) : readBaseline(setup, &registry)
    let run = LintRun(setup: setup, registry: registry)
    var answer = LintAnswer(hosts: selection.hosts, leftOut: selection.leftOut, registry: registry)
    if let root = units.root, !units.isPackage, !RootSurvey.hasShell(root) { answer.rootWithoutShell = root }
    let repair = LintRepair(run, named: selected)
    switch task {
    case .report, .tryFixes, .writeBaseline: break
    case .showFixes: answer.difference = repair.difference(of: answer.hosts)
    case .fix: answer.fixed = try repair.write(&answer.hosts)
    }
    let all: (found: Report, unusedExceptions: Report) = run.findings(in: answer.hosts)
    var found: Report = all.found
    if task == .tryFixes { found = repair.tried(found, in: answer.hosts) }
    if task == .writeBaseline {
      answer.baseline = try writeBaseline(run.withoutTastes(found, in: answer.hosts), setup, registry)
      answer.report = setup.findings
      answer.isFailed = setup.findings.hasErrors
      return answer
    }
    if let baseline = baseline.value {
      found = run.unknown(found, baseline, asked: try scope(setup, answer.hosts))
    }
    answer.report.merge(selection.report)
    answer.report.merge(setup.findings)
    answer.report.merge(baseline.report)
    answer.report.merge(run.withoutTastes(found, in: answer.hosts))
    answer.report.merge(all.unusedExceptions)
    answer.isFailed = answer.report.diagnostics.contains { $0.severity >= setup.failOn }
    if showsSecurity { answer.security = SecurityTable(answer.hosts) }
    return answer
  }

  // MARK: The baseline

  private func readBaseline(
    _ setup: LintSetup, _ registry: inout SourceRegistry
  ) throws(CommandFailure) -> Checked<Baseline> {
    guard let path = setup.baseline else { return Checked(nil) }
    do throws(HostError) {
      let bytes = try HostFile.read(path, limit: Baseline.maximumBytes)
      return Baseline.read(bytes, source: registry.register(setup.place.shown(path)))
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message,
        help: error.isAbsence ? "run with --write-baseline to create it" : nil)
    }
  }

  /// Whether a file of the baseline was looked at, or would have been if it were still there.
  private func scope(_ setup: LintSetup, _ hosts: [HostUnits]) throws(CommandFailure) -> LintRun.Scope {
    var scope = LintRun.Scope()
    scope.sources = Set(hosts.flatMap(\.sources).filter(\.isAsked).map(\.source))
    for path in units.paths + (units.root.map { [$0] } ?? []) {
      do throws(HostError) {
        if try HostFile.status(path)?.kind == .directory { scope.folders.append(setup.place.absolute(path)) }
      } catch {
        throw .environment(error)
      }
    }
    scope.isOfNodes = !units.nodes.isEmpty
    return scope
  }

  private func writeBaseline(
    _ found: Report, _ setup: LintSetup, _ registry: SourceRegistry
  ) throws(CommandFailure) -> LintAnswer.WrittenBaseline {
    guard let path = setup.baseline else {
      throw .usage(
        "--write-baseline needs --baseline FILE",
        help: "add --baseline FILE, or set `baseline: FILE` in .imagegen.yaml")
    }
    let names = BaselineNames(setup, registry)
    let sources = SourceMap(registry: registry, read: SourceFile.bytes)
    let baseline = Baseline(found, sources: sources) { names[$0] }
    let foreign: ForeignWork?
    do throws(HostError) {
      foreign = try OwnWork.objection(toWritingBaseline: path)
      if foreign == nil { try HostFile.write(baseline.bytes, to: HostFile.resolved(path), mode: 0o644) }
    } catch {
      throw .environment(error)
    }
    if let foreign { throw CommandFailure(status: .findings, message: foreign.message, help: foreign.help) }
    return LintAnswer.WrittenBaseline(path: path, count: baseline.count)
  }
}
