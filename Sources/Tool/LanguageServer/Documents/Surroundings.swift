internal import Encodings
internal import Host
internal import Pipeline

/// Some bytes of a file, as the editor names them.
struct Location: Hashable {
  let uri: String
  /// Of an open text.
  let version: Int?
  let bytes: Range<Int>
  let range: JSONValue

  var json: JSONValue { .object(["uri": .string(uri), "range": range]) }
}

/// The files around an open text, with all open texts in place of those on the disk.
final class Surroundings {
  let document: Document
  private let others: [Document]
  private let encoding: PositionEncoding
  private var workspace: HostWorkspace
  /// By path without links: the open texts, and those that were read since.
  private var files: [String: (uri: String, version: Int?, text: EditorText)] = [:]

  init(of document: Document, among others: [Document], _ encoding: PositionEncoding) {
    self.document = document
    self.others = others
    self.encoding = encoding
    workspace = document.place.tree
    // Two texts may be of one file, through a link. The document's own is the last, and counts.
    for open in others + [document] where workspace.contains(open.place.path) {
      workspace.overlay(open.place.path, with: open.text.bytes)
      files[open.place.path] = (open.uri, open.version, open.text)
    }
  }

  /// The same if the document had another text.
  func with(_ bytes: [UInt8]) -> Surroundings {
    var changed = document
    changed.text = EditorText(bytes, encoding)
    return Surroundings(of: changed, among: others, encoding)
  }

  /// Whatever reads files runs in here.
  func enter<Value>(_ body: () -> Value) -> Value { workspace.enter(body) }

  /// `nil` if the file cannot be read.
  func location(_ bytes: Range<Int>, in path: String) -> Location? {
    let path = files[path] == nil ? HostFile.real(path) : path
    if files[path] == nil, let read = enter({ SourceFile.bytes(path) }) {
      files[path] = (document.place.uri(of: path), nil, EditorText(read, encoding, isFromDisk: true))
    }
    return files[path].map {
      Location(uri: $0.uri, version: $0.version, bytes: bytes, range: $0.text.range(of: bytes))
    }
  }

  /// In the document itself.
  func location(_ bytes: Range<Int>) -> Location {
    Location(
      uri: document.uri, version: document.version, bytes: bytes, range: document.text.range(of: bytes))
  }
}
