extension UnitLintRules {
  /// MT: mounts, automounts and swaps.
  static let mounts: [UnitRule] = [MountSettings.rules, MountUse.rules, [MountNames.unitRule]].flatMap { $0 }
}
