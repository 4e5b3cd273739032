public import Diagnostics
internal import SystemdUnits
public import UnitGraphs
public import UnitLint

/// The files beside the units of one host, and the linter for both. Like that of units, it opens no file.
public struct HostCompanions: Sendable {
  public let files: [CompanionFile]
  private let set: CompanionSet
  private let services: QuadletServices
  private let layer: Int

  /// - Parameters:
  ///   - set: These files and all others that were read.
  ///   - layer: That of `entries`.
  public init(_ files: [CompanionFile] = [], among set: CompanionSet = CompanionSet([]), layer: Int = 0) {
    (self.files, self.set, self.layer) = (files, set, layer)
    services = QuadletServices(files, among: set, layer: layer)
  }

  /// The same with one of the texts that each of some templates may become.
  public func rendered(as texts: [SourceID: [UInt8]]) -> HostCompanions {
    guard files.contains(where: { texts[$0.source] != nil }) else { return self }
    return HostCompanions(files.map { texts[$0.source].map($0.rendered) ?? $0 }, among: set, layer: layer)
  }

  /// The Quadlets of several directories of the same run.
  public func withQuadlets(of all: [HostCompanions]) -> HostCompanions {
    HostCompanions(all.flatMap(\.files).filter(\.isQuadlet), among: set, layer: layer)
  }

  /// The services that Podman's generator writes, and their drop-ins. Each has the source of its Quadlet.
  public var entries: [UnitFolderEntry] { services.entries }

  /// Lints the files and a host's units, among which are `entries`.
  ///
  /// - Parameter asked: The files that findings are wanted for; `nil` for all.
  public func lint(
    with units: UnitSet, asked: Set<SourceID>?, _ settings: LintSettings, stock: StockKnowledge
  ) -> Report {
    var ofUnits: LintSettings = settings
    // Comments with these codes are applied below.
    ofUnits.ignored += CompanionRules.ofUnits.map(\.code.description)
    let found: [Diagnostic] =
      UnitLint.run(units, asked: asked, ofUnits, stock: stock).diagnostics
      + nearMisses(in: units, asked: asked, settings)
    return report(with: found.compactMap(services.translated), asked: asked, settings, isOpen: stock.isOpen)
  }

  /// Lints the files of a host whose other units are linted elsewhere.
  public func lint(_ settings: LintSettings) -> Report {
    entries.isEmpty
      ? report(with: [], asked: nil, settings, isOpen: true)
      : lint(with: UnitSet(entries: entries), asked: nil, settings, stock: .standard.amongOthers)
  }

  /// A Quadlet's comments also cover what was found in its service.
  private func report(
    with ofUnits: [Diagnostic], asked: Set<SourceID>?, _ settings: LintSettings, isOpen: Bool
  ) -> Report {
    let own: [CompanionFile] = files.filter { asked?.contains($0.source) ?? true }
    var findings: Findings = Findings(set, settings, built: files.filter(\.isBuilt).map(\.source))
    for file in own { findings.check(file) }
    if !own.isEmpty { findings.compare(files) }
    // A drop-in is checked with each file that has it.
    let sources: Set<SourceID> = Set(own.map(\.source))
    var seen: Set<Diagnostic> = []
    let found: [Diagnostic] = findings.all.filter { finding in
      finding.span.map { sources.contains($0.source) } == true && seen.insert(finding).inserted
    }
    // A comment for a rule that cannot run is not in vain.
    var running: LintSettings = settings
    if settings.files.accounts == nil { running.ignored.append(TmpfilesRules.missingOwner.code.description) }
    if isOpen, !own.isEmpty {
      running.ignored += UnitLintRules.all.filter { $0.needs == .root }.map(\.code.description)
    }
    var report: Report = Report()
    for finding in UnitLint.unsuppressed(ofUnits + found, in: own.map(\.text), running) {
      report.add(finding)
    }
    return report
  }

  /// What sysusers.d and tmpfiles.d show to be wrong in units.
  private func nearMisses(in units: UnitSet, asked: Set<SourceID>?, _ settings: LintSettings) -> [Diagnostic]
  {
    let codes: [Code] = CompanionRules.ofUnits.map(\.code).filter(settings.isReported)
    let hasPaths: Bool = !set.paths.isEmpty || units.units.contains { $0.has(.readWritePaths) }
    guard !codes.isEmpty, !set.groups.isEmpty || hasPaths else { return [] }
    var findings: Findings = Findings(set, settings, built: Array(units.built))
    findings.checkRuntimePaths(of: units)
    var texts: [SourceID: UnitSource] = [:]
    for unit in units.units where !unit.isMasked {
      findings.check(unit)
      for case let text? in unit.fragments.map(\.source) where asked?.contains(text.source) ?? true {
        texts[text.source] = text
      }
    }
    var own: LintSettings = settings
    own.selected = (codes + [UnitLint.unusedSuppression].filter(settings.isReported)).map(\.description)
    return UnitLint.unsuppressed(
      findings.all.filter { finding in finding.span.map { texts[$0.source] != nil } == true },
      in: texts.values.sorted { $0.source < $1.source }, own)
  }
}
