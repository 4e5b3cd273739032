internal import Encodings
internal import Host

/// One run of a script through ssh.
struct ScriptCall: Sendable {
  let script: String
  var input: [UInt8] = []
  var seconds = 60
  var asRoot = true
  var listener: (@Sendable ([UInt8]) -> Void)?
  /// What follows `input`.
  var source: HostProgram.Source?
  var output = ScriptOutput()
  /// Whether the script leads a session, by which all its processes can be found.
  var leadsSession = false

  func run(on host: RemoteHost, options: [String]) async throws(ConnectionFailure) -> HostProgram.Result {
    // In braces, a script that was cut off on its way does not run at all.
    let text = "{\n\(ScriptOutput.announcement)\(NodeShell.path)\(script)\n}\n"
    // The shell reads the script up to its end, and leaves the rest to the commands in it. The login shell sees only these
    // words, which fish and tcsh read as sh does.
    var words = ["sh", "-c", "eval \"$(head -c \(text.utf8.count))\"", "imagegen"]
    if leadsSession { words = ["setsid", "--wait"] + words }
    if asRoot, host.needsSudo { words = ["sudo", "-n", "--"] + words }
    let result = try await LocalProgram.run(
      ["ssh"] + options + ["--", host.destination, words.map(shellWord).joined(separator: " ")],
      input: Array(text.utf8) + input, seconds: seconds, listener: listener, source: source, filter: output)
    guard output.process != nil else {
      throw ConnectionFailure(start: output.preamble, status: result.status)
    }
    // ssh(1) ends with 255 for its own failures, and with the command's status otherwise.
    guard result.status != 255 else { throw .silent("the connection was lost during a command") }
    return result
  }
}
