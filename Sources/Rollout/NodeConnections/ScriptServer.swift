internal import Encodings
internal import Host
internal import Synchronization

/// A root shell on a node that runs one script after the other. Each takes one round trip, where a session of its own takes
/// two, and another ssh, login shell and sudo.
final class ScriptServer: Sendable {
  private let ssh: HostDialogue
  /// Ends an answer. At random, as a script may print any file of the node.
  private let mark = "imagegen-script-ends-\(UInt64.random(in: .min ... .max))"
  /// The server's own script, until it is sent with the first request.
  private let opening: Mutex<[UInt8]?>

  /// - Parameter login: Makes the command line and the first input that run a script on the node.
  init(login: (ScriptCall) -> (words: [String], input: [UInt8])) throws(ConnectionFailure) {
    var call = ScriptCall(
      script: NodeShell.setting([ScriptOutput.mark + "0", mark]) + "\n" + Resource.serveScripts)
    call.isAnnounced = false
    let (words, input) = login(call)
    ssh = try LocalProgram.start(words)
    opening = Mutex(input)
  }

  var isRunning: Bool { ssh.isRunning }

  func run(_ call: ScriptCall) async throws(ConnectionFailure) -> HostProgram.Result {
    let first = opening.withLock { $0.take() }
    let script = Array(ScriptCall.whole(call.script).utf8)
    let sizes = Array("\(script.count) \(script.count + call.input.count)\n".utf8)
    let answer: HostDialogue.Answer
    do throws(HostError) {
      answer = try await ssh.ask(
        (first ?? []) + sizes + script + call.input, seconds: call.seconds, listener: call.listener,
        filter: call.output
      ) { [self] in end(of: $0) != nil && end(of: $1) != nil }
    } catch {
      throw LocalProgram.failure(error, of: "ssh", seconds: call.seconds)
    }
    if let output = end(of: answer.output), let errors = end(of: answer.errors) {
      return HostProgram.Result(
        status: output.status, output: Array(answer.output[..<output.index]),
        errors: Array(answer.errors[..<errors.index]))
    }
    guard first != nil, call.output.process == nil, let status = answer.status else { throw ScriptCall.loss }
    throw ConnectionFailure(start: call.output.preamble, status: status)
  }

  /// Where a stream of an answer ends, and the script's exit status; `nil` if more is to come.
  private func end(of stream: [UInt8]) -> (index: Int, status: Int32)? {
    let tail = stream.suffix(256)
    guard let found = tail.firstRange(of: Array("\n\(mark) ".utf8)),
      let last = tail[found.upperBound...].firstIndex(of: 10),
      let status = Int32(String(decoding: tail[found.upperBound..<last], as: UTF8.self))
    else { return nil }
    return (found.lowerBound, status)
  }
}
