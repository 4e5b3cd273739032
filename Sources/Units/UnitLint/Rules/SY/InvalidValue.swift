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

  /// Why systemd rejects the value of a setting.
  static func finding(in item: SettingCase) -> Diagnostic? {
    guard let kind = item.setting.kind, !item.setting.value.isEmpty else { return nil }
    let (name, value): (String, String) = (item.setting.name, item.setting.value)
    if kind == .boolean, ValueReading.boolean(value) != nil { return nil }
    if since(of: item) != nil { return nil }
    switch kind {
    case .boolean: return item.atValue(rule, "'\(value)' is not a boolean", help: "write yes or no")
    case .seconds:
      guard ValueReading.seconds(value) == nil else { return nil }
      return item.atValue(
        rule, "'\(value)' is not a time span", help: "write a number with a unit, such as 90s or 1min 30s")
    default:
      if let finding = choice(kind, item) { return finding }
      guard let read = item.expandsSpecifiers ? Specifiers.sample(of: value) : value else { return nil }
      if Percentage.isAccepted(read, by: name) == true { return nil }
      let wanted: String? =
        ValueGrammar.expectation(kind, name, read) ?? NamedValues.expectation(kind, name, read)
        ?? CompoundValues.expectation(name, read)
      guard let wanted else { return unlikeSamples(kind, item) ?? checkRange(read, of: item) }
      return item.atValue(rule, "\(name)= does not accept '\(value)'", help: "write \(wanted)")
    }
  }

  /// Finds a wrong percentage or socket address, given the value with its specifiers expanded.
  private static func checkRange(_ expanded: String, of item: SettingCase) -> Diagnostic? {
    let name = item.setting.name
    let expectation: String
    if Percentage.isAccepted(expanded, by: name) == false {
      expectation = Percentage.expectation(for: name)
    } else if name == "ListenStream" || name == "ListenDatagram", AddressText.isInvalidEndpoint(expanded) {
      expectation = "an IP address and a port, such as 192.0.2.1:80 or [2001:db8::1]:80"
    } else {
      return nil
    }
    return item.atValue(
      rule, "\(name)= does not accept '\(item.setting.value)'", help: "write \(expectation)")
  }

  /// The first version, from the one that the unit is for, in which the value is one of the directive's choices.
  private static func since(of item: SettingCase) -> Int? {
    guard let steps = item.sampled?.steps else { return nil }
    let first: Int = steps.lastIndex { $0.since <= item.context.settings.systemdVersion } ?? 0
    return steps[first...].first { step in
      step.grammar.map {
        $0.words.contains(item.setting.value) || $0.isChoice && $0.isChosen(item.setting.value)
      } == true
    }?.since
  }

  /// For directives whose values no other rule reads.
  private static func unlikeSamples(_ kind: DirectiveKind, _ item: SettingCase) -> Diagnostic? {
    let (name, value): (String, String) = (item.setting.name, item.setting.value)
    // No sample has the syntax of a policy, a pattern or a list that `~` inverts.
    guard item.setting.key == nil, !value.contains("="), !value.hasPrefix("~"), sampledKinds.contains(kind),
      !value.utf8.contains(0x20), !isProtectedName(item),
      !CompoundValues.knows(name), name != "Timestamping",
      let grammar = item.grammar, let flaw = grammar.flaw(in: value)
    else { return nil }
    return item.atValue(rule, "\(name)= does not accept '\(value)'", help: flaw.help ?? grammar.help)
  }

  private static let sampledKinds: Set<DirectiveKind> = [
    .other, .limit, .size, .securebits, .unsigned, .integer, .long, .weight, .cpuweight, .shares, .nice,
    .mode,
    .oomscoreadjust, .iopriority, .cpuschedprio, .signal, .tos, .nanoseconds, .networkinterface,
  ]

  static let newerRule = UnitRule(
    newer, splits: [recent],
    .setting { item, report in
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
    if isProtectedName(item) { return 258 }
    return item.sampled?.steps.count ?? 0 > 1 && !value.isEmpty ? since(of: item) : nil
  }

  /// For a value that is none of the choices of any version.
  private static func choice(_ kind: DirectiveKind, _ item: SettingCase) -> Diagnostic? {
    let value = item.setting.value
    // Streams may also be files, namespaces have a rule for each word, and no sample has the µ of a time stamp.
    guard let grammar = item.grammar, grammar.isChoice, ![.input, .output, .namespaces].contains(kind),
      item.setting.name != "Timestamping", !CompoundValues.knows(item.setting.name),
      !isProtectedName(item)
    else { return nil }
    let all = grammar.choices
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
}
