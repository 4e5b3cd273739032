public import SystemdUnits

/// What each directive takes, as the versions of systemd have answered.
enum DirectiveValues {
  private static let sections: [String: [String: SampledKey]] = Dictionary(
    uniqueKeysWithValues: SampledKey.rows(
      of: DirectiveValueTable.keys, grammars: DirectiveValueTable.grammars
    )
    .map { ($0.head[0], $0.keys) })

  /// By directive of the catalogue.
  fileprivate static let all: [SampledKey?] = DirectiveCatalogue.standard.directives.map(key)

  /// `nil` in [Install], which only systemctl reads.
  fileprivate static func key(of directive: Directive) -> SampledKey? {
    let homes: [UnitSection] = directive.sections.contains(.service) ? [] : directive.sections
    return (homes + [.service]).lazy.compactMap { sections[$0.rawValue]?[directive.name] }.first
  }
}

extension SettingCase {
  var sampled: SampledKey? { setting.directive.flatMap { DirectiveValues.all[Int($0.index)] } }

  /// What the directive takes in the version that the unit is for, or else in the first that has it.
  var grammar: SampledGrammar? { sampled?.grammar(in: context.settings.systemdVersion) }
}

extension Directive {
  /// The words that it takes, where they are few; the linter's grammar, for editors.
  public var choices: [String] {
    DirectiveValues.key(of: self)?.grammar(in: .max).flatMap { $0.isChoice ? $0.choices : nil } ?? []
  }
}

extension SampledGrammar {
  /// The words that a person may choose from.
  public var choices: [String] {
    (shapes.contains(.boolean) && !shapes.contains(.word) ? ["yes", "no"] : []) + words
  }
}
