import Diagnostics
import SystemdUnits
import UnitGraphs

/// IN006, IN007, IN008, IN013, IN014, IN015, IN016, IN017
enum InstallSection {
  static let target = Rule(
    "IN006", "wanted-by-nothing", .error,
    finds:
      "A boot target in WantedBy=, RequiredBy= or UpheldBy= that does not exist, or a name without its suffix.",
    why: "Enabling the unit fails or creates a link with no effect, so the unit never starts.",
    example: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user",
    instead: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target")
  static let absent = Rule(
    "IN016", "wanted-by-absent-unit", .warning,
    finds: "A unit in WantedBy=, RequiredBy= or UpheldBy= that is missing, and is not a target of the boot.",
    why: "Enabling the unit creates a link with no effect, so the unit never starts.",
    example: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=database.service",
    instead:
      "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=database.service\n# database.service\n[Service]\nExecStart=/bin/a\n",
    ignoreWhen: "The other unit comes from a package that may be missing.")

  static let unusual = Rule(
    "IN007", "wanted-by-unusual-target", .warning,
    finds: "network-online.target or network.target in WantedBy= of an ordinary service.",
    why: "Everything that network-online.target wants delays all units that wait for the network.",
    example: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=network-online.target",
    instead: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The service itself detects whether the network is online.")
  static let general = Rule(
    "IN017", "wanted-by-general-target", .note,
    finds: """
      default.target or basic.target in WantedBy= of a service of the system, or a network target that it starts after.
      """,
    why: "The service also starts in a rescue boot, or not at all if nothing pulls the target in.",
    example: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=default.target",
    instead: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target")

  static let template = Rule(
    "IN008", "template-without-instance", .warning,
    finds: "A link in .wants or .requires that enables a template without an instance.",
    why: "systemd starts an instance that is named after the unit with the link.",
    example: "# multi-user.target.wants/a@.service -> ../a@.service\n" + instances,
    instead: "# multi-user.target.wants/a@main.service -> ../a@.service\n" + instances)

  private static let instances =
    "# a@.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nWantedBy=multi-user.target"

  static let empty = Rule(
    "IN013", "install-says-nothing", .note,
    finds: "An [Install] section without WantedBy=, RequiredBy=, UpheldBy=, Alias= or Also=.",
    why: "systemctl enable has no effect.",
    example: "# a@.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nDefaultInstance=main",
    instead: "# a@.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nDefaultInstance=main\n"
      + "WantedBy=multi-user.target")

  static let shutdown = Rule(
    "IN014", "started-at-shutdown", .warning,
    finds:
      "A service with default dependencies that shutdown.target, reboot.target or a similar target wants.",
    why:
      "By default a service conflicts with shutdown.target, so the shutdown stops it instead of starting it.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/a\n[Install]\nWantedBy=shutdown.target",
    instead:
      "[Unit]\nDefaultDependencies=no\nBefore=shutdown.target\n[Service]\nType=oneshot\nExecStart=/bin/a\n"
      + "[Install]\nWantedBy=shutdown.target")

  static let required = Rule(
    "IN015", "boot-requires-service", .note,
    finds: "A boot target in RequiredBy= of a service.",
    why: """
      If the service fails, the target fails too, and with it every unit that requires the target. For \
      sysinit.target that is nearly every service, including logins and ssh.
      """,
    example: "[Service]\nExecStart=/bin/a\n[Install]\nRequiredBy=multi-user.target",
    instead: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The machine must not boot without the service.")

  static let rules = [
    UnitRule(
      target, splits: [absent], traits: [.judgesValue],
      .settings(of: [.wantedBy, .requiredBy, .upheldBy], checkTarget)),
    UnitRule(
      unusual, splits: [general], .settings(of: [.wantedBy], checkUnusual)),
    UnitRule(
      template, .host(checkTemplates)),
    UnitRule(
      empty,
      .unit { item, report in
        let unit = item.unit
        guard item.isKnown, let index = unit.settings.firstIndex(where: { $0.section == .install }),
          ![SettingKey.wantedBy, .requiredBy, .upheldBy, .alias, .also].contains(where: {
            !unit.indices(of: $0).isEmpty
          })
        else { return }
        report.add(
          item.finding(
            empty, "[Install] does not define when to start the unit", at: index, help: "add WantedBy="))
      }),
    UnitRule(
      shutdown, traits: [.misses(.defaultDependencies)],
      .settings(of: [.wantedBy, .requiredBy]) { item, report in
        guard item.unit.name.type == .service, item.unit.flag(.defaultDependencies, true),
          let name = item.names.first(where: \.isShutdownTarget)
        else { return }
        let startsAtBoot = item.owner.words(.wantedBy).contains { !$0.word.isShutdownTarget }
        // Then the stop does the work.
        if startsAtBoot, item.unit.has(.execStop) { return }
        report.add(
          item.atWord(
            name, shutdown, "\(name) stops this service instead of starting it",
            help: """
              set DefaultDependencies=no and Before=shutdown.target, or use ExecStop= in a oneshot that \
              multi-user.target wants
              """))
      }),
    UnitRule(
      required,
      .settings(of: [.requiredBy]) { item, report in
        guard item.unit.name.type == .service else { return }
        let boot = [
          "multi-user.target", "graphical.target", "default.target", "basic.target", "sysinit.target",
        ]
        for name in item.names where boot.contains(name) {
          report.add(
            item.atWord(
              name, required, "if this service fails, so does \(name)", help: "use WantedBy=\(name)"))
        }
      }),
  ]

  @Sendable private static func checkTarget(_ item: SettingCase, _ report: inout Report) {
    for text in item.names {
      // With a specifier, only the host knows which unit it is.
      if text.utf8.contains(UInt8(ascii: "%")),
        Specifiers.sample(of: text).map({ UnitName($0) != nil }) ?? true
      {
        continue
      }
      guard let name = UnitName(text) else {
        let guess = MalformedDependency.proposal(for: text, item.context) ?? text + ".target"
        // Names between commas are several.
        let isTarget = UnitName(guess).map { item.context.mayExist($0) } ?? guess.contains(" ")
        let word = UnitWords.split(item.setting.value, .names).words.first { $0.text == text }
        report.add(
          item.atWord(
            text, target, "\(text) is not a unit name",
            help: isTarget ? "write \(guess)" : "add the suffix, such as .target",
            fix: isTarget ? word.flatMap { item.replacing($0.range, by: guess, .safe) } : nil))
        continue
      }
      guard !item.context.mayExist(name) else { continue }
      let meant = item.context.nearestUnit(to: name)
      let isOfSystem = item.context.stock.isOfSystemOnly(name)
      let usual = item.owner.runner.bootTarget
      // With a slip in the name of one of systemd's targets, the unit starts on no system.
      let isOfBoot: Bool =
        isOfSystem
        || item.context.stock.meant(by: name, in: item.context.set).map(item.context.stock.has) == true
      report.add(
        item.atWord(
          text, isOfBoot ? target : absent,
          isOfSystem
            ? "\(name) only exists in the system manager, so it never starts this user's unit"
            : "\(name) does not exist, so it never starts this unit",
          help: meant.map { "did you mean \($0)?" } ?? "use an existing unit, such as \(usual)"))
    }
  }

  @Sendable private static func checkUnusual(_ item: SettingCase, _ report: inout Report) {
    guard item.unit.name.type == .service, !item.context.isUser,
      item.unit.flag(.defaultDependencies, true)
    else { return }
    var ordered = item.unit.indices(of: .before).flatMap { item.unit.names(at: $0) }
    // What follows those who wait for the network adds to what the target waits for.
    if item.unit.indices(of: .after).contains(where: { index in
      item.unit.names(at: index).contains { $0.hasSuffix("-wait-online.service") }
    }) {
      ordered.append("network-online.target")
    }
    let runner = item.owner.runner
    // These two are what starts the units of a user.
    if runner != .system { ordered += ["default.target", "basic.target"] }
    for name in item.names where !ordered.contains(name) {
      guard ["network-online.target", "network.target", "default.target", "basic.target"].contains(name)
      else {
        continue
      }
      // These start the service in any boot but the smallest, and who starts after a target does not delay it.
      let isHarmless: Bool =
        ["default.target", "basic.target"].contains(name) || item.owner.lists(name, in: .after)
      report.add(
        item.atWord(
          name, isHarmless ? general : unusual, "\(name) is not meant to start ordinary services",
          help: "use WantedBy=\(runner.bootTarget)"))
    }
  }

  @Sendable private static func checkTemplates(_ context: LintContext, _ report: inout Report) {
    for link in context.set.links where link.dependency.isTemplate && context.isAsked(link.source) {
      guard !link.dependent.isTemplate, !link.dependent.isInstance else { continue }
      let made = link.dependency.instantiated(link.dependent.prefix)?.description ?? ""
      report.add(
        context.finding(
          template, "\(link.path) names no instance, so systemd starts \(made)", at: link.source,
          unit: link.dependent.description, help: "rename the link to include the instance"))
    }
  }
}
