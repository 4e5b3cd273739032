public import Diagnostics

/// All rules of the linter. Each family has its folder below Rules, where its list stands.
public enum UnitLintRules {
  /// Their manuals, each code once, in order of code.
  public static let all: [Rule] = byCode.values.map(\.rule).sorted { $0.code < $1.code }

  /// Each rule with the check that reports it.
  static let byCode: [Code: (rule: Rule, entry: UnitRule)] = Dictionary(
    rules.map { ($0.rule.code, ($0.rule, $0)) }
      + rules.flatMap { entry in entry.splits.map { ($0.code, ($0, entry)) } }
  ) { first, _ in first }

  static let rules: [UnitRule] =
    syntax + graph + install + commands + lifeCycle + variables + security + templates + dropIns
    + triggers + mounts
}

extension UnitLintRules {
  /// The rules that hold only where programs are in /usr/bin, and where sh is not bash.
  public static let assumingDebian: [Code] = [AssignedValues.narrow.code, BashWords.rule.code]
}
