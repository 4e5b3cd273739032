public import Diagnostics
internal import Encodings
internal import Host

/// The life cycle of a language server (Language Server Protocol 3.17) on standard input and output.
public struct EditorServer {
  /// The milliseconds without a keystroke after which the rest of a large fleet is checked.
  private static let typingPause: Int32 = 300

  /// From `initialize` to `shutdown`.
  private var conversation: Conversation?
  private var isShutDown = false
  private var hasExited = false

  /// Serves until the editor says `exit` or closes the input. As the protocol demands, the status is 1 unless it has
  /// asked for `shutdown` before.
  public static func run() throws(CommandFailure) -> ExitStatus {
    var (server, stream) = (EditorServer(), MessageStream())
    while !server.hasExited {
      if let body = try stream.next() {
        let replies = server.take(body)
        try server.send(replies)
      } else if stream.hasEnded {
        break
      } else {
        // Only now, so that changes which have queued up are examined once.
        server.conversation?.updateFindings()
        try server.send([])
        if server.conversation?.hasProvisionalFindings == true, !HostStream.isInputReady(within: typingPause)
        {
          server.conversation?.completeFindings { HostStream.isInputReady }
          try server.send([])
        }
        try stream.wait()
      }
    }
    return server.isShutDown ? .done : .findings
  }

  private mutating func send(_ replies: [Message]) throws(CommandFailure) {
    for message in (conversation?.takeMessages() ?? []) + replies { try MessageStream.send(message.json) }
  }

  private mutating func take(_ body: MessageStream.Body) -> [Message] {
    let message: Message?
    do throws(Refusal) { message = try Message.read(body) } catch {
      // It may have been a change, and then the findings are those of an earlier text.
      return [.refusal(error)] + (conversation == nil ? [] : [.alert(error.message)])
    }
    switch message {
    case .request(let id, let method, let parameters):
      do throws(Refusal) { return [.result(id: id, try answer(method, parameters))] } catch {
        return [.refusal(Refusal(error.kind, error.message, id: id))]
      }
    case .notification(let method, let parameters):
      hasExited = method == "exit"
      do throws(Refusal) { try conversation?.hear(method, parameters) } catch {
        return [.alert("\(method): \(error.message)")]
      }
      return []
    case .result, .refusal, nil: return []
    }
  }

  private mutating func answer(_ method: String, _ parameters: JSONValue) throws(Refusal) -> JSONValue {
    guard !isShutDown else { throw Refusal(.invalidRequest, "the server is shut down") }
    switch (method, conversation == nil) {
    case ("initialize", true):
      let begun = try Conversation(parameters)
      conversation = begun
      return begun.editor.offer
    case ("initialize", false): throw Refusal(.invalidRequest, "the server is already initialised")
    case (_, true): throw Refusal(.notInitialized, "the first request must be initialize")
    case ("shutdown", false):
      (conversation, isShutDown) = (nil, true)
      return .null
    default: return try conversation?.answer(method, parameters) ?? .null
    }
  }
}
