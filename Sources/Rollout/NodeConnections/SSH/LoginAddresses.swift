internal import Host

/// The two ends of an ssh connection, as the node sees them.
public struct LoginAddresses: Sendable {
  public let client: String
  public let server: String
  public let serverPort: Int

  /// Reads the value of `SSH_CONNECTION`. The zone of a link-local address is dropped.
  init?(_ text: String) {
    let words = text.split(separator: " ").map { word in String(word.prefix { $0 != "%" }) }
    guard words.count == 4, let port = Int(words[3]) else { return nil }
    (client, server, serverPort) = (words[0], words[2], port)
  }
}

extension NodeShell {
  /// Asks a node between which addresses it is reached. Returns `nil` if its ssh server does not say.
  public func fetchLoginAddresses(on host: RemoteHost) async throws(ConnectionFailure) -> LoginAddresses? {
    // sudo would drop the variable.
    let result = try await step("echo \"connection $SSH_CONNECTION\"\n", on: host, asRoot: false)
    return AnswerLines(result.output).values["connection"].flatMap(LoginAddresses.init)
  }
}
