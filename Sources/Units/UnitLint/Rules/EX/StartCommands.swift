import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX006, EX007, EX008, EX064
enum StartCommands {
  static let rules = [severalRule, addedRule, noneRule]

  static let several = Rule(
    "EX006", "several-start-commands", .error,
    finds: "More than one ExecStart= in a service that is not Type=oneshot.",
    why: "systemd refuses the unit.",
    example: "[Service]\nExecStart=/bin/a\nExecStart=/bin/b",
    instead: "[Service]\nExecStartPre=/bin/a\nExecStart=/bin/b")

  static let added = Rule(
    "EX007", "drop-in-adds-start-command", .error,
    finds: "A drop-in that sets ExecStart= without resetting it first.",
    why: "It adds a second command instead of replacing the first, and systemd refuses a service with two.",
    example:
      "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/override.conf\n[Service]\nExecStart=/bin/b",
    instead:
      "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/override.conf\n[Service]\nExecStart=\nExecStart=/bin/b"
  )
  static let repeated = Rule(
    "EX064", "drop-in-repeats-start-command", .warning,
    finds: """
      A drop-in that runs the program of a unit that was not read, without resetting ExecStart= first.
      """,
    why: "It adds a second command, and systemd refuses the unit unless it is Type=oneshot.",
    example: "# web.service.d/x.conf\n[Service]\nExecStart=/bin/web --quiet",
    instead: "# web.service.d/x.conf\n[Service]\nExecStart=\nExecStart=/bin/web --quiet",
    ignoreWhen: "The unit is Type=oneshot.")

  static let none = Rule(
    "EX008", "no-start-command", .error,
    finds: "A service without the ExecStart= it needs.",
    why: "systemd refuses the unit.",
    example: "[Service]\nType=simple\nExecStop=/bin/true",
    instead: "[Service]\nType=simple\nExecStart=/bin/sleep infinity\nExecStop=/bin/true")

  static let severalRule = UnitRule(
    several,
    .unit { item, report in
      guard let second = item.surplusCommand, item.unit.fragment(of: second).isUnitFile else { return }
      report.add(
        item.finding(
          several, "only Type=oneshot may have a second ExecStart=", at: second,
          help: "move earlier commands to ExecStartPre=, or use Type=oneshot"))
    })

  static let addedRule = UnitRule(
    added, splits: [repeated],
    .unit { item, report in
      guard let second = item.surplusCommand, !item.unit.fragment(of: second).isUnitFile else { return }
      let fragment = item.unit.fragment(of: second)
      var fix: Fix?
      if let source = fragment.source, let assignment = item.unit.settings[second].assignment {
        let start = source.assignments[assignment].keyRange.lowerBound
        fix = Fix(.unsafe, [.init(source.span(start..<start), "ExecStart=" + source.lineBreak)])
      }
      report.add(
        item.finding(
          item.unit.hasFile ? added : repeated,
          "this adds a command to the unit instead of replacing the existing one", at: second,
          help: "add an empty ExecStart= line above it",
          fix: fix))
    })

  static let noneRule = UnitRule(
    none, traits: [.restsOnFileName(.dropIn)],
    .unit { item, report in
      let unit = item.unit
      guard unit.name.type == .service, unit.hasFile, unit.fragments.first?.isKnown == true,
        unit.indices(of: .execStart).isEmpty
      else { return }
      let hasAction = (unit.value(.successAction) ?? "none") != "none"
      let isOneshot = unit.value(.type) == "oneshot" || (unit.value(.type) == nil && !unit.has(.busName))
      let stays = unit.flag(.remainAfterExit, false) && !unit.indices(of: .execStop).isEmpty
      guard !(isOneshot && (stays || hasAction)) else { return }
      // Drop-ins may give each instance its command.
      let instances = item.context.instances[unit.name.description, default: []].compactMap { instance in
        unit.name.instantiated(instance).flatMap { item.context.set.index(of: $0.description) }
      }
      guard !instances.contains(where: { item.context.set.units[$0].has(.execStart) }) else { return }
      report.add(item.finding(none, "the service has no ExecStart=", help: "add ExecStart="))
    })
}

extension UnitFragment {
  /// Whether it is the unit's own file and no drop-in.
  var isUnitFile: Bool { !path.utf8.contains(UInt8(ascii: "/")) }

  /// Whether there was anything to read: a link to a file elsewhere may say what it likes.
  var isKnown: Bool { source.map { !$0.bytes.isEmpty } ?? true }
}

extension UnitCase {
  /// The second of two start commands, where there may be one only.
  fileprivate var surplusCommand: Int? {
    guard unit.name.type == .service, unit.value(.type) != "oneshot" else { return nil }
    let commands = unit.indices(of: .execStart)
    // Of a unit that nobody read the first command is in its own file, unless a drop-in resets it.
    if !unit.hasFile {
      let isReset = unit.settings.contains { $0.key == .execStart && $0.value.isEmpty }
      return isReset ? commands.dropFirst().first : commands.first(where: isDaemonAgain)
    }
    return commands.count > 1 ? commands[1] : nil
  }

  /// Whether a command runs the program that the unit is named after: then it was meant to replace the unit's own, and
  /// not to be one more step of a oneshot.
  private func isDaemonAgain(_ setting: Int) -> Bool {
    let program = unit.commands(at: setting).first?.program.lastPathPart ?? ""
    let name = unit.name.prefix
    // With its own stop command, it is a pair of steps.
    guard !commands(.execStop).contains(where: { $0.program.lastPathPart == program && program != name })
    else { return false }
    return program.utf8.count >= 3 && (program.hasPrefix(name) || name.hasPrefix(program))
  }
}
