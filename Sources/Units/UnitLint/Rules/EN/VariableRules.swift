extension UnitLintRules {
  /// EN: the variables and files that programs start with.
  static let variables: [UnitRule] = [
    AssignedValues.rules, Credentials.rules, EnvironmentAssignments.rules, EnvironmentFiles.rules,
    EnvironmentRules.rules, VariablesInCommands.rules, [VariablesInWords.unitRule],
  ].flatMap { $0 }
}
