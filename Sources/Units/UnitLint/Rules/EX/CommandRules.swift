extension UnitLintRules {
  /// EX: the programs that units start.
  static let commands: [UnitRule] = [
    BusNames.rules, CommandForms.rules, CommandPaths.rules, InlineScripts.rules, PlacesOfFiles.rules,
    Preparations.rules, ProgramFiles.rules,
    RootDirectories.rules, Scripts.rules, ServiceFiles.rules, ServiceTypes.rules, ShellSyntax.rules,
    StartCommands.rules, StopCommands.rules, Wrappers.rules,
    [BashWords.unitRule, ReloadCommands.unitRule, StoppedContainers.unitRule],
  ].flatMap { $0 }
}
