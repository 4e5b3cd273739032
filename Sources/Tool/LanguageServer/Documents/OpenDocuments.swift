internal import Encodings

/// The texts and folders that the editor has open.
struct OpenDocuments {
  private struct Buffer {
    let name: FileURI
    let version: Int?
    let text: EditorText
  }

  let encoding: PositionEncoding
  /// By URI, as the editor spells it.
  private var buffers: [String: Buffer] = [:]
  private var folders: Set<String>

  /// - Parameter parameters: Of the request `initialize`.
  init(_ parameters: JSONValue, _ encoding: PositionEncoding) {
    self.encoding = encoding
    let root = JSONValue.object(["uri": parameters["rootUri"]])
    folders = Self.paths(parameters["workspaceFolders"]?.elements ?? [root])
  }

  /// In order of URI, each where the file system has it now.
  var all: [Document] {
    buffers.sorted { $0.key < $1.key }.enumerated().map { number, entry in
      Document(
        uri: entry.key, version: entry.value.version, text: entry.value.text,
        place: DocumentPlace(entry.value.name, folders: folders, number: number))
    }
  }

  static func uri(in parameters: JSONValue) throws(Refusal) -> String {
    guard let uri = parameters["textDocument"]?["uri"]?.text else { throw .needs("textDocument.uri") }
    return uri
  }

  mutating func open(_ parameters: JSONValue) throws(Refusal) {
    guard let text = parameters["textDocument"]?["text"]?.text else { throw .needs("textDocument.text") }
    try take(text, parameters)
  }

  mutating func change(_ parameters: JSONValue) throws(Refusal) {
    guard let changes = parameters["contentChanges"]?.elements,
      changes.allSatisfy({ $0["text"]?.text != nil && ($0["range"] ?? .null) == .null })
    else { throw .needs("contentChanges with whole texts") }
    if let text = changes.last?["text"]?.text { try take(text, parameters) }
  }

  mutating func close(_ parameters: JSONValue) throws(Refusal) { buffers[try Self.uri(in: parameters)] = nil }

  mutating func changeFolders(_ parameters: JSONValue) {
    folders.subtract(Self.paths(parameters["event"]?["removed"]?.elements ?? []))
    folders.formUnion(Self.paths(parameters["event"]?["added"]?.elements ?? []))
  }

  private mutating func take(_ text: String, _ parameters: JSONValue) throws(Refusal) {
    let uri = try Self.uri(in: parameters)
    guard let name = FileURI(uri) else { throw .needs("a URI with a valid path in UTF-8") }
    buffers[uri] = Buffer(
      name: name, version: parameters["textDocument"]?["version"]?.number,
      text: EditorText(Array(text.utf8), encoding))
  }

  private static func paths(_ folders: [JSONValue]) -> Set<String> {
    Set(folders.compactMap { FileURI($0["uri"]?.text ?? "") }.filter(\.isLocal).map(\.path))
  }
}

/// A text that the editor has open.
struct Document {
  let uri: String
  let version: Int?
  var text: EditorText
  let place: DocumentPlace
}
