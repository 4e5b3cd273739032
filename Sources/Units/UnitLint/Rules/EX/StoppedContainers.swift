import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX055
enum StoppedContainers {
  static let rule = Rule(
    "EX055", "stops-another-container", .warning,
    finds: "A service that starts a container under one name and stops one of another name.",
    why: "Its own container keeps running, and the other one may belong to another service.",
    example:
      "[Service]\nExecStart=/usr/bin/docker run --name web_app web:1\nExecStop=/usr/bin/docker stop web-app",
    instead:
      "[Service]\nExecStart=/usr/bin/docker run --name web-app web:1\nExecStop=/usr/bin/docker stop web-app")

  static let unitRule = UnitRule(
    rule,
    .command { item, report in
      guard item.key == .execStop, let stopped = operands(item.command).last else { return }
      let started = item.owner.commands(.execStart).prefix(LintChecks.maximum).compactMap(name)
      guard let own = started.first, started.count == 1, isComparable(own, stopped.text) else { return }
      // Beside its own container, a service may stop a helper.
      let named = item.owner.commands(.execStop).prefix(LintChecks.maximum).flatMap(\.arguments)
      guard !named.contains(where: { $0.text.trimmingPrefix("/") == own }) else { return }
      report.add(
        item.at(
          stopped, rule, "the service starts the container \(own), but stops \(item.written(stopped))",
          help: "use the same name in both commands"))
    })

  /// The usual options of `run` that take no value.
  private static let switches: Set = [
    "--detach", "--init", "--privileged", "--read-only", "--replace", "--rm", "-d", "-i", "-it", "-t",
  ]

  /// The arguments of a container engine after one of its commands.
  private static func arguments(of command: ExecCommand, after verbs: Set<String>) -> ArraySlice<
    UnitWords.Word
  > {
    guard ["docker", "podman"].contains(command.program.lastPathPart) else { return [] }
    let words = command.arguments.drop { $0.text == "container" }
    return words.first.map { verbs.contains($0.text) } == true ? words.dropFirst() : []
  }

  private static func name(_ command: ExecCommand) -> String? {
    let words = arguments(of: command, after: ["run"])
    // What follows the image is for the container's program.
    let options = zip([""] + words.map(\.text), words).prefix { former, word in
      let takesValue = former.hasPrefix("-") && !former.contains("=") && !switches.contains(former)
      return takesValue || word.text.first.map("-$".contains) == true
    }
    return options.map(\.1).option(named: "--name")?.value
  }

  private static func operands(_ command: ExecCommand) -> [UnitWords.Word] {
    let words = arguments(of: command, after: ["kill", "stop"])
    let withValue = ["--cidfile", "--filter", "--signal", "--time", "--timeout", "-f", "-s", "-t"]
    return zip([""] + words.map(\.text), words).filter { !withValue.contains($0) && !$1.text.hasPrefix("-") }
      .map(\.1)
  }

  /// Whether different texts are different names: no variable or tag, and the same specifiers.
  private static func isComparable(_ one: String, _ other: String) -> Bool {
    let specifiers = [one, other].map {
      $0.split(separator: "%", omittingEmptySubsequences: false).dropFirst().map(\.first)
    }
    return specifiers[0] == specifiers[1] && !(one + other).contains { "${<@".contains($0) }
  }
}
