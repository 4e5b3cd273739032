internal import Diagnostics
internal import Digests
internal import Encodings
internal import Host
internal import NetbootEmission

/// A root on another host, behind the user's own ssh and `imagegen boot receive`.
struct RemoteRoot: RootAccess {
  private let host: String
  private let name: String
  private let ssh: HostDialogue

  /// - Parameter name: The root as it was typed.
  nonisolated(nonsending) init(host: String, directory: String, name: String) async throws(CommandFailure) {
    (self.host, self.name) = (host, name)
    do throws(HostError) {
      ssh = try HostDialogue([
        "ssh", "-T", "-o", "ServerAliveInterval=30", "--", host,
        "imagegen boot receive --to \(shellWord(directory))",
      ])
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message, help: "run `apt-get install openssh-client`")
    }
    let greeting: JSONValue = .object([
      "protocol": .integer(RootProtocol.version), "directory": .string(directory), "name": .string(name),
    ])
    _ = try await ask(greeting.asLine) { $0["protocol"] }
  }

  nonisolated(nonsending) func look(_ scope: RootView.Scope) async throws(CommandFailure) -> RootView {
    try await ask(JSONValue.object(["look": .string(scope.rawValue)]).asLine, RootView.init(json:))
  }

  nonisolated(nonsending) func read(_ file: StoredFile) async throws(CommandFailure) -> [UInt8] {
    _ = try await ask(JSONValue.object(["read": file.json]).asLine) {
      $0["size"]?.number == file.size ? true : nil
    }
    let bytes: [UInt8] = try await exchange(JSONValue.null.asLine, changes: false) { $0.count >= file.size }
    guard SHA256.digest(of: bytes) == file.digest else {
      throw CommandFailure(
        status: .environment, message: "\(file.path) is damaged in \(name)", help: "publish its nodes again")
    }
    return bytes
  }

  nonisolated(nonsending) func perform(_ action: RootAction, on nodes: [String])
    async throws(CommandFailure) -> RootOutcome
  {
    let request: JSONValue = .object(["perform": .string(action.rawValue), "nodes": .strings(nodes)])
    return try await ask(request.asLine, changes: true, RootOutcome.init(json:))
  }

  nonisolated(nonsending) func rollBack(to generation: Int) async throws(CommandFailure) -> RootOutcome {
    try await look(.orders).requireCapableServer(at: name)
    let request = JSONValue.object(["rollBackTo": .integer(generation)])
    return try await ask(request.asLine, changes: true, RootOutcome.init(json:))
  }

  nonisolated(nonsending) func withdraw(_ nonces: [String]) async throws(CommandFailure) {
    _ = try await ask(JSONValue.object(["withdraw": .strings(nonces)]).asLine, changes: true) {
      $0["withdrawn"]
    }
  }

  /// Names its machines, sends those that the root lacks, and then the files that it lacks.
  nonisolated(nonsending) func publish(_ edition: Edition, files: [String: DigestedBytes])
    async throws(CommandFailure) -> RootOutcome
  {
    let prints: [String] = edition.machines.map(\.fingerprint)
    let machines: [String: BootMachine] = Dictionary(zip(prints, edition.machines)) { $1 }
    let request: JSONValue = .object(["publish": edition.json, "machines": .strings(prints)])
    let lacking: [JSONValue] = try await ask(request.asLine) { $0.words("machines") { machines[$0]?.json } }
    var bytes: [UInt8] = []
    for path in try await ask(JSONValue.array(lacking).asLine, { $0.list("files", \.text) }) {
      guard let file = files[path] else {
        throw CommandFailure(
          status: .environment, message: "\(name) has lost a file that these nodes were published with",
          help: "run `\(imagegen: .publish, "--all", "--to", shellWord(name))`, and then this command again")
      }
      bytes += file.bytes
    }
    bytes += JSONValue.null.asLine
    return try await ask(bytes, changes: !edition.isTrial, RootOutcome.init(json:))
  }

  private nonisolated(nonsending) func ask<Answer>(
    _ request: [UInt8], changes: Bool = false, _ read: (JSONValue) -> Answer?
  ) async throws(CommandFailure) -> Answer {
    let line: [UInt8] = try await exchange(request, changes: changes) { $0.last == 10 }
    let json: JSONValue? = try? JSONReader.parse(line, limits: JSONLimits(bytes: 256 << 20, depth: 16))
    if let failure = json?["failure"].flatMap(CommandFailure.init(json:)) {
      throw CommandFailure(status: failure.status, message: "\(host): \(failure.message)", help: failure.help)
    }
    if let answer = json.flatMap(read) { return answer }
    throw CommandFailure(
      status: .environment,
      message: "\(host) does not answer as `imagegen boot receive` does: "
        + String(decoding: line.prefix(80), as: UTF8.self).debugDescription,
      help:
        "check that the account's shell prints nothing at a login, and that a forced command of this key is that one"
    )
  }

  /// - Parameter changes: Whether the root may have carried it out even if no answer comes.
  private nonisolated(nonsending) func exchange(
    _ request: [UInt8], changes: Bool, until isComplete: @escaping @Sendable ([UInt8]) -> Bool
  ) async throws(CommandFailure) -> [UInt8] {
    let answer: HostDialogue.Answer
    do throws(HostError) {
      answer = try await ssh.ask(request, seconds: 600 + request.count / 10_000) { output, _ in
        isComplete(output)
      }
    } catch {
      throw .environment(error)
    }
    guard !isComplete(answer.output) else { return answer.output }
    let said: String = String(decoding: answer.errors.filter { $0 >= 32 || $0 == 10 }, as: UTF8.self)
      .split(separator: "\n").suffix(4).joined(separator: "; ")
    let help: String =
      switch answer.status {
      case _ where changes:
        "the PXE directory has either all of the change or none; look at `\(imagegen: .bootList, "--to", shellWord(name))`"
      case 2, 126, 127:
        "install \(ToolVersion.name) on that host, in the PATH of an ssh command, and check the key's forced command"
      default: "nothing was changed; check that `ssh \(shellWord(host))` logs in, and run the command again"
      }
    throw CommandFailure(
      status: .environment,
      message: "the ssh connection to \(host) has failed" + (said.isEmpty ? "" : ": " + said),
      help: help)
  }
}
