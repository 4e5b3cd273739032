public import Diagnostics
public import SystemdUnits
internal import UnitGraphs

/// Tells placeholders from values for rules of other modules, as the rules for units do.
public struct PlaceholderCheck: Sendable {
  private let placeholders: Placeholders
  private let own: [String]

  /// - Parameter built: The files with a template's suffix.
  public init(_ settings: LintSettings, built: some Sequence<SourceID>) {
    placeholders = Placeholders(settings, built: Set(built))
    own = settings.isInstalled ? [] : settings.placeholders
  }

  public func isIn(value: String, of text: UnitSource) -> Bool { placeholders.areIn("", value, of: text) }

  /// Capitals in the name of a key or section are not a placeholder.
  public func isIn(name: String, of text: UnitSource) -> Bool {
    placeholders.areIn(name, "", of: text) || own.contains(where: name.contains)
  }
}

extension UnitLint {
  /// Takes away the findings of other modules that comments in `texts` ignore, and adds notes on comments in vain.
  public static func unsuppressed(
    _ findings: [Diagnostic], in texts: [UnitSource], _ settings: LintSettings
  ) -> [Diagnostic] {
    let commented: [UnitSource] = texts.filter(Suppressions.areIn)
    guard !commented.isEmpty else { return findings }
    // Comments are read from units, so each text poses as one.
    let entries: [UnitFolderEntry] = commented.map {
      UnitFolderEntry(
        path: "\($0.source.index).target", content: .file($0.bytes), source: $0.source,
        isTemplate: $0.isTemplate)
    }
    let context: LintContext = LintContext(
      UnitGraph(UnitSet(entries: entries), stock: .none), asked: nil, settings, stock: .none)
    let given: Set<Diagnostic> = Set(findings)
    return Suppressions.apply(to: findings, context).map { finding in
      guard !given.contains(finding) else { return finding }
      var note: Diagnostic = settings.weighed(finding, of: nil)
      note.unit = nil
      return note
    }
  }

  /// The rule for comments in vain.
  public static var unusedSuppression: Code { UnusedSuppression.rule.code }
}
