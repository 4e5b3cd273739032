import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY051 finds paths of programs that look absolute, but that systemd cannot run. EX004 finds the plainly relative ones.
enum InvalidProgramPath {
  static let rule: Rule = .init(
    "SY051", "invalid-program-path", .error,
    finds: """
      A program whose path contains a variable or a quote, ends with a slash, or starts with a specifier that is \
      not a directory.
      """,
    why: "systemd refuses the unit. With a variable, the command fails, because only arguments are expanded.",
    example: "[Service]\nExecStart=%H/bin/serverd",
    instead: "[Service]\nExecStart=/opt/%H/bin/serverd",
    ignoreWhen: "The program's path really contains a dollar sign.")

  static let unitRule: UnitRule = .init(
    rule, traits: [.judgesValue],
    .command { item, report in
      guard let (problem, help) = problem(in: item.command), !item.command.runsInShell else { return }
      report.add(item.atProgram(rule, "the program '\(item.command.program)' \(problem)", help: help))
    })

  private static func problem(in command: ExecCommand) -> (problem: String, help: String)? {
    let bytes = command.program.utf8
    guard bytes.first == UInt8(ascii: "/") || bytes.first == UInt8(ascii: "%") else { return nil }
    if ValueReading.isRelativePath(command.program), bytes.contains(UInt8(ascii: "/")) {
      return ("is not an absolute path", "start the path with a slash, or with a directory such as %h")
    }
    if bytes.contains(where: { $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "'") }) {
      return ("contains a quote", "put quotes only around the program, or around a single argument")
    }
    if bytes.contains(UInt8(ascii: "$")) {
      return ("contains a variable", "write the path itself: systemd expands no variables here")
    }
    return bytes.last == UInt8(ascii: "/") ? ("is a directory", "add the program's file name") : nil
  }
}
