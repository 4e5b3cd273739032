public import Diagnostics
public import Encodings

/// How findings are written.
public enum OutputFormat: String, CaseIterable, Sendable {
  /// For people.
  case text
  /// This tool's own, version 1.
  case json
  /// SARIF 2.1.0 (OASIS), for code scanning.
  case sarif
  /// Workflow commands of GitHub Actions.
  case github
  /// JUnit's XML, for test reports of CI systems.
  case junit
}

/// Writes a report. Pure: the same report, sources and options give the same text.
public enum DiagnosticRenderer {
  /// The findings of `report`, each once, in order of place.
  ///
  /// - Parameters:
  ///   - report: What was found.
  ///   - command: The verb that found it.
  ///   - format: How to write it.
  ///   - sources: The texts that findings point into.
  ///   - color: Whether text may hold escape sequences for colour; the caller knows the terminal.
  ///   - isFitted: Whether text is broken into lines for a terminal.
  ///   - rules: Every rule that was checked, for SARIF.
  ///   - summary: Counts to add to JSON's summary, for example of units looked at.
  ///   - version: The program's, for SARIF.
  ///   - members: What else the command has to say, for the JSON document.
  ///   - groupsNodes: Whether JSON has a finding once for all nodes that share it, as the other formats always do.
  ///   - failOn: The findings that fail the command, for JUnit.
  /// - Returns: The text with a line feed at its end; empty in text and GitHub form when nothing was found.
  public static func render(
    _ report: Report, command: String, format: OutputFormat, sources: SourceMap, color: Bool,
    isFitted: Bool = false, rules: @autoclosure () -> [Rule], version: String? = nil,
    summary: [(String, Int)] = [],
    members: [JSONValue.Member] = [], groupsNodes: Bool = false, failOn: FailureLevel = .error
  ) -> String {
    let findings = sources.uniting(report).sorted
    var reader = SourceReader(sources)
    switch format {
    case .text:
      return TextRenderer(palette: Palette(isOn: color), isFitted: isFitted).render(findings, &reader)
    case .json:
      let groups = groupsNodes ? SameFindings.groups(of: findings) : findings.map { SameFindings(first: $0) }
      return JSONRenderer(command: command, extra: summary, members: members).render(groups, &reader)
    case .sarif:
      return SARIFRenderer(rules: rules(), findings: findings, version: version).render(
        grouped(findings), &reader)
    case .github: return GitHubRenderer.render(grouped(findings), &reader)
    case .junit: return JUnitRenderer(command: command, failOn: failOn).render(grouped(findings), &reader)
    }
  }

  /// Returns one finding for all nodes that share it, and names them in its message.
  private static func grouped(_ findings: [Diagnostic]) -> [Diagnostic] {
    SameFindings.groups(of: findings).map { group in
      var finding = group.first
      // A message about a unit does not name its node.
      if let node = finding.node, finding.unit != nil || group.sharingNodes != nil {
        finding.message += " (on \((group.sharingNodes ?? [node]).abridged(to: 3)))"
      }
      return finding
    }
  }

  /// Text of others made fit for a terminal: control and invisible characters are made visible.
  public static func harmless(_ text: String) -> String { HarmlessText.of(text) }
}
