internal import Bundles
internal import Host

/// A step of a rollout, as a value: several of them can reach a node together, in one round trip.
public struct NodeCommand: Sendable {
  /// How far some commands got.
  public struct Ending: Sendable {
    /// The place of the command that has failed, or else of the last one. Optional ones do not count.
    public fileprivate(set) var index: Int = 0
    /// That of this command.
    public fileprivate(set) var outcome: NodeShell.Outcome
    /// Those of the optional commands that have failed.
    public fileprivate(set) var tolerated: [NodeShell.Outcome] = []
    /// What all have printed.
    let output: [UInt8]
  }

  let script: String
  var arguments: [String] = []
  /// It must read all of it, and no more, if another command with input follows.
  var input: [UInt8] = []
  var seconds: Int = 60
  /// Whether the next command runs even if it fails.
  var isOptional: Bool = false

  /// Runs it in a shell of its own, and then writes a line `MARK STATUS` to standard error.
  private func text(mark: String) -> String {
    let done: String = [ExitCode.done, .waived].map { "\($0.rawValue)" }.joined(separator: " | ")
    return """
      (
      \(NodeShell.setting(arguments))
      \(script)
      )\(input.isEmpty ? " </dev/null" : "")
      imagegen_status=$?
      printf '\\n%s\\n' "\(mark)$imagegen_status" >&2
      \(isOptional ? "" : "case $imagegen_status in \(done)) ;; *) exit 0 ;; esac")

      """
  }

  static func script(of commands: [NodeCommand], mark: String) -> String {
    commands.map { $0.text(mark: mark) }.joined()
  }

  /// The exit status in a mark's line; `nil` for another line.
  static func status(in line: [UInt8], mark: String) -> Int32? {
    line.starts(with: mark.utf8)
      ? Int32(String(decoding: line.dropFirst(mark.utf8.count), as: UTF8.self)) : nil
  }

  static func ending(of commands: [NodeCommand], mark: String, _ result: HostProgram.Result) -> Ending {
    var ending: Ending = Ending(outcome: NodeShell.Outcome(), output: result.output)
    var (index, log): (Int, [[UInt8]]) = (0, [])
    for line in result.errors.split(separator: 10).map({ Array($0) }) where index < commands.count {
      guard let status = status(in: line, mark: mark) else {
        log.append(line)
        continue
      }
      let outcome: NodeShell.Outcome = NodeShell.Outcome(status: status, log: log)
      if commands[index].isOptional {
        if !outcome.isDone { ending.tolerated.append(outcome) }
      } else {
        (ending.index, ending.outcome) = (index, outcome)
        guard outcome.isDone else { return ending }
      }
      (index, log) = (index + 1, [])
    }
    // The shell around them was killed.
    if let due = commands.indices.dropFirst(index).first(where: { !commands[$0].isOptional }) {
      (ending.index, ending.outcome) = (due, NodeShell.Outcome(status: max(1, result.status), log: log))
    }
    return ending
  }
}

extension NodeShell {
  public func run(_ one: NodeCommand, on host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    try await command(one.script, one.arguments, input: one.input, on: host, seconds: one.seconds)
  }

  /// Runs commands one after the other, up to the first that fails.
  ///
  /// - Parameter ended: Takes the exit status of each as it arrives, which is all that is known if the connection is then lost.
  public func run(
    _ commands: [NodeCommand], on host: RemoteHost, asRoot: Bool = true,
    ended: (@Sendable (Outcome) -> Void)? = nil
  ) async throws(ConnectionFailure) -> NodeCommand.Ending {
    // At random, as a command may print any file of the node.
    let mark: String = "imagegen-command-ends-\(UInt64.random(in: .min ... .max)) "
    let result: HostProgram.Result = try await step(
      NodeCommand.script(of: commands, mark: mark), input: commands.flatMap(\.input), on: host,
      seconds: commands.reduce(0) { $0 + $1.seconds }, asRoot: asRoot
    ) { line in
      if let status = NodeCommand.status(in: line, mark: mark) { ended?(Outcome(status: status)) }
    }
    return NodeCommand.ending(of: commands, mark: mark, result)
  }
}
