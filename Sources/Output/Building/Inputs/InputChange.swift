internal import Digests
public import Encodings
internal import NixEmission

/// What `pin` has done to an input.
public struct InputChange {
  public let text: String
  public let json: JSONValue

  static func all(from former: FlakeLock, to next: FlakeLock) -> [InputChange] {
    Set(former.names + next.names).sorted().filter { former.content(of: $0) != next.content(of: $0) }
      .map { InputChange(name: $0, former: former[$0], next: next[$0]) }
  }

  init(image name: String, from former: SHA256Digest?, to next: SHA256Digest?) {
    let short = { (digest: SHA256Digest) -> String in "sha256:" + digest.description.prefix(12) }
    text = "\(name): " + (former.map { short($0) + " -> " } ?? "") + (next.map(short) ?? "removed")
    json = .object([
      "input": .string(name), "former": former.map { .string("sha256:\($0)") },
      "digest": next.map { .string("sha256:\($0)") }, "removed": next == nil ? .bool(true) : nil,
    ])
  }

  private init(name: String, former: FlakeLock.Entry?, next: FlakeLock.Entry?) {
    let words: String = next?.words ?? "removed"
    let change: String? = former.map {
      $0.words + ($0.words == words ? ", locked again with its own inputs" : " -> \(words)")
    }
    text = "\(name): \(change ?? words)"
    json = .object([
      "input": .string(name), "former": former?.revision.map { .string($0) },
      "rev": next?.revision.map { .string($0) }, "nar-hash": next?.narHash.map { .string($0) },
      "last-modified": next?.lastModified.map { .integer($0) }, "removed": next == nil ? .bool(true) : nil,
    ])
  }
}
