internal import DiagnosticRendering
internal import Diagnostics
internal import Host
internal import Pipeline

/// Reads and writes the baseline that the settings or the command line name.
struct BaselineFile {
  private let setup: LintSetup

  init(for setup: LintSetup) {
    self.setup = setup
  }

  /// Returns no value if no baseline is named, or if it is malformed.
  func read(registering registry: inout SourceRegistry) throws(CommandFailure) -> Checked<Baseline> {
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

  func write(_ findings: Report, registry: SourceRegistry) throws(CommandFailure)
    -> LintAnswer.WrittenBaseline
  {
    guard let path = setup.baseline else {
      throw .usage(
        "--write-baseline needs --baseline FILE",
        help: "add --baseline FILE, or set `baseline: FILE` in .imagegen.yaml")
    }
    let names = BaselineNames(setup, registry)
    let sources = SourceMap(registry: registry, read: SourceFile.bytes)
    let baseline = Baseline(findings, sources: sources) { names[$0] }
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
