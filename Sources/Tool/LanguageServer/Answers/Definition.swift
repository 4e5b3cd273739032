internal import Encodings
internal import Host
internal import Profiles
internal import SystemdUnits
internal import UnitInspection

/// The file of the unit, Quadlet, netdev, service, role or node that a word names.
struct Definition {
  let around: Surroundings

  func answer(at offset: Int) -> JSONValue {
    let paths: [String] = around.enter { files(at: offset) }
    return .array(paths.compactMap { around.location(0..<0, in: $0)?.json })
  }

  private func files(at offset: Int) -> [String] {
    let (place, bytes) = (around.document.place, around.document.text.bytes)
    if let file = place.profile {
      return ProfileCursor(at: offset, in: bytes, of: file)?.definition.map { [$0] } ?? []
    }
    if let named = CompanionNeighbours(of: place.path, bytes: bytes)?.files(namedAt: offset), !named.isEmpty {
      return named
    }
    let neighbours = UnitNeighbours(of: place.path)
    guard let name = unit(at: UnitCursor(at: offset, in: bytes), neighbours) else { return [] }
    let beside = neighbours.files(of: name)
    return beside.isEmpty ? UnitNeighbours(of: place.tree.top).files(of: name) : beside
  }

  /// Anywhere else in a drop-in, it is the drop-in's unit.
  private func unit(at cursor: UnitCursor, _ neighbours: UnitNeighbours) -> UnitName? {
    guard case .value = cursor.part, cursor.takesUnits else {
      return neighbours.isDropIn ? neighbours.unit : nil
    }
    let word = String(decoding: around.document.text.bytes[cursor.word], as: UTF8.self)
    return UnitName(neighbours.unit.flatMap { Specifiers.expandNames(word, for: $0) } ?? word)
  }
}
