internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// What the checks know, and what they have found. Each kind of file extends it with its checks.
struct Findings {
  let set: CompanionSet
  let settings: LintSettings
  let placeholders: PlaceholderCheck
  private(set) var all: [Diagnostic] = []

  /// - Parameter built: The files with a template's suffix.
  init(_ set: CompanionSet, _ settings: LintSettings, built: [SourceID]) {
    (self.set, self.settings) = (set, settings)
    placeholders = PlaceholderCheck(settings, built: built)
  }

  mutating func check(_ file: CompanionFile) {
    switch file.kind {
    case .quadlet(let type): check(quadlet: file, type)
    case .networkd(let format): check(network: file, format)
    case .tmpfiles:
      let lines: [ColumnLine] = ColumnLine.all(of: file)
      for line in lines { check(TmpfilesLine(line)) }
      checkPaths(of: lines)
    case .sysusers: for line in ColumnLine.all(of: file) { check(SysusersLine(line)) }
    }
  }

  /// What the files of a host say against each other.
  mutating func compare(_ files: [CompanionFile]) {
    // Elsewhere a file of the same kind may be for another machine, or may be meant to take the place of this one.
    for beside in Dictionary(grouping: files.filter { !$0.isDropIn }, by: \.path.directory).values {
      let sorted: [CompanionFile] = beside.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
      compare(containers: sorted.compactMap { Quadlet($0, among: set) })
      compare(networks: sorted.compactMap { NetworkFile($0, among: set) })
      compare(accountsOf: sorted.filter { $0.kind == .sysusers })
    }
  }

  /// Whether a build fills something into a value, so that it is not judged.
  func isOpen(_ value: String, in file: CompanionFile) -> Bool {
    placeholders.isIn(value: value, of: file.text)
  }

  func isOpen(name: String, in file: CompanionFile) -> Bool { placeholders.isIn(name: name, of: file.text) }

  /// - Parameter meant: What the text at `span` was probably meant to be.
  mutating func add(
    _ rule: Rule, _ message: String, at span: Span, help: String, meant: String? = nil, related: [Label] = [],
    unit: String? = nil
  ) {
    guard settings.isReported(rule.code) else { return }
    let finding: Diagnostic = Diagnostic(
      rule, message, at: span, related: related, help: meant.map { "did you mean \($0)?" } ?? help,
      fix: meant.map { Fix(.unsafe, [Fix.Edit(span, $0)]) }, unit: unit)
    all.append(settings.weighed(finding, of: rule))
  }

  /// Reports what came with a later systemd than the files are for.
  mutating func require(_ version: Int, for thing: String, at span: Span, _ rules: VersionRules) {
    guard version > settings.systemdVersion else { return }
    add(
      settings.isVersionGiven ? rules.newer : rules.recent,
      "\(thing) needs systemd \(version) or later, but the file targets \(settings.systemdVersion)", at: span,
      help: "remove it, or target a later systemd")
  }

  /// Reports lines that are not sections, settings or comments.
  mutating func checkSyntax(of file: CompanionFile, _ rule: Rule) {
    // Where a build drops lines, a stray one may continue another.
    guard !file.text.isPartial else { return }
    for element in file.text.elements {
      let span: Span = file.text.span(element.text)
      guard let (message, help) = Self.problem(of: element, in: file),
        !isOpen(String(decoding: file.bytes[element.text], as: UTF8.self), in: file)
      else { continue }
      add(rule, message, at: span, help: help)
    }
  }

  private static func problem(of element: UnitSource.Element, in file: CompanionFile) -> (String, String)? {
    switch element.kind {
    case .assignment(let index) where file.text.assignments[index].section == nil && file.isComplete:
      return ("this setting is before the first section", "add the section's header above it")
    case .stray(.malformedSection):
      return ("this section header is malformed", "write [Name] on a line of its own")
    case .stray(.missingEquals), .stray(.missingKey):
      return (
        "this line is not a section header, comment or KEY=value setting",
        "start a comment with #, or end the previous line with a backslash"
      )
    case .stray(.notUnicode), .stray(.tooLong):
      if case .quadlet = file.kind { return nil }
      return ("this line is not valid UTF-8, or is longer than 1 MiB", "save the file as UTF-8")
    default: return nil
    }
  }
}

extension StringProtocol {
  /// For a message, which has one line of moderate length.
  var quoted: String { "'" + prefix(60) + (dropFirst(60).isEmpty ? "'" : "…'") }
}
