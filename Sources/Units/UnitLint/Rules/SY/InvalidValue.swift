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
    "SY040", "recent-value", .note, splitFrom: "SY034",
    finds: """
      A value that systemd 252 does not know, in a project that does not say which version it targets.
      """,
    why: "Older versions log a warning and use the default.",
    example: "[Service]\nType=notify-reload\nExecStart=/bin/serverd",
    instead: "[Service]\nType=notify\nExecStart=/bin/serverd",
    ignoreWhen: "All hosts have a later systemd. Say so with `systemd-version`.")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue, .wasWarning],
    nearMisses: [
      "[Service]\nExecStart=/bin/true\nRemainAfterExit=on\nTimeoutStopSec=infinity\nRestartSec=1min 30s",
      "[Service]\nExecStart=/bin/true\nMemoryMax=50%\nMemoryHigh=1.5G\nTasksMax=10%\nCPUQuota=12.5%\nUMask=077",
      "[Service]\nExecStart=/bin/true\nLimitNOFILE=1024:infinity\nLimitAS=4G\nKillSignal=RTMIN+3\nNice=-20",
      "# a.socket\n[Socket]\nListenStream=[::1]:80\nListenStream=127.0.0.1:80\nListenStream=@a\nListenStream=8080\n# a.service\n[Service]\nExecStart=/a",
      "[Service]\nExecStart=/bin/true\nProtectSystem=yes\nProtectHome=tmpfs\nPrivateTmp=1",
    ],
    fires: ["[Service]\nExecStart=/bin/true\nUMask=0899", "[Service]\nExecStart=/bin/true\nKillSignal=FOO"],
    .setting { item, report in
      if let finding = finding(in: item) { report.add(finding) }
    })

  /// Why systemd rejects the value of a setting.
  static func finding(in item: SettingCase) -> Diagnostic? {
    guard let kind = item.setting.kind, !item.setting.value.isEmpty else { return nil }
    let (name, value): (String, String) = (item.setting.name, item.setting.value)
    switch kind {
    case .boolean:
      guard ValueReading.boolean(value) == nil else { return nil }
      return item.atValue(rule, "'\(value)' is not a boolean", help: "write yes or no")
    case .seconds:
      guard ValueReading.seconds(value) == nil else { return nil }
      return item.atValue(
        rule, "'\(value)' is not a time span", help: "write a number with a unit, such as 90s or 1min 30s")
    default:
      if let finding = choice(kind, item) { return finding }
      let wanted: String? =
        ValueGrammar.expectation(kind, name, value) ?? NamedValues.expectation(kind, name, value)
        ?? CompoundValues.expectation(name, value)
      return wanted.map { item.atValue(rule, "\(name)= does not accept '\(value)'", help: "write \($0)") }
    }
  }

  static let newerRule = UnitRule(
    newer, splits: [recent], traits: [.wasWarning],
    nearMisses: ["[Service]\nType=notify\nExecStart=/a\nPrivateTmp=yes"],
    .values(of: [.other, .servicetype, .action, .cpuschedpolicy, .exec]) { item, report in
      guard let since = version(of: item),
        since > item.context.settings.systemdVersion
      else { return }
      report.add(
        item.atValue(
          item.context.settings.isVersionGiven ? newer : recent,
          """
          \(item.setting.name)=\(item.setting.kind == .exec ? "|" : item.setting.value) needs systemd \(since) or later, but the unit targets \
          \(item.context.settings.systemdVersion)
          """,
          help: "use a value that the older version supports, or raise --systemd-version"))
    })

  /// The version that brought a value.
  private static func version(of item: SettingCase) -> Int? {
    let value = item.setting.value
    if item.setting.kind == .exec { return item.commands.contains(where: \.runsInShell) ? 258 : nil }
    // What follows the word is a host name.
    let word = item.setting.name == "ProtectHostname" ? String(value.prefix { $0 != ":" }) : value
    if word != value { return 258 }
    return newerValues[item.setting.name]?[word]
  }

  private static func choice(_ kind: DirectiveKind, _ item: SettingCase) -> Diagnostic? {
    let value = item.setting.value
    guard let (words, orBoolean) = ValueGrammar.words(of: kind, item.setting.name), !words.contains(value),
      !(orBoolean && ValueReading.boolean(value) != nil), !isProtectedName(item),
      !value.utf8.contains(UInt8(ascii: "%"))
    else { return nil }
    let all = (orBoolean ? ["yes", "no"] : []) + words
    let meant = SpellingHints.nearest(to: value, among: all)
    return item.atValue(
      rule, "\(item.setting.name)= does not accept '\(value)'",
      help: meant.map { "did you mean \($0)?" } ?? "use one of \(all.joined(separator: ", "))",
      fix: meant.flatMap { item.replacing(0..<value.utf8.count, by: $0, .unsafe) })
  }

  /// `private:NAME` and `yes:NAME` set a host name as well (systemd.exec(5)).
  private static func isProtectedName(_ item: SettingCase) -> Bool {
    guard item.setting.name == "ProtectHostname", let colon = item.setting.value.firstIndex(of: ":") else {
      return false
    }
    let word = String(item.setting.value[..<colon])
    return word == "private" || ValueReading.boolean(word) == true
  }

  /// Values by the version that brought them (the NEWS of systemd).
  private static let newerValues: [String: [String: Int]] = [
    "Type": ["notify-reload": 253], "PrivateTmp": ["disconnected": 257],
    "PrivateUsers": ["self": 257, "identity": 257, "full": 258], "ProtectHostname": ["private": 258],
    "ProtectControlGroups": ["private": 257, "strict": 257], "RestartMode": ["debug": 257],
    "FailureAction": ["soft-reboot": 254, "soft-reboot-force": 254],
    "SuccessAction": ["soft-reboot": 254, "soft-reboot-force": 254],
    "StartLimitAction": ["soft-reboot": 254, "soft-reboot-force": 254], "CPUSchedulingPolicy": ["ext": 258],
  ]
}
