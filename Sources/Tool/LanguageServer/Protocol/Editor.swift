internal import Diagnostics
internal import Encodings

/// What the editor can do, and what the server offers it.
struct Editor {
  let encoding: PositionEncoding
  let showsMarkdown: Bool
  let takesQuickFixes: Bool
  /// Whether it refuses an edit that was made for an earlier version of a text.
  let checksVersions: Bool
  private let watchesFiles: Bool

  /// - Parameter capabilities: Of the request `initialize`.
  init(_ capabilities: JSONValue) {
    let (document, workspace) = (capabilities["textDocument"], capabilities["workspace"])
    let encodings = capabilities["general"]?["positionEncodings"]?.elements ?? []
    encoding = encodings.compactMap { PositionEncoding(rawValue: $0.text ?? "") }.first ?? .utf16
    showsMarkdown = document?["hover"]?["contentFormat"]?.elements?.contains(.string("markdown")) ?? false
    takesQuickFixes = document?["codeAction"]?["codeActionLiteralSupport"] != nil
    checksVersions = workspace?["workspaceEdit"]?["documentChanges"] == .bool(true)
    watchesFiles = workspace?["didChangeWatchedFiles"]?["dynamicRegistration"] == .bool(true)
  }

  /// The result of `initialize`.
  var offer: JSONValue {
    let yes = JSONValue.bool(true)
    let wholeTexts = JSONValue.integer(1)
    let folders = JSONValue.object(["supported": yes, "changeNotifications": yes])
    let capabilities = JSONValue.object([
      "positionEncoding": .string(encoding.rawValue),
      "textDocumentSync": .object(["openClose": yes, "change": wholeTexts, "save": yes]),
      "hoverProvider": yes, "definitionProvider": yes,
      "completionProvider": .object(["triggerCharacters": .strings(["[", "=", "%"])]),
      "codeActionProvider": takesQuickFixes ? .object(["codeActionKinds": .strings([QuickFixes.kind])]) : nil,
      "workspace": .object(["workspaceFolders": folders]),
    ])
    let server = JSONValue.object(["name": .string("imagegen"), "version": .string(ToolVersion.number)])
    return .object(["capabilities": capabilities, "serverInfo": server])
  }

  /// Asks to be told when another program changes settings or profiles.
  var watchRequest: Message? {
    guard watchesFiles else { return nil }
    let watchers = ["**/*.yaml", "**/.*.yaml"].map { JSONValue.object(["globPattern": .string($0)]) }
    let registration = JSONValue.object([
      "id": .string("profiles"), "method": .string("workspace/didChangeWatchedFiles"),
      "registerOptions": .object(["watchers": .array(watchers)]),
    ])
    return .request(
      id: .string("watch"), method: "client/registerCapability",
      parameters: .object(["registrations": .array([registration])]))
  }
}
