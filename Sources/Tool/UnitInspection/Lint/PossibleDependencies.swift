internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The dependencies that templates have only behind a condition within a line, or through the default of a variable.
struct PossibleDependencies {
  private let host: HostUnits
  /// One drop-in for each template that has any. Its directives point to the template's lines.
  private var dropIns: [UnitFile] = []
  private var lines: Set<Span> = []

  init(of host: HostUnits) {
    self.host = host
    for entry in host.files.entries
    where entry.isTemplate && host.files.asked?.contains(entry.source) != false {
      guard case .file(let bytes) = entry.content else { continue }
      let text = UnitSource(bytes, source: entry.source, isTemplate: true)
      // The branches of a template with conditional lines may exclude each other.
      if !text.isPartial { add(UnitFragment(path: entry.path, source: text), of: entry.source) }
    }
  }

  /// Returns warnings for the cycles that need one such dependency.
  ///
  /// - Parameter known: The findings without these dependencies.
  func cycles(besides known: Report, settings: LintSettings, lint: (HostUnits, LintSettings) -> Report)
    -> Report
  {
    guard !dropIns.isEmpty else { return Report() }
    var completed = host
    completed.generated += dropIns
    completed.loaded = nil
    var literalSettings = settings
    literalSettings.isInstalled = true
    let knownSteps = Set(known.diagnostics.filter(\.isOrderingCycle).map(Self.steps))
    return lint(completed, literalSettings).diagnostics.reduce(into: Report()) { report, found in
      let assumed = found.related.filter { $0.hasOwnLine && lines.contains($0.span) }
      guard found.isOrderingCycle, found.severity > .note, !assumed.isEmpty,
        !knownSteps.contains(Self.steps(of: found))
      else { return }
      var finding = found
      finding.severity = settings.severities[found.code] ?? .warning
      finding.message +=
        "; this assumes that after templating, " + assumed.map(\.message).joined(separator: " and ")
      report.add(finding)
    }
  }

  private static func steps(of cycle: Diagnostic) -> Set<String> { Set(cycle.related.map(\.message)) }

  private mutating func add(_ fragment: UnitFragment, of source: SourceID) {
    let settings = fragment.settings.filter { setting in
      setting.section == .unit && setting.key?.isDependency == true && TemplateText.hasPlace(setting.value)
    }
    guard !settings.isEmpty, let path = host.registry.path(of: source) else { return }
    let defaults = RoleDefaults(forTemplateAt: path)
    var directives: [UnitFile.Directive] = []
    for setting in settings {
      let hasCondition = TemplateLines.hasStatement(setting.value)
      let certain = hasCondition ? [] : UnitWords.plain(setting.value)
      let words = UnitWords.plain(defaults.filling(setting.value)).filter {
        UnitName($0) != nil && !certain.contains($0)
      }
      guard !words.isEmpty, let span = setting.span else { continue }
      directives.append(UnitFile.Directive(setting.name, words.joined(separator: " "), .profile(span)))
      lines.insert(span)
    }
    guard !directives.isEmpty else { return }
    let directory =
      fragment.path.contains("/") ? WorkingFolder.parent(of: fragment.path) : fragment.path + ".d"
    dropIns.append(
      UnitFile(name: "\(directory)/template-\(dropIns.count).conf", sections: [.init("Unit", directives)]))
  }
}
