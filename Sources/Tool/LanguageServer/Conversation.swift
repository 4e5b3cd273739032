internal import Diagnostics
internal import Encodings

/// What an editor says and asks between `initialize` and `shutdown`.
struct Conversation {
  let editor: Editor
  private var documents: OpenDocuments
  private var findings = PublishedFindings()
  /// For the editor, in order.
  private var outbox: [Message] = []

  /// - Parameter parameters: Of the request `initialize`.
  init(_ parameters: JSONValue) throws(Refusal) {
    guard let capabilities = parameters["capabilities"], capabilities.members != nil else {
      throw .needs("capabilities")
    }
    editor = Editor(capabilities)
    documents = OpenDocuments(parameters, editor.encoding)
  }

  mutating func takeMessages() -> [Message] {
    defer { outbox = [] }
    return outbox
  }

  mutating func updateFindings() { outbox += findings.update(documents) }

  /// Whether the findings of some nodes are yet to follow the latest changes.
  var hasProvisionalFindings: Bool { findings.isProvisional }

  /// Brings all findings up to date, unless the editor sends more in the meantime.
  mutating func completeFindings(isInterrupted: () -> Bool) {
    outbox += findings.complete(documents, isInterrupted: isInterrupted)
  }

  /// Only notes what has changed: more changes may be waiting.
  mutating func hear(_ method: String, _ parameters: JSONValue) throws(Refusal) {
    switch method {
    case "initialized":
      if let request = editor.watchRequest { outbox.append(request) }
      return
    case "textDocument/didOpen": try documents.open(parameters)
    case "textDocument/didChange": try documents.change(parameters)
    case "textDocument/didClose": try documents.close(parameters)
    case "workspace/didChangeWorkspaceFolders": documents.changeFolders(parameters)
    case "textDocument/didSave", "workspace/didChangeWatchedFiles": break
    // The protocol has no answer to an unknown notification.
    default: return
    }
    findings.doubt(after: try? OpenDocuments.uri(in: parameters))
  }

  mutating func answer(_ method: String, _ parameters: JSONValue) throws(Refusal) -> JSONValue {
    switch method {
    case "textDocument/completion":
      guard let (around, offset) = try place(in: parameters) else { return .null }
      return Completion(around: around).answer(at: offset)
    case "textDocument/definition":
      guard let (around, offset) = try place(in: parameters) else { return .null }
      return Definition(around: around).answer(at: offset)
    case "textDocument/hover":
      guard let (around, offset) = try place(in: parameters) else { return .null }
      return Hover(around: around, editor: editor).answer(
        at: offset, findings: found(offset..<offset, around))
    case "textDocument/codeAction":
      guard let around = try surroundings(in: parameters), editor.takesQuickFixes else { return .null }
      let start = try around.document.text.offset(of: parameters["range"]?["start"])
      let end = try around.document.text.offset(of: parameters["range"]?["end"])
      if let kinds = parameters["context"]?["only"]?.elements, !kinds.contains(.string(QuickFixes.kind)) {
        return .null
      }
      return QuickFixes(around: around, editor: editor).answer(for: found(start..<max(start, end), around))
    default: throw Refusal(.unknownMethod, "no method named \(method.prefix(100))")
    }
  }

  /// `nil` for a text that is not open.
  private func surroundings(in parameters: JSONValue) throws(Refusal) -> Surroundings? {
    let uri = try OpenDocuments.uri(in: parameters)
    let all = documents.all
    return all.first { $0.uri == uri }.map { Surroundings(of: $0, among: all, editor.encoding) }
  }

  private func place(in parameters: JSONValue) throws(Refusal) -> (Surroundings, Int)? {
    guard let around = try surroundings(in: parameters) else { return nil }
    return (around, try around.document.text.offset(of: parameters["position"]))
  }

  private mutating func found(_ bytes: Range<Int>, _ around: Surroundings) -> [Finding] {
    updateFindings()
    return (findings.shown[around.document.uri] ?? []).filter { $0.touches(bytes) }
  }
}
