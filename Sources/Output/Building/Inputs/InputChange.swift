public import Encodings
internal import NixEmission

/// What `pin` has done to an input.
public struct InputChange {
  private let name: String
  private let former: FlakeLock.Entry?
  private let next: FlakeLock.Entry?

  static func all(from former: FlakeLock, to next: FlakeLock) -> [InputChange] {
    Set(former.names + next.names).sorted().filter { former.content(of: $0) != next.content(of: $0) }
      .map { InputChange(name: $0, former: former[$0], next: next[$0]) }
  }

  public var text: String {
    let words = next?.words ?? "removed"
    guard let former else { return "\(name): \(words)" }
    return "\(name): \(former.words)"
      + (former.words == words ? ", locked again with its own inputs" : " -> \(words)")
  }

  public var json: JSONValue {
    .object([
      "input": .string(name), "former": former?.revision.map { .string($0) },
      "rev": next?.revision.map { .string($0) }, "nar-hash": next?.narHash.map { .string($0) },
      "last-modified": next?.lastModified.map { .integer($0) }, "removed": next == nil ? .bool(true) : nil,
    ])
  }
}
