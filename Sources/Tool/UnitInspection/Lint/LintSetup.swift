internal import AllRules
internal import CompanionLint
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// What a run of the linter is to do: `.imagegen.yaml`, and the command line, which counts for more.
struct LintSetup {
  /// What the linter is told.
  private(set) var settings = LintSettings()
  /// The findings that fail the run.
  private(set) var failOn: FailureLevel = .cycle
  /// What is left out of some files, and where it says so.
  private(set) var exceptions: [LintConfiguration.Exception] = []
  /// The folder that the settings are about; `nil` without settings.
  private(set) var folder: String?
  /// The baseline's file, as it is opened.
  private(set) var baseline: String?
  /// The names under which files are installed, by their absolute path without links.
  private(set) var installedAs: [String: [String]] = [:]
  private var report = Report()
  let place: WorkingFolder
  let installation: Installation

  /// Settings are small.
  private static let maximumBytes = 1 << 20

  /// Reads the settings of the directories that the units are in.
  init(_ request: LintRequest, _ registry: inout SourceRegistry) throws(CommandFailure) {
    place = WorkingFolder()
    installation = Installation(of: request.units.tree.map { [$0] } ?? request.units.paths)
    let units = request.units
    let profiles = units.hasNodes ? [units.profiles] : []
    if let file = try settingsFile(
      for: units.paths + (units.root.map { [$0] } ?? []) + profiles, within: units.tree)
    {
      try take(file, &registry)
    }
    if !request.selected.isEmpty { settings.selected = request.selected }
    settings.ignored += request.ignored
    settings.isInstalled = units.root != nil && units.paths.isEmpty
    settings.reportsHardening = request.showsSecurity
    for word in request.selected + request.ignored where !Self.isKnown(word) {
      throw .usage(
        "no rule or rule family named \(word)",
        help: "correct or remove it; the families are " + Self.families)
    }
    if let level = request.failOn { failOn = level }
    if let version = request.systemdVersion { target(version) }
    if let path = request.baseline { baseline = path }
  }

  /// The same without what hides a warning or an error.
  var unfiltered: LintSetup {
    var setup: LintSetup = self
    setup.exceptions = []
    setup.settings.selected = []
    setup.settings.ignored = []
    setup.settings.severities = settings.severities.filter { $0.value > .note }
    return setup
  }

  /// The same without `select`, which only chooses what `lint` runs.
  var selectingEverything: LintSetup {
    var setup = self
    setup.settings.selected = []
    return setup
  }

  /// The folder that files of the baseline are named from.
  var baselineFolder: String { WorkingFolder.parent(of: place.absolute(baseline ?? "baseline")) }

  private mutating func target(_ version: Int) {
    settings.systemdVersion = version
    settings.isVersionGiven = true
  }

  /// Lets findings name their files as the settings would, also where there are none yet.
  mutating func point(into registry: SourceRegistry, from path: String) {
    let top: String =
      folder ?? WorkingFolder.nearest(from: place.absolute(path), containing: [".git"]) ?? place.absolute(".")
    settings.pathInProject = { [place] source in
      registry.path(of: source).map { WorkingFolder.relative(place.absolute($0), to: top) ?? $0 }
    }
  }

  /// Adds what is known of the host's files.
  mutating func know(_ files: KnownFiles) { settings.files = files }

  /// The nearest settings above every path. Where they differ, those of the tree count, or else it takes two runs.
  private func settingsFile(for paths: [String], within tree: String?) throws(CommandFailure) -> String? {
    var found: [String?] = []
    for path in paths {
      let file = settingsFile(above: place.absolute(path))
      if !found.contains(file) { found.append(file) }
    }
    guard found.count > 1 else { return found.first ?? nil }
    if let tree { return settingsFile(above: place.absolute(tree)) }
    let names = found.map { $0.map(place.shown) ?? "none" }
    throw .usage(
      "the paths have different settings: " + names.joined(separator: ", "),
      help: "lint them in separate runs")
  }

  /// Upwards, as far as the repository or the root of the file system.
  private func settingsFile(above path: String) -> String? {
    let name = LintConfiguration.fileName
    guard let folder = WorkingFolder.nearest(from: path, containing: [name, ".git"]) else { return nil }
    let file = place.absolute(folder + "/" + name)
    return (try? HostFile.status(file)) == nil ? nil : file
  }

