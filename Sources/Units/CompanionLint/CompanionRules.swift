public import Diagnostics

/// All rules for the files beside units. Each family has its list in the directory of its checks.
public enum CompanionRules {
  /// Their manuals, in order of code.
  public static let all: [Rule] = [NetworkRules.all, QuadletRules.all, SysusersRules.all, TmpfilesRules.all]
    .flatMap(\.self).sorted { $0.code < $1.code }

  /// Those whose findings may be in units.
  static let ofUnits: [Rule] = [
    SysusersRules.misspeltAccount, TmpfilesRules.misspeltPath, TmpfilesRules.missingPath,
  ]
}

/// Two rules for what is newer than the target, as SY021 and SY041 are for directives.
struct VersionRules {
  let newer: Rule
  let recent: Rule

  init(
    _ codes: (StaticString, StaticString), _ name: String, thing: String, why: String, example: String,
    instead: String
  ) {
    newer = Rule(
      codes.0, "newer-" + name, .error,
      finds: "\(thing) that needs a newer systemd than `systemd-version` names.",
      why: why, example: example, instead: instead)
    recent = Rule(
      codes.1, "recent-" + name, .note,
      finds:
        "\(thing) that systemd 252 does not know, in a project that does not say which version it targets.",
      why: why, example: example, instead: instead,
      ignoreWhen: "All hosts have a later systemd. Say so with `systemd-version`.")
  }
}
