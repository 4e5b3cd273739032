internal import Encodings
internal import Profiles
internal import SystemdUnits
internal import UnitInspection
internal import UnitLint

/// What may be written at a place. The editor filters by what has been typed.
struct Completion {
  /// The protocol's numbers, by which editors choose an icon.
  private enum Kind: Int {
    case specifier = 6
    case section = 9
    case key = 10
    case name = 17
    case choice = 20
  }

  private struct Item {
    let label: String
    let kind: Kind
    var detail: String?
    /// Written after the label.
    var ending = ""
  }

  let around: Surroundings

  func answer(at offset: Int) -> JSONValue {
    let (bytes, items) = around.enter { proposals(at: offset) }
    let range = around.document.text.range(of: bytes)
    return .array(
      items.map { item in
        let edit = JSONValue.object(["range": range, "newText": .string(item.label + item.ending)])
        return .object([
          "label": .string(item.label), "kind": .integer(item.kind.rawValue),
          "detail": item.detail.map(JSONValue.string), "textEdit": edit,
        ])
      })
  }

  private func proposals(at offset: Int) -> (Range<Int>, [Item]) {
    let bytes = around.document.text.bytes
    guard let file = around.document.place.profile else {
      let cursor = UnitCursor(at: offset, in: bytes)
      let companion = CompanionNeighbours(of: around.document.place.path, bytes: bytes)
      return (cursor.word, companion.flatMap { self.items(at: cursor, of: $0) } ?? self.items(at: cursor))
    }
    guard let found = ProfileProposals(at: offset, in: bytes, of: file) else { return (offset..<offset, []) }
    let items = found.words.map {
      Item(
        label: $0.text, kind: $0.summary == nil ? .choice : .key, detail: $0.summary,
        ending: found.needsColon ? ": " : "")
    }
    return (found.bytes, items)
  }

  /// `nil` where a Quadlet is like a unit.
  private func items(at cursor: UnitCursor, of file: CompanionNeighbours) -> [Item]? {
    let sections = file.sections.map { Item(label: "[\($0)]", kind: .section) }
    switch (cursor.part, cursor.sectionName) {
    case (.header, _): return sections
    case (.key, nil): return cursor.word.isEmpty ? sections : []
    case (.key(let hasEquals), let section?):
      return file.keys(in: section)?.map { Item(label: $0, kind: .key, ending: hasEquals ? "" : "=") }
    case (.value, let section?) where cursor.section == nil:
      return file.values(of: cursor.key ?? "", in: section).map { Item(label: $0, kind: .choice) }
    default: return nil
    }
  }

  private func items(at cursor: UnitCursor) -> [Item] {
    switch cursor.part {
    case .comment: return []
    case .header: return sections
    case .key(let hasEquals):
      guard let section = cursor.section else { return cursor.word.isEmpty ? sections : [] }
      return DirectiveCatalogue.standard.directives.filter {
        $0.sections.contains(section) && $0.until == nil
      }
      .map {
        Item(
          label: $0.name, kind: .key, detail: DirectiveManual($0, in: section).versions,
          ending: hasEquals ? "" : "=")
      }
    case .specifier:
      guard cursor.manual?.directive.choices.isEmpty == true else { return [] }
      return SpecifierMeanings.all.map { Item(label: "%\($0.letter)", kind: .specifier, detail: $0.meaning) }
    case .value where cursor.takesUnits:
      let neighbours = UnitNeighbours(of: around.document.place.path)
      let own = neighbours.names
      let stock = Set(neighbours.stockNames).subtracting(own).sorted()
      return own.filter { $0 != neighbours.unit?.description }.map { Item(label: $0, kind: .name) }
        + stock.map { Item(label: $0, kind: .name, detail: "comes with systemd") }
    case .value: return (cursor.manual?.directive.choices ?? []).map { Item(label: $0, kind: .choice) }
    }
  }

  private var sections: [Item] {
    guard let type = UnitNeighbours(of: around.document.place.path).type else { return [] }
    let sections: [UnitSection?] = [.unit, UnitSection(of: type), .install]
    return sections.compactMap { $0 }.map { Item(label: "[\($0.rawValue)]", kind: .section) }
  }
}
