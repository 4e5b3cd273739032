internal import CompanionLint
internal import Diagnostics
internal import Host
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// A project's units as they may be once its Makefiles and scripts have installed them. An error or a warning stands only
/// if the linter also finds it there, so no rule has to know where else a missing thing may be.
final class Installation {
  /// What the command line names, absolute.
  private let named: [String]
  private let place: WorkingFolder = WorkingFolder()
  /// By top directory. They are read at the first error or warning.
  private var projects: [String: ProjectTexts] = [:]
  private var tops: [String: String] = [:]

  init(of paths: [String]) { named = paths.map(WorkingFolder().absolute) }

  func findings(in host: HostUnits, _ settings: LintSettings, lint: (HostUnits, LintSettings) -> Report)
    -> Report
  {
    let found: Report = lint(host, settings)
    guard host.root == nil, !host.stock.isClosed else { return found }
    // One that points to a second place is about what is there.
    let open: [Diagnostic] = found.diagnostics.filter { $0.severity > .note && $0.related.isEmpty }
    guard !open.isEmpty else { return found }
    var trial: Trial = Trial(host, settings)
    for finding in open {
      guard let span = finding.span, let path = host.registry.path(of: span.source), path != UnitPlaces.input
      else {
        continue
      }
      let file: String = place.absolute(path)
      trial.add(finding, at: span, of: file, project(around: WorkingFolder.parent(of: file)))
    }
    // A value with a placeholder is not judged, so placeholders are tried only on the findings that are about them.
    var withPlaceholders = trial.settings
    withPlaceholders.placeholders = trial.placeholders.union(settings.placeholders).sorted()
    let attempts = [
      (doubted: trial.doubted.subtracting(trial.aboutPlaceholders), settings: trial.settings),
      (doubted: trial.aboutPlaceholders, settings: withPlaceholders),
    ]
    return attempts.filter { !$0.doubted.isEmpty }.reduce(found) { kept, attempt in
      let again = Set(lint(trial.host, attempt.settings).diagnostics.map(Claim.init))
      return kept.filter { !attempt.doubted.contains($0) || again.contains(Claim($0)) }
    }
  }

  /// Outside a repository, the project is the directory that was named, or else the files beside the unit.
  private func project(around directory: String) -> ProjectTexts {
    let top: String? =
      tops[directory] ?? WorkingFolder.nearest(
        from: directory, containing: [".git", LintConfiguration.fileName])
      ?? named.first { WorkingFolder.relative(directory, to: $0) != nil }
    tops[directory] = top
    let texts: ProjectTexts =
      projects[top ?? directory] ?? ProjectTexts(in: top ?? directory, isRecursive: top != nil)
    projects[top ?? directory] = texts
    return texts
  }

  private struct Claim: Hashable {
    let code: Code
    let span: Span?
    let message: String

    init(_ finding: Diagnostic) { (code, span, message) = (finding.code, finding.span, finding.message) }
  }

  /// A host with all that the project may add to the files that have findings.
  private struct Trial {
    private(set) var host: HostUnits
    private(set) var settings: LintSettings
    /// The findings that something was added for.
    private(set) var doubted: Set<Diagnostic> = []
    /// The words that the project replaces, and the findings that may only be about such a word.
    private(set) var placeholders: Set<String> = []
    private(set) var aboutPlaceholders: Set<Diagnostic> = []
    private let texts: [SourceID: [UInt8]]
    private let names: [UnitName]
    private var isCompleted: [UnitName: Bool] = [:]
    private var units: UnitSet?
    private var nextSourceIndex: UInt32 = .max

    init(_ host: HostUnits, _ settings: LintSettings) {
      (self.host, self.settings, texts) = (host, settings, host.texts)
      names = host.files.entries.compactMap { UnitName($0.path) }
    }

