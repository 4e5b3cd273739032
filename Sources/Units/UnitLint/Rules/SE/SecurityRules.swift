extension UnitLintRules {
  /// SE: secrets, users and sandboxes.
  static let security: [UnitRule] = [
    Accounts.rules, Capabilities.rules, DangerousCommands.rules, FilePermissions.rules,
    IneffectiveSandbox.rules, Sandboxes.rules, SecretArguments.rules, SharedPlaces.rules, UnitFileModes.rules,
    [Hardenings.unitRule],
  ].flatMap { $0 }
}
