public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
public import Pipeline
internal import Profiles

/// Runs the build steps that some nodes need, each once for all nodes of a kind.
public struct BuildSteps {
  private let part: FleetSelection.Part
  private let settings: BuildSettings

  /// The status with which the script says that the output is not there.
  private static let missing: Int32 = 97
  /// npm, cargo and make end with several lines that do not name the cause.
  private static let quotedLines: Int = 15
  /// Keys and passwords of imagegen's own reach it in variables with this prefix.
  private static let script: String = """
    for name in $(env | sed -n 's/^\\(IMAGEGEN_[A-Za-z0-9_]*\\)=.*/\\1/p'); do unset "$name"; done
    exec env "$@"
    """
  /// Runs the words that follow as env(1) does, without those variables.
  static let shielded: [String] = ["sh", "-c", script, "sh"]

  public init(part: FleetSelection.Part, settings: BuildSettings) {
    (self.part, self.settings) = (part, settings)
  }

  /// Stops at the first that fails.
  public func run() throws(CommandFailure) -> Report {
    guard let outputs = part.context.builtOutputs, let mode = settings.steps else { return Report() }
    let outline: FleetContext = part.context.withoutFileContents
    var (report, seen): (Report, Set<String>) = (Report(), [])
    for name in part.nodes {
      let resolved: Checked<ResolvedNode> = FleetLoading.node(name, in: outline)
      // The build says what is wrong.
      guard let node = resolved.value?.node, !resolved.report.hasErrors, !part.context.shipping.hasErrors
      else { continue }
      guard node.outputs.contains(.bundle) else { continue }
      try pinImages(of: node)
      for step in try outputs.steps(of: node) where seen.insert(step.place).inserted {
        do throws(HostError) {
          if mode == .outdated, try HostFile.status(step.place) != nil { continue }
          try HostFile.makeDirectories(outputs.root, mode: 0o755)
          try HostFolder(outputs.root).replace(".gitignore", with: Array("*\n".utf8), mode: 0o644)
          if step.step.image == nil { report = try run(step) }
        } catch {
          throw .environment(error)
        }
        if let image = step.step.image {
          report = try ImageStep(placed: step, source: image, tell: settings.tell).run()
        }
        if report.hasErrors { return report }
      }
    }
    return report
  }

  /// Those that have no pin yet.
  private func pinImages(of node: Node) throws(CommandFailure) {
    let pinning: ImagePinning = ImagePinning(node, of: part.context.profiles)
    guard !pinning.services.isEmpty else { return }
    let outcome: InputPinning.Outcome = try pinning.run(moving: [], tell: settings.tell)
    for change in outcome.changes { settings.tell("pinned " + change.text) }
    for path in outcome.written {
      settings.tell("updated \(path); commit it, so that every checkout gets this image")
    }
  }

  private func run(_ placed: PlacedStep) throws(HostError) -> Report {
    let (step, tell): (BuildStep, @Sendable (String) -> Void) = (placed.step, settings.tell)
    let tracked: [String]
    do throws(Git.Failure) {
      tracked = try Git(directory: step.directory).records([
        "ls-files", "-z", "--", ":(literal)" + step.output.value,
      ])
    } catch {
      return Report(
        Diagnostic(
          ShippingRules.failedBuild,
          "git cannot say whether it tracks \(step.output.value): \(error.message)",
          at: step.output.span, help: "make `git -C \(shellWord(step.directory)) ls-files` work"))
    }
    guard tracked.isEmpty else {
      return Report(
        Diagnostic(
          ShippingRules.failedBuild,
          "git tracks \(step.output.value), which the build step of \(placed.title) would replace",
          at: step.output.span,
          help:
            "correct `output`; or, if the step makes all of it, run `git rm -r --cached \(shellWord(WorkingFolder().shown(step.directory + "/" + step.output.value)))` and name it in .gitignore"
        ))
    }
    tell("building \(placed.title) for \(placed.kind)")
    // timeout(1) passes a signal on to all that the step has started.
    let words: [String] =
      Self.shielded
      + (step.usesAgent ? [] : ["-u", "SSH_AUTH_SOCK", "-u", "SSH_AGENT_PID"]) + placed.variables
      + [
        "timeout", "1d", "sh", "-c", Resource.buildStep, "sh", step.output.value, placed.place,
        "\(Self.missing)",
      ] + step.command
    let result: HostProgram.Result = try HostProgram.run(
      words, directory: step.directory, limit: 1 << 30, seconds: 86_400,
      listener: { tell("  " + String(decoding: $0, as: UTF8.self)) })
    guard result.status != 0 else { return Report() }
    guard result.status != Self.missing else {
      return Report(
        Diagnostic(
          ShippingRules.failedBuild, "the build step of \(placed.title) has not left \(step.output.value)",
          at: step.output.span,
          help: "set `output` to what the command writes, relative to \(step.directory)"))
    }
    let last: [String] = result.errors.split(separator: 10).suffix(Self.quotedLines).map {
      String(decoding: $0.prefix(200), as: UTF8.self)
    }
    return Report(
      Diagnostic(
        ShippingRules.failedBuild,
        "the build step of \(placed.title) exited with status \(result.status)"
          + (last.isEmpty ? "" : ": " + last.joined(separator: " | ")), at: step.output.span,
        help: Self.advice(for: placed)
      ))
  }

  /// A help has one line, so a script of several cannot be shown in it.
  private static func advice(for placed: PlacedStep) -> String {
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
