import Diagnostics
import SystemdUnits
import UnitGraphs

/// What the sources of a project do not show of the units that it installs, and the rules that depend on it. Their errors
/// become warnings there, and their warnings notes. All other rules need only the lines that they point to.
enum SourceDoubts {
  private static let doubts: [(reason: String, rules: String)] = [
    (
      "the file may be installed under another name",
      "SY017 SY035 GR015 IN003 IN004 IN011 EX030 TP001 TP003 DR001 DR002 MT001"
    ),
    ("a drop-in or another file may complete the unit", "EX007 EX008 EN002 EN018 SE022 SE038 TI003 MT002"),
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
    (
      "this depends on what the program does",
      "GR020 GR024 GR025 GR037 GR040 GR049 IN007 EX009 EX010 EX012 EX014 EX032 EX036 EX038 LC005 LC006 LC007 LC008 "
        + "LC009 LC012 LC018 LC026 EN006 SE009 SE011 SE012 SE016 SE032 SE039 SY016 TI008 TI014 MT008"
    ),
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
      let isSource = isDropIn || context.stock.isPart || file?.source.isTemplate == true
      if finding.severity > .note {
        if let unit = file?.unit, isDropIn || !unit.hasFile, LoneDropIns.mayBeSettled(finding.code, unit) {
          doubt(&finding, .note, "not certain without the unit's own file")
        } else if isSource, let unit = file?.unit, isOfAnotherType(unit) {
          doubt(&finding, .note, inSources + "the file may be installed under another name")
        } else if isSource, finding.code != Code("SY020") || !context.settings.isVersionGiven {
          weigh(&finding, in: file)
        }
      }
      weighed.add(finding)
    }
    return weighed
  }

  private static func weigh(_ finding: inout Diagnostic, in file: (source: UnitSource, unit: LoadedUnit)?) {
    let code = finding.code.description
    if ofValues.contains(code), let file, let span = finding.span,
      let value = file.source.assignment(at: span)?.value,
      mayBeReplaced(value, of: finding, in: file.unit)
        || file.source.isTemplate && ["SY015", "EX004"].contains(code)
    {
      finding.fix = nil
      doubt(&finding, .note, inSources + "a build or an installer may replace the value")
    } else if let known = reasons[code] {
      let isSettled =
        usuallySettled.contains(code) || ["EX008", "MT002"].contains(code) && isFragment(file?.unit)
      doubt(&finding, finding.severity == .error && !isSettled ? .warning : .note, inSources + known)
    } else if code == "IN005", file == nil {
      doubt(&finding, .note, inSources + "a build may install a copy instead of the link")
    }
  }

  /// Errors that in the sources of public projects were nearly always settled by the installation: repositories avoid `@`
  /// and `\` in file names, and scripts add triggers.
  private static let usuallySettled: Set = ["MT001", "MT006", "SY017", "TI002", "TI003", "TI005"]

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
