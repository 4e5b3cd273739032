public import Diagnostics
public import Encodings
public import FleetAccess
internal import FleetModel
internal import Host
public import Profiles
internal import RolloutPlanning

/// The operator's program that receives the result of a rollout: `rollout.after`.
public struct RolloutHook: Sendable {
  /// The exit status of a process that SIGKILL has ended.
  private static let killedStatus: Int32 = 128 + 9
  private static let maximumLineCount: Int = 20
  private static let maximumLineBytes: Int = 500

  private let fleet: Name
  /// The program's path as fleet.yaml states it.
  private let program: Sourced<String>
  private let arguments: [String]
  /// The directory of fleet.yaml, in which the hook runs.
  private let directory: String
  var timeoutSeconds: Int = 60

  private var path: String { program.value.hasPrefix("/") ? program.value : directory + "/" + program.value }

  /// Creates the hook that the fleet declares, or returns `nil` if it declares none.
  public init?(_ context: FleetContext) {
    let command = context.fleet.rolloutHook
    guard let program = command.first else { return nil }
    self.init(
      program, arguments: command.dropFirst().map(\.value), in: context.profiles.directory(of: program),
      of: context.fleet.name.value)
  }

  /// Creates a hook that runs `program` in `directory`, against which a relative path is also resolved.
  init(_ program: Sourced<String>, arguments: [String], in directory: String, of fleet: Name) {
    self.program = program
    self.arguments = arguments
    self.fleet = fleet
    self.directory = WorkingFolder().absolute((try? HostFile.resolved(directory)) ?? directory)
  }

  /// A finding if the hook's program is missing or not executable.
  public var executableFindings: Report {
    guard HostProgram.find(path) == nil else { return Report() }
    let isFile = (try? HostReader(path)) != nil
    return Report(
      Diagnostic(
        HookRules.unusable, "the hook `\(program.value)` is not \(isFile ? "executable" : "a file")",
        at: program.span,
        help: isFile
          ? "run `chmod +x \(shellWord(WorkingFolder().shown(path)))`"
          : "write a path relative to this file, or an absolute one; arguments need a list: [./notify, ops]"))
  }

  /// Runs the hook with `result` on its standard input, and logs the end of its output.
  ///
  /// A failure is returned as a warning, because it changes nothing on the nodes.
  public func run(with result: JSONValue, progress: ProgressLog) async -> Report {
    let stopwatch = Stopwatch()
    // timeout(1) gives the hook a process group of its own, and so ends the programs that it has started, too.
    let command =
      ["env", "--chdir", directory, "timeout", "--signal=KILL", "\(timeoutSeconds)", path] + arguments
    let process: HostProgram.Result
    do throws(HostError) {
      process = try await progress.whileWaiting(on: fleet, for: "the hook") { () async throws(HostError) in
        try await HostProgram.runAside(
          command, input: result.compact + [.newline], seconds: timeoutSeconds + 10)
      }
    } catch {
      return failureReport(reason: "failed: \(error.message)", output: [])
    }
    let lines = Self.lastLines(of: process)
    guard process.status != 0 else {
      for line in lines { progress.log("hook: | " + line) }
      return Report()
    }
    let hasTimedOut = process.status == Self.killedStatus && stopwatch.seconds >= timeoutSeconds
    let reason = hasTimedOut ? "did not end within \(timeoutSeconds) s" : "exited with \(process.status)"
    return failureReport(reason: reason, output: lines)
  }

  /// Returns the last lines of a process's output followed by its error output, with long lines cut short.
  private static func lastLines(of process: HostProgram.Result) -> [String] {
    let bytes = process.output + [UInt8.newline] + process.errors
    return bytes.split(separator: UInt8.newline).suffix(maximumLineCount).map { line in
      String(decoding: line.prefix(maximumLineBytes), as: UTF8.self)
    }
  }

  /// Returns a warning that says why the hook failed and quotes its output.
  private func failureReport(reason: String, output: [String]) -> Report {
    var finding = Diagnostic(
      HookRules.failed, "the hook `\(program.value)` \(reason)", at: nil,
      help: "correct the hook; its failure has changed nothing on the nodes")
    finding.quotation = output
    return Report(finding)
  }
}