  private mutating func take(_ file: String, _ registry: inout SourceRegistry) throws(CommandFailure) {
    let source = registry.register(place.shown(file))
    let bytes: [UInt8]
    do throws(HostError) {
      bytes = try HostFile.read(file, limit: Self.maximumBytes)
    } catch {
      throw .environment(error)
    }
    let read = LintConfiguration.parse(bytes, source: source)
    report.merge(read.report)
    folder = WorkingFolder.parent(of: file)
    guard let configuration = read.value else { return }
    settings.selected = known(configuration.selected)
    settings.ignored = known(configuration.ignored)
    exceptions = configuration.exceptions
    for exception in exceptions {
      _ = known(exception.rules.filter { $0.value != LintConfiguration.everyRule })
    }
    if let version = configuration.systemdVersion { target(version) }
    weigh(by: configuration)
    for (name, isPresent) in configuration.hostPackages { takePackage(name, isPresent: isPresent) }
    settings.placeholders = configuration.placeholders
    for (path, name) in configuration.installedAs {
      let found: String = UnitPlaces.place(of: WorkingFolder.parent(of: file) + "/" + path.value)
      installedAs[found] = [name]
      guard (try? HostFile.status(found))?.kind != .file else { continue }
      report.add(
        Diagnostic(
          LintRunRules.missingFile, "\(path.value) is not a file", at: path.span,
          help: "correct the path, which starts at the directory of these settings, or remove the entry"))
    }
    if let level = configuration.failOn { failOn = level }
    baseline = configuration.baseline.flatMap { name in folder.map { place.shown($0 + "/" + name) } }
  }

  private mutating func takePackage(_ name: Sourced<String>, isPresent: Bool) {
    let unit = UnitName(name.value)
    let provider = unit.flatMap { SystemPackage.providers(of: $0).first }
    if SystemPackage.names.contains(name.value) || unit?.type == .service && provider == nil {
      settings.hostPackages[name.value] = isPresent
      return
    }
    let meant = provider?.name ?? Suggestion.nearest(to: name.value, in: SystemPackage.names)
    report.add(
      Diagnostic(
        LintRunRules.unknownPackage, "\(name.value) is not a package whose units are known", at: name.span,
        help: meant.map { "write \($0)" }
          ?? "name its service, as in db.service, or one of: " + SystemPackage.names.joined(separator: ", ")))
  }

  private mutating func weigh(by configuration: LintConfiguration) {
    for (rule, weight) in configuration.weights {
      guard let code = Code(parsing: known([rule])[0]) else { continue }
      settings.severities[code] = Severity(rawValue: weight.rawValue)
      if weight == .off { settings.ignored.append(rule.value) }
    }
  }

  /// What is wrong with the settings, less what they leave out.
  var findings: Report {
    var kept: Report = Report()
    for finding in report.diagnostics {
      if finding.severity == .error {
        kept.add(finding)
      } else if !settings.ignored.contains(where: finding.code.isNamed) {
        kept.add(settings.weighed(finding, of: nil))
      }
    }
    return kept
  }

  /// The words that name rules or families; what the others were meant to be is asked.
  private mutating func known(_ words: [Sourced<String>]) -> [String] {
    for word in words where !Self.isKnown(word.value) {
      report.add(
        Diagnostic(
          LintRunRules.unknownRule, "no rule or rule family named \(word.value)", at: word.span,
          help: "correct or remove it; the families are " + Self.families))
    }
    return words.map(\.value)
  }

  private static func isKnown(_ word: String) -> Bool {
    RuleCatalogue.ofTool.contains { $0.code.description == word || $0.code.family == word }
  }

  /// The families of the rules for units and the files beside them.
  static let unitFamilies: Set<String> = Set((UnitLintRules.all + CompanionRules.all).map(\.code.family))

  private static var families: String {
    let others = Set(RuleCatalogue.ofTool.map(\.code.family)).subtracting(unitFamilies).subtracting(
      AcceptedFindings.otherFamilies)
    return [unitFamilies, others].map { $0.sorted().joined(separator: ", ") }.joined(
      separator: "; for profiles: ")
  }
}
