public import FleetAccess
public import Diagnostics
public import Encodings
internal import FleetModel
internal import Host
public import Profiles
internal import RolloutPlanning

/// The operator's program that gets the result of a rollout: `rollout.after`.
public struct RolloutHook: Sendable {
  private let fleet: Name
  private let written: Sourced<String>
  private let arguments: [String]
  /// That of fleet.yaml, where it runs.
  private let directory: String
  /// How long it may take.
  var timeoutSeconds = 60

  private var path: String { written.value.hasPrefix("/") ? written.value : directory + "/" + written.value }

  /// `nil` for a fleet without a hook.
  public init?(_ context: FleetContext) {
    let words = context.fleet.rolloutHook
    guard let program = words.first else { return nil }
    self.init(
      program, arguments: words.dropFirst().map(\.value), in: context.profiles.directory(of: program),
      of: context.fleet.name.value)
  }

  init(_ program: Sourced<String>, arguments: [String], in directory: String, of fleet: Name) {
    (written, self.arguments, self.fleet) = (program, arguments, fleet)
    self.directory = WorkingFolder().absolute((try? HostFile.resolved(directory)) ?? directory)
  }

  /// Says if it cannot run.
  public var executableFindings: Report {
    guard HostProgram.find(path) == nil else { return Report() }
    let isFile = (try? HostReader(path)) != nil
    return Report(
      Diagnostic(
        HookRules.unusable, "the hook `\(written.value)` is not \(isFile ? "executable" : "a file")",
        at: written.span,
        help: isFile
          ? "run `chmod +x \(shellWord(WorkingFolder().shown(path)))`"
          : "write a path relative to this file, or an absolute one; arguments need a list: [./notify, ops]"))
  }

  /// Gives it the result. A failure is a warning: the nodes are as they are.
  public func run(with result: JSONValue, progress: ProgressLog) async -> Report {
    let clock = Stopwatch()
    // timeout(1) gives the hook a process group of its own, and so ends the programs that it has started, too.
    let words =
      ["env", "--chdir", directory, "timeout", "--signal=KILL", "\(timeoutSeconds)", path] + arguments
    let ended: HostProgram.Result
    do throws(HostError) {
      ended = try await progress.whileWaiting(on: fleet, for: "the hook") { () async throws(HostError) in
        try await HostProgram.runAside(words, input: result.compact + [10], seconds: timeoutSeconds + 10)
      }
    } catch {
      return failure("failed: \(error.message)", [])
    }
    let lines = (ended.output + [10] + ended.errors).split(separator: 10).suffix(20).map {
      String(decoding: $0.prefix(500), as: UTF8.self)
    }
    guard ended.status != 0 else {
      for line in lines { progress.log("hook: | " + line) }
      return Report()
    }
    return failure(
      ended.status == 128 + 9 && clock.seconds >= timeoutSeconds
        ? "did not end within \(timeoutSeconds) s" : "exited with \(ended.status)", lines)
  }

  private func failure(_ text: String, _ output: [String]) -> Report {
    var finding = Diagnostic(
      HookRules.failed, "the hook `\(written.value)` \(text)", at: nil,
      help: "correct the hook; its failure has changed nothing on the nodes")
    finding.quotation = output
    return Report(finding)
  }
}
