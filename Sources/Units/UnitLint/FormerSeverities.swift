import Diagnostics

/// The severities that rules had before mistyped directives became errors, for those whose CI depends on them.
enum FormerSeverities {
  private static let severities: [Code: Severity] = [
    Code("SY001"): .warning, Code("SY004"): .warning, Code("SY021"): .warning, Code("SY034"): .warning,
    Code("GR021"): .warning, Code("SY013"): .warning,
  ]

  static func applied(to report: Report) -> Report {
    var former = Report()
    for var finding in report.diagnostics {
      if let severity = severities[finding.code] { finding.severity = severity }
      former.add(finding)
    }
    return former
  }
}

extension LintContext {
  /// The severity of a finding that is true, but in a unit that works as its author meant; `nil` for the rule's own.
  func note(if isHarmless: Bool) -> Severity? { isHarmless && !settings.hasFormerSeverities ? .note : nil }

  /// The severity of a finding that does harm where those of its rule are usually notes; `nil` for the rule's own.
  func warning(if isHarmful: Bool) -> Severity? {
    isHarmful && !settings.hasFormerSeverities ? .warning : nil
  }

  /// The severity of a finding that fails on every system where those of its rule may not; `nil` for the rule's own.
  func error(if isCertain: Bool) -> Severity? { isCertain && !settings.hasFormerSeverities ? .error : nil }

  /// A note for a finding that a package's scripts, another package or an administrator may settle.
  var noteInPackage: Severity? { note(if: settings.files.isOfPackage) }

  /// A note for a finding that any unit or program outside the directory may settle.
  var noteIfOpen: Severity? { note(if: isOpen) }
}
