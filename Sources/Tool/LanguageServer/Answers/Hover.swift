internal import AllRules
internal import Diagnostics
internal import Encodings
internal import Profiles
internal import UnitInspection

/// The manuals for a place: of its findings' rules, then of its key or directive. None quotes the file.
struct Hover {
  let around: Surroundings
  let editor: Editor

  func answer(at offset: Int, findings: [Finding]) -> JSONValue {
    let codes = Set(findings.compactMap(\.code)).sorted()
    var pages = codes.compactMap { RuleCatalogue.rule($0.description) }.map { page(ManualEntry($0)) }
    var bytes = findings.first?.location.bytes
    let document = around.document
    if let file = document.place.profile {
      if let cursor = ProfileCursor(at: offset, in: document.text.bytes, of: file), let key = cursor.key {
        pages.append(page(ManualEntry(key)))
        bytes = cursor.bytes
      }
    } else {
      let cursor = UnitCursor(at: offset, in: document.text.bytes)
      if case .key = cursor.part, let manual = cursor.manual {
        pages.append(manual.text(asMarkdown: editor.showsMarkdown))
        bytes = cursor.word
      } else if case .key = cursor.part, let text = around.enter({ page(ofKeyAt: cursor) }) {
        pages.append(text)
        bytes = cursor.word
      }
    }
    guard let bytes, !pages.isEmpty else { return .null }
    let contents = JSONValue.object([
      "kind": .string(editor.showsMarkdown ? "markdown" : "plaintext"),
      "value": .string(pages.joined(separator: "\n\n---\n\n")),
    ])
    return .object(["contents": contents, "range": document.text.range(of: bytes)])
  }

  /// For a key of Podman or networkd.
  private func page(ofKeyAt cursor: UnitCursor) -> String? {
    guard let section = cursor.sectionName, let key = cursor.key,
      let file = CompanionNeighbours(of: around.document.place.path, bytes: around.document.text.bytes),
      file.keys(in: section)?.contains(key) == true
    else { return nil }
    let code = { (text: String) in editor.showsMarkdown ? "`\(text)`" : text }
    return "\(code(key + "=")) in \(code("[\(section)]"))\n\n\(file.manual)"
  }

  private func page(_ entry: ManualEntry) -> String { editor.showsMarkdown ? entry.markdown : entry.text }
}
