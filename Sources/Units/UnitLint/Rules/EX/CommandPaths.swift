import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX004, EX059
enum CommandPaths {
  static let rules = [unitRule, misspeltRule]

  static let rule = Rule(
    "EX004", "relative-program", .error,
    finds: "A command without a program, or whose program is a relative path or a variable.",
    why: """
      systemd refuses the unit: the program must be an absolute path or a file name without a directory, and \
      cannot contain variables.
      """,
    example: "[Service]\nExecStart=./server --port 80",
    instead: "[Service]\nExecStart=/opt/app/server --port 80")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .values(of: [.exec]) { item, report in
      guard !item.setting.value.isEmpty else { return }
      let value = item.setting.value.utf8
      // Nearly every command starts like this; the others are taken apart.
      if value.first == UInt8(ascii: "/"), !value.contains(UInt8(ascii: ";")) { return }
      for command in item.commands {
        let program = command.program
        let isVariable = program.utf8.first == UInt8(ascii: "$")
        guard program.isEmpty || isVariable || isRelative(program) else { continue }
        report.add(
          item.atValue(
            rule,
            program.isEmpty
              ? "the command has no program" : "the program '\(program)' is not an absolute path",
            command.programRange,
            help: isVariable
              ? "write the path itself: systemd expands no variables here"
              : "write an absolute path, or only the program's file name"))
      }
    })

  static let misspelt = Rule(
    "EX059", "misspelt-program-directory", .warning,
    finds: "A program in a misspelt standard directory, such as /user/bin or /usr/usr/share.",
    why: "No system has that directory, so the command fails.",
    example: "[Service]\nExecStart=/user/bin/serverd",
    instead: "[Service]\nExecStart=/usr/bin/serverd")

  static let misspeltRule = UnitRule(
    misspelt, traits: [.restsOnKeptWords],
    .command { item, report in
      let program = item.command.program
      guard program.hasPrefix("/u"), !program.isAtOrBelow("/usr/bin") else { return }
      let parts = program.split(separator: "/").map(String.init)
      guard parts.count > 2, let meant = meant(parts[0], parts[1]) else { return }
      report.add(
        item.atProgram(
          misspelt, "no system has a directory /\(parts[0])/\(parts[1])", help: "did you mean \(meant)?"))
    })

  private static func meant(_ first: String, _ second: String) -> String? {
    let known = ["bin", "lib", "libexec", "local", "sbin", "share"]
    if ["urs", "user", "ur", "us"].contains(first) { return known.contains(second) ? "/usr/" + second : nil }
    guard first == "usr", !known.contains(second), second != "locale" else { return nil }
    if second == "usr" { return "/usr" }
    return known.first { NameLikeness.isMisspelt(second, for: $0) }.map { "/usr/" + $0 }
  }

  private static func isRelative(_ program: String) -> Bool {
    let bytes = program.utf8
    if bytes.first == UInt8(ascii: "~") { return true }
    return bytes.first != UInt8(ascii: "/") && bytes.first != UInt8(ascii: "%")
      && bytes.contains(UInt8(ascii: "/"))
  }
}
