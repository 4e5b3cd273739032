import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY013, SY034, SY040
enum InvalidValue {
  static let rules = [unitRule, newerRule]

  static let rule = Rule(
    "SY013", "invalid-directive-value", .error,
    finds: """
      A value that the directive does not accept: booleans, time spans, enumerations, numbers, sizes, modes, \
      signals, limits and addresses.
      """,
    why: "systemd logs a warning and uses the default.",
    example: "[Service]\nExecStart=/bin/true\nRestart=allways\nTimeoutStartSec=5 minuts\nMemoryMax=1GB",
    instead: "[Service]\nExecStart=/bin/true\nRestart=always\nTimeoutStartSec=5 minutes\nMemoryMax=1G")

  static let newer = Rule(
    "SY034", "newer-value", .error,
    finds: "A value that needs a newer systemd than `systemd-version` names.",
    why: "Older versions log a warning and use the default: Type=notify-reload becomes Type=simple.",
    example: "[Service]\nType=notify-reload\nExecStart=/bin/serverd",
    instead: "[Service]\nType=notify\nExecStart=/bin/serverd\nExecReload=/bin/kill -HUP $MAINPID")
  static let recent = Rule(
    "SY040", "recent-value", .note,
    finds: """
      A value that systemd 252 does not know, in a project that does not say which version it targets.
      """,
    why: "Older versions log a warning and use the default.",
    example: "[Service]\nType=notify-reload\nExecStart=/bin/serverd",
    instead: "[Service]\nType=notify\nExecStart=/bin/serverd",
    ignoreWhen: "All hosts have a later systemd. Say so with `systemd-version`.")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .setting { item, report in
      if let finding = finding(in: item) { report.add(finding) }
    })

  static let newerRule = UnitRule(
    newer, splits: [recent],
    .setting { item, report in
      let settings = item.context.settings
      guard let since = requiredVersion(of: item), since > settings.systemdVersion else { return }
      let value = item.setting.kind == .exec ? "|" : item.setting.value
      report.add(
        item.atValue(
          settings.isVersionGiven ? newer : recent,
          "\(item.setting.name)=\(value) needs systemd \(since) or later, but the unit targets \(settings.systemdVersion)",
          help: "use a value that the older version supports, or raise --systemd-version"))
    })

  /// Returns a finding if neither the targeted version of systemd nor a later one accepts a setting's value.
  static func finding(in item: SettingCase) -> Diagnostic? {
    guard let syntax = item.syntax, !item.setting.value.isEmpty else { return nil }
    let (value, version) = (item.setting.value, item.context.settings.systemdVersion)
    guard !syntax.accepts(value, in: version), syntax.firstVersion(after: version, accepting: value) == nil
    else { return nil }
    let choices = syntax.vocabulary(in: version).choices
    let meant = item.setting.kind == .boolean ? nil : SpellingHints.nearest(to: value, among: choices)
    return item.atValue(
      rule, message(for: item.setting),
      help: meant.map { "did you mean \($0)?" } ?? help(for: item.setting, syntax: syntax, version: version),
      fix: meant.flatMap { item.replacing(0..<value.utf8.count, by: $0, .unsafe) })
  }

  private static func message(for setting: UnitSetting) -> String {
    switch setting.kind {
    case .boolean: "'\(setting.value)' is not a boolean"
    case .seconds where ValueReading.seconds(setting.value) == nil: "'\(setting.value)' is not a time span"
    default: "\(setting.name)= does not accept '\(setting.value)'"
    }
  }

  private static func help(for setting: UnitSetting, syntax: DirectiveSyntax, version: Int) -> String {
    if syntax.isChoice {
      return "use one of " + syntax.vocabulary(in: version).choices.joined(separator: ", ")
    }
    if setting.name == "LimitCPU", setting.value.hasSuffix("%") {
      return "write a time span; for a share of the processor, set CPUQuota="
    }
    return "write " + syntax.expectation(in: version)
  }

  /// Returns the version that a value needs, or `nil` if the targeted one accepts it or no later one does.
  private static func requiredVersion(of item: SettingCase) -> Int? {
    if item.setting.kind == .exec { return item.commands.contains(where: \.runsInShell) ? 258 : nil }
    guard let syntax = item.syntax, syntax.dependsOnVersion, !item.setting.value.isEmpty else { return nil }
    let (value, version) = (item.setting.value, item.context.settings.systemdVersion)
    return syntax.accepts(value, in: version) ? nil : syntax.firstVersion(after: version, accepting: value)
  }
}

extension SettingCase {
  /// The values that the directive takes, unless it is unknown or belongs to `[Install]`.
  var syntax: DirectiveSyntax? { setting.directive.flatMap(DirectiveSyntax.of) }

  /// What the targeted version of systemd has answered about the directive.
  var vocabulary: Vocabulary? { syntax?.vocabulary(in: context.settings.systemdVersion) }
}
