internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import ProgramSources

/// Runs the command of a build step, and leaves a copy of its output as the step's candidate.
struct CommandStep {
  let placed: PlacedStep
  let tell: @Sendable (String) -> Void

  /// The status with which the script says that the output is not there.
  private static let missing: Int32 = 97
  /// Keys and passwords of imagegen's own reach it in variables with this prefix.
  private static let shield: String = """
    for name in $(env | sed -n 's/^\\(IMAGEGEN_[A-Za-z0-9_]*\\)=.*/\\1/p'); do unset "$name"; done
    exec env "$@"
    """
  /// What git, ssh, sudo and shells say when they cannot ask, or have no key.
  private static let signsOfQuestion: [String] = [
    "/dev/tty", "terminal", "could not read username", "could not read password", "publickey",
    "host key verification",
  ]

  /// Runs a script without those variables, and without a terminal, so that a question fails instead of waiting.
  /// timeout(1) passes a signal on to all that the script has started.
  ///
  /// - Parameter environment: Arguments of env(1).
  static func words(running script: String, environment: [String] = []) -> [String] {
    ["sh", "-c", shield, "sh"] + environment + [
      "setsid", "--wait", "timeout", "1d", "sh", "-c", script, "sh",
    ]
  }

  func run() throws(CommandFailure) -> Report {
    let (step, tell): (BuildStep, @Sendable (String) -> Void) = (placed.step, self.tell)
    tell("building \(placed.title) for \(placed.kind)")
    let environment: [String] =
      (step.usesAgent ? [] : ["-u", "SSH_AUTH_SOCK", "-u", "SSH_AGENT_PID"]) + placed.variables
    let arguments: [String] = [
      step.output.value, placed.candidate, CheckoutState.keptDirectory, "\(Self.missing)",
    ]
    let result: HostProgram.Result
    do throws(HostError) {
      result = try HostProgram.run(
        Self.words(running: Resource.buildStep, environment: environment) + arguments + step.command,
        directory: step.directory, limit: 1 << 30, seconds: 86_400,
        listener: { tell("  " + String(decoding: $0, as: UTF8.self)) })
    } catch {
      throw .environment(error)
    }
    var report: Report = result.status == 0 ? Report() : Report(failure(result))
    for path in result.output.split(separator: 0) {
      report.add(
        Diagnostic(
          ShippingRules.keptFiles,
          "\(step.output.value) had files that no build step is known to have made; they are now in \(step.directory)/\(String(decoding: path, as: UTF8.self))",
          at: step.output.span, help: "take out what you need, and delete the rest"))
    }
    return report
  }

  private func failure(_ result: HostProgram.Result) -> Diagnostic {
    let step: BuildStep = placed.step
    guard result.status != Self.missing else {
      return Diagnostic(
        ShippingRules.failedBuild, "the build step of \(placed.title) has not left \(step.output.value)",
        at: step.output.span, help: "set `output` to what the command writes, relative to \(step.directory)")
    }
    let cause: String = Self.cause(in: result.errors)
    let hasAsked: Bool = Self.signsOfQuestion.contains { cause.lowercased().firstRange(of: $0) != nil }
    let key: String = step.usesAgent ? "add the key to your ssh agent" : "set `ssh-agent: true` in `build`"
    return Diagnostic(
      ShippingRules.failedBuild,
      "the build step of \(placed.title) exited with status \(result.status)"
        + (cause.isEmpty ? "" : ": " + cause),
      at: step.output.span,
      help: (hasAsked ? "\(key), or use a credential helper, as a step has no terminal to ask at; " : "")
        + advice)
  }

  /// The last lines, after the first that speak of an error: npm follows its cause with a page on its usage.
  private static func cause(in errors: [UInt8]) -> String {
    let lines: [String] = errors.split(separator: 10).suffix(1000).map {
      String(decoding: $0.prefix(200), as: UTF8.self)
    }
    let early: ArraySlice<String> = lines.dropLast(15).drop { line in
      !line.lowercased().split(whereSeparator: " :[".contains).contains { $0 == "error" || $0 == "err!" }
    }
    let gap: [String] = early.count > 8 ? ["…"] : []
    return (Array(early.prefix(8)) + gap + Array(lines.suffix(15))).joined(separator: " | ")
  }

  /// A help has one line, so a script of several cannot be shown in it.
  private var advice: String {
    let words: [String] = placed.step.command.map { $0.hasSuffix("\n") ? String($0.dropLast()) : $0 }
    let (directory, variables): (String, String) = (
      shellWord(placed.step.directory), placed.variables.joined(separator: " ")
    )
    guard !words.contains(where: { $0.contains("\n") }) else {
      return "make the lines of its `command` work in \(directory), with \(variables)"
    }
    return "make this work: cd \(directory) && \(variables) " + words.map(shellWord).joined(separator: " ")
  }
}
