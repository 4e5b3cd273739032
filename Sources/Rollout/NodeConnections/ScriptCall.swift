internal import Encodings
internal import Host

/// One run of a script through ssh.
struct ScriptCall: Sendable {
  /// Gives the words that make a new session root's.
  typealias Sudo = @Sendable () async throws(ConnectionFailure) -> [String]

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
  /// Whether a `ScriptServer` runs it.
  var sharesSession = false
  /// Whether its output begins with the mark that `output` waits for.
  var isAnnounced = true
  /// Whether the script itself may end with 255.
  var keepsAnyStatus: Bool = false

  static let loss = ConnectionFailure.silent("the connection was lost during a command")

  /// In braces, a script that was cut off on its way does not run at all.
  static func whole(_ script: String) -> String { "{\n\(script)\n}\n" }

  /// The command line of ssh, and its input.
  ///
  /// - Parameter sudo: The words that make the script root's.
  func login(to host: RemoteHost, options: [String], sudo: [String] = []) -> (words: [String], input: [UInt8])
  {
    let text = Self.whole((isAnnounced ? ScriptOutput.announcement : "") + NodeShell.path + script)
    // The shell reads the script up to its end, and leaves the rest to the commands in it. The login shell sees only these
    // words, which fish and tcsh read as sh does.
    var words = ["sh", "-c", "eval \"$(head -c \(text.utf8.count))\"", "imagegen"]
    if leadsSession { words = ["setsid", "--wait"] + words }
    return (
      ["ssh"] + options + ["--", host.destination, (sudo + words).map(shellWord).joined(separator: " ")],
      Array(text.utf8) + input
    )
  }

  func run(on host: RemoteHost, options: [String], sudo: [String]) async throws(ConnectionFailure)
    -> HostProgram.Result
  {
    let (words, input) = login(to: host, options: options, sudo: sudo)
    let result = try await LocalProgram.run(
      words, input: input, seconds: seconds, listener: listener, source: source, filter: output)
    guard output.process != nil else {
      throw ConnectionFailure(start: output.preamble, status: result.status)
    }
    // ssh(1) ends with 255 for its own failures, and with the command's status otherwise.
    guard result.status == 255 else { return result }
    guard keepsAnyStatus,
      try await LocalProgram.run(["ssh"] + options + ["-O", "check", "--", host.destination]).status == 0
    else { throw Self.loss }
    return result
  }
}
