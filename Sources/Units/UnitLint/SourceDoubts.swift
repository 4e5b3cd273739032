import Diagnostics
import SystemdUnits
import UnitGraphs

/// What the sources of a project do not show of the units that it installs, and the rules that depend on it. Their errors
/// become warnings or notes there. A warning stays one only if the line itself shows the mistake.
enum SourceDoubts {
  private static let ofProgram = "this depends on what the program does"

  /// Beside SY, the rules whose warnings need no guess. The warnings of all others are notes in sources.
  static let evident = Set(
    """
    DR009 EN003 EN004 EN005 EN012 EN014 EN015 EN016 EN019 EN023 EN024 EX005 EX007 EX015 EX017 EX019 EX021 \
    EX022 EX023 EX027 EX028 EX031 EX042 EX044 EX045 EX050 EX051 EX052 EX053 EX055 EX056 EX057 EX058 EX059 \
    GR001 GR002 GR003 GR004 GR005 GR011 GR012 GR021 GR036 GR043 IN006 IN014 LC013 LC023 LC027 SE001 SE002 \
    SE003 SE015 SE017 SE024 SE029 SE030 SE031 SE040 TI004 TI015 TP002 TP006
    """.split(separator: " ").map(String.init))

  private static let doubts: [(reason: String, rules: String)] = [
    (
      "the file may be installed under another name",
      "SY017 SY035 GR015 IN003 IN004 IN011 EX030 TP001 TP003 DR001 DR002 MT001"
    ),
    ("a drop-in or another file may complete the unit", "EX008 EN002 EN018 SE022 SE038 TI003 MT002"),
    (
      "units or programs elsewhere may provide or start the unit",
      "GR014 GR023 GR034 GR035 GR041 GR046 IN001 IN002 IN009 LC004 TI001 TI002 TI005 TI006"
    ),
    ("the units may never be installed together", "GR031 GR033 TI007"),
    ("a drop-in may set another bus name", "EX013"),
    ("the project may be for a version of systemd that supports it", "SY020"),
    (
      "the unit may be for a user's service manager, an initrd or a container",
      "EX029 EX039 EN013 SE006 MT006"
    ),
    (ofProgram, "EX009 EX010 LC026 SY016 SY032"),
  ]

  static let reasons = Dictionary(
    uniqueKeysWithValues: doubts.flatMap { doubt in
      doubt.rules.split(separator: " ").map { (String($0), doubt.reason) }
    })

  private static let inSources = "not certain in sources: "

  /// Rules that reject a value for its form.
  private static let ofValues: Set = [
    "SY006", "SY013", "SY014", "SY015", "SY018", "SY024", "SY025", "SY026", "GR010", "GR011", "GR012",
    "GR013", "IN005", "IN006", "IN010", "EX004", "EN003", "EN004", "EN005", "EN020", "TI004", "MT001",
  ]

  /// Rules for a known directive that systemd ignores as it is written.
  private static let ofIgnoredLines: Set = ["SY003", "SY006", "SY013"]

  static func applied(to report: Report, _ context: LintContext) -> Report {
    guard context.isOpen, !context.settings.hasFormerSeverities,
      report.diagnostics.contains(where: { $0.severity > .note })
    else { return report }
    var files: [SourceID: (source: UnitSource, unit: LoadedUnit)] = [:]
    for unit in context.set.units {
      for case let source? in unit.fragments.map(\.source) { files[source.source] = (source, unit) }
    }
    var weighed = Report()
    for var finding in report.diagnostics {
      let file = finding.span.flatMap { files[$0.source] }
      let isDropIn = ["drop-in", "dropin", "override"].contains { finding.unit?.contains($0) == true }
      let line = finding.span.flatMap { file?.source.assignment(at: $0) }
      let isUnfinished =
        isDropIn || context.stock.origin == .sources || file?.source.isTemplate == true
        || line.map { TemplateText.hasMarker($0.value) } == true
      let isSource = isUnfinished || context.stock.isPart
      if finding.severity > .note {
        if let unit = file?.unit, isDropIn || !unit.hasFile, LoneDropIns.mayBeSettled(finding.code, unit) {
          doubt(&finding, .note, "not certain without the unit's own file")
        } else if isSource, let unit = file?.unit, isOfAnotherType(unit) {
          doubt(&finding, .note, inSources + "the file may be installed under another name")
        } else if isSource, !isDropIn, finding.severity == .warning,
          ofIgnoredLines.contains(finding.code.description),
          let unit = file?.unit, let line, DefaultValues.applies(line.key, line.value, in: unit)
        {
          doubt(&finding, .note, "the line asks for the default, so nothing is lost")
        } else if isSource, finding.code != Code("SY020") || !context.settings.isVersionGiven {
          weigh(&finding, in: file, isUnfinished: isUnfinished)
        }
      }
      weighed.add(finding)
    }
    return weighed
  }

