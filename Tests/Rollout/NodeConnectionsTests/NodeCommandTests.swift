import Host
import Testing

@testable import NodeConnections

/// Several commands in one script, with this machine's shell in place of a node's.
struct NodeCommandTests {
  private func run(_ commands: NodeCommand...) throws -> NodeCommand.Ending {
    let result = try HostProgram.run(
      ["sh", "-c", NodeCommand.script(of: commands, mark: "end ")], input: commands.flatMap(\.input))
    return NodeCommand.ending(of: commands, mark: "end ", result)
  }

  @Test func `each command has its own arguments, input and shell`() throws {
    let ending = try run(
      NodeCommand(script: "cat; a=1; exec printf %s \"$1\"", arguments: ["a 'b'"]),
      NodeCommand(script: "head -c 2; exit", input: Array("12".utf8)),
      NodeCommand(script: "printf %s \"$a$#\"; cat", input: Array("34".utf8)))
    #expect(ending.output == Array("a 'b'12034".utf8) && ending.index == 2 && ending.outcome.isDone)
  }

  @Test func `a failure ends them with its own words, unless the command is optional`() throws {
    let ending = try run(
      NodeCommand(script: "echo fine >&2"), NodeCommand(script: "printf full >&2; exit 1", isOptional: true),
      NodeCommand(script: "exit 7"), NodeCommand(script: "echo late"))
    #expect(ending.tolerated.map(\.message) == ["full"] && ending.output.isEmpty)
    #expect(ending.index == 2 && ending.outcome == NodeShell.Outcome(status: 7, message: "exit status 7"))
  }

  @Test func `a command that succeeds keeps its warnings about units`() throws {
    let lines: [String] = [
      #"{"level": "WARN", "message": "a.service stays", "subject": "a.service"}"#,
      #"{"level": "INFO", "message": "waiting", "subject": "a.service"}"#,
    ]
    let ending = try run(NodeCommand(script: #"printf '%s\n' "$@" >&2"#, arguments: lines))
    #expect(ending.outcome.warnings == ["a.service stays"])
  }

  @Test func `a shell that is killed has not done what it did not reach`() throws {
    let killed = NodeCommand(script: "kill -9 $$", isOptional: true)
    let ending = try run(NodeCommand(script: "true"), killed, NodeCommand(script: "true"))
    #expect(ending.index == 2 && !ending.outcome.isDone)
  }
}