    mutating func add(_ finding: Diagnostic, at span: Span, of file: String, _ project: ProjectTexts) {
      let bytes: [UInt8] = texts[span.source] ?? []
      let name: String = String(file.split(separator: "/").last ?? "")
      let text = Self.words(at: span, of: bytes)
      let words = project.placeholders(in: text, ofFile: name)
      // A warning about a whole command or script holds whatever one of its words becomes.
      if !words.isEmpty,
        finding.severity == .error || !text.contains(" ") || words.contains(where: finding.message.contains)
      {
        placeholders.formUnion(words)
        aboutPlaceholders.insert(finding)
      }
      if CompanionRules.all.contains(where: { $0.code == finding.code }) {
        settings.isInOtherText = { project.have($0) }
        doubted.insert(finding)
      }
      guard let unit = finding.unit.flatMap({ UnitName($0) }) else { return }
      if let owner = project.owner(ofDropIn: name, namedLike: unit), UnreadFileAdvice.isIncomplete(bytes) {
        move(span.source, to: "\(owner).d/override.conf")
        doubted.insert(finding)
      }
      if isCompleted[unit] == nil {
        let entries: [UnitFolderEntry] = additions(to: unit, in: WorkingFolder.parent(of: file), project)
        host.files.entries += entries
        isCompleted[unit] = !entries.isEmpty
      }
      if isCompleted[unit] == true { doubted.insert(finding) }
    }

    /// The whole words that a finding touches.
    private static func words(at span: Span, of bytes: [UInt8]) -> String {
      let start: Int = bytes.prefix(Int(span.start)).lastIndex { $0 <= 0x20 || $0 == UInt8(ascii: "=") } ?? -1
      let end: Int = bytes.dropFirst(Int(span.end)).firstIndex { $0 <= 0x20 } ?? bytes.count
      return String(decoding: bytes[(start + 1)..<end], as: UTF8.self)
    }

    private mutating func move(_ source: SourceID, to path: String) {
      host.files.entries = host.files.entries.map { (entry: UnitFolderEntry) -> UnitFolderEntry in
        guard entry.source == source else { return entry }
        return UnitFolderEntry(
          path: path, content: entry.content, source: source, isTemplate: entry.isTemplate,
          isBuilt: entry.isBuilt)
      }
    }

    /// Returns a new identity for an added entry. These count downwards, so that no real file has the same one.
    private mutating func makeSource() -> SourceID {
      defer { nextSourceIndex -= 1 }
      return SourceID(index: nextSourceIndex)
    }

    private mutating func additions(to name: UnitName, in directory: String, _ project: ProjectTexts)
      -> [UnitFolderEntry]
    {
      var entries: [UnitFolderEntry] = []
      if project.start(name) {
        entries.append(
          UnitFolderEntry(
            path: "default.target.wants/\(name)", content: .link(target: "../\(name)"),
            source: makeSource()))
      }
      let offered = project.dropIns(of: name, in: directory, beside: names).filter { text in
        !host.isRivalDirectory(WorkingFolder.parent(of: WorkingFolder.parent(of: text.path)))
      }.flatMap(\.settings)
      guard !offered.isEmpty else { return entries }
      let set: UnitSet = units ?? host.set
      units = set
      let own: Set<String> = Set(set.index(providing: name).map { set.units[$0].settings.map(\.name) } ?? [])
      // It may supply what the unit lacks, and does not excuse what the unit has.
      let lists: [DirectiveKind?] = [.environ, .file, .units, .paths]
      let lines: [String] = offered.filter {
        !$0.value.isEmpty && (!own.contains($0.name) || lists.contains($0.kind))
      }
      .map { "[\($0.sectionName)]\n\($0.name)=\($0.value)\n" }
      guard !lines.isEmpty else { return entries }
      return entries + [
        UnitFolderEntry(
          path: "\(name).d/~installed.conf", content: .file(Array(lines.joined().utf8)),
          source: makeSource())
      ]
    }
  }
}