  private static func weigh(
    _ finding: inout Diagnostic, in file: (source: UnitSource, unit: LoadedUnit)?, isUnfinished: Bool
  ) {
    let code = finding.code.description
    if ofValues.contains(code), let file, let span = finding.span,
      let value = file.source.assignment(at: span).map({ withoutComment($0.value) }),
      mayBeReplaced(value, of: finding, in: file.unit)
        || file.source.isTemplate && (["SY015", "EX004"].contains(code) || hasOddMarks(value, code))
    {
      finding.fix = nil
      doubt(&finding, .note, inSources + "a build or an installer may replace the value")
    } else if let known = reasons[code] {
      // Who names a file says that it is the unit, and a hook has to stop one that systemd refuses.
      if finding.severity == .error, !isUnfinished { return }
      let isSettled =
        usuallySettled.contains(code) || ["EX008", "MT002"].contains(code) && isFragment(file?.unit)
      doubt(&finding, finding.severity == .error && !isSettled ? .warning : .note, inSources + known)
    } else if code == "EX006", let file, !file.source.isTemplate,
      let line = finding.span.flatMap(file.source.assignment), TemplateText.hasMarker(line.value)
    {
      doubt(&finding, .warning, inSources + "the script that fills in this line may keep only one of them")
    } else if code == "IN005", file == nil {
      doubt(&finding, .note, inSources + "a build may install a copy instead of the link")
    } else if finding.severity == .warning, finding.code.family != "SY", !evident.contains(code) {
      doubt(&finding, .note, inSources + ofProgram)
    }
  }

  /// Errors that the installation nearly always settles: repositories avoid `@`
  /// and `\` in file names, and scripts add triggers or start units.
  private static let usuallySettled: Set = [
    "LC004", "MT001", "MT006", "SY017", "TI002", "TI003", "TI005",
  ]

  /// Whether a file that lacks the essentials seems to be a drop-in, or to end where a script appends the rest.
  private static func isFragment(_ unit: LoadedUnit?) -> Bool {
    guard let unit, unit.has(.wantedBy) else { return true }
    return unit.settings.contains(where: \.value.isEmpty) || unit.settings.last?.section != .install
  }

  private static func doubt(_ finding: inout Diagnostic, _ severity: Severity, _ reason: String) {
    finding.severity = severity
    finding.help = [finding.help, reason].compactMap(\.self).joined(
      separator: "; ")
  }

  /// Whether name and sections agree on another type than the suffix, as in `web_socket.service` with only [Socket].
  private static func isOfAnotherType(_ unit: LoadedUnit) -> Bool {
    let sections = Set(unit.settings.compactMap(\.section)).subtracting([.unit, .install])
    guard sections.count == 1, let section = sections.first else { return false }
    return section != UnitSection(of: unit.name.type)
      && unit.name.prefix.hasSuffix(section.rawValue.lowercased())
  }

  /// Whether a name, a time or a choice has a pair of marks that no slip of the fingers makes, as in `web.target^more^`.
  private static func hasOddMarks(_ value: String, _ code: String) -> Bool {
    ["GR013", "IN005", "IN006", "SY013", "SY018", "TI004"].contains(code)
      && value.split(separator: " ").contains { word in
        word.count { "#!%()[]^~".contains($0) } > 1 || word.contains("::") && code != "SY013"
      }
  }

  /// The words of a comment, such as TODO, are no placeholders.
  private static func withoutComment(_ value: String) -> String {
    value.firstRange(of: " # ").map { String(value[..<$0.lowerBound]) } ?? value
  }

  /// Every install script has its own marks for sed or envsubst.
  private static func mayBeReplaced(_ value: String, of finding: Diagnostic, in unit: LoadedUnit) -> Bool {
    let text = finding.code.description == "EX004" ? value.prefix { $0 != " " } : value[...]
    if text.contains("$") {
      // Who names a variable of the unit, or $PATH, expects systemd to expand it.
      let own = " " + unit.values(.environment).joined(separator: " ").filter { !"\"'".contains($0) }
      return !text.split(separator: "$", omittingEmptySubsequences: false).dropFirst().contains { rest in
        let name = rest.trimmingPrefix("{").prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        // In `PORT=$PORT` the value is an installer's.
        return name == "PATH" || own.contains(" \(name)=") && !text.contains("\(name)=$")
      }
    }
    // A program may use the file as a format string.
    if ["%s", "%d", "%v"].contains(text) { return true }
    if TemplateText.hasPlainPlace(String(text)) { return true }
    if ["__", "%%", "%(", "{", "<", "[[", "@@"].contains(where: { text.contains($0) }) { return true }
    // `Restart=ALWAYS` is one of the values that the finding offers, in the wrong case.
    let offered = Set((finding.help ?? "").split { !$0.isLetter && $0 != "-" })
    return !text.contains("=") && !offered.contains(text.lowercased()[...])
      && text.split { !$0.isLetter && $0 != "_" }.contains { word in
        word.count > 3 && !word.contains(where: \.isLowercase)
          && !["CAP_", "AF_", "SIG"].contains(where: word.hasPrefix)
      }
  }
}
