internal import Encodings

/// A review for programs. New findings have the form that they have in every command's document.
extension Review {
  var json: [UInt8] {
    let isFinding = { (change: Change) in change.kind == .error || change.kind == .warning }
    let commit = { (commit: Revisions.Commit) in
      JSONValue.object(["name": .string(commit.name), "commit": .string(commit.id)])
    }
    let counts = Dictionary(uniqueKeysWithValues: counts.map { ($0.kind, $0.count) })
    let document = JSONValue.object([
      "version": .integer(1), "command": .string("review"), "base": commit(revisions.base),
      "head": revisions.head.map(commit), "comparedWith": .string(revisions.start),
      "diagnostics": .array(changes.filter(isFinding).map { .object($0.members) }),
      "changes": .array(changes.filter { !isFinding($0) }.map(\.json)),
      "passedOver": passedOver.isEmpty ? nil : .array(passedOver.map(\.facts)),
      "summary": .object(
        Change.Kind.allCases.map { JSONValue.Member($0.rawValue, .integer(counts[$0] ?? 0)) }),
    ])
    return Self.ascii(document.pretty)
  }

  /// Escapes keep the values, and keep controls and marks of direction away from a terminal.
  private static func ascii(_ text: [UInt8]) -> [UInt8] {
    guard text.contains(where: { $0 >= 0x7f }) else { return text }
    return String(decoding: text, as: UTF8.self).utf16.flatMap { unit -> [UInt8] in
      unit < 0x7f ? [UInt8(unit)] : Array(("\\u" + String(0x10000 + Int(unit), radix: 16).dropFirst()).utf8)
    }
  }
}

extension Change {
  fileprivate var members: [JSONValue.Member] {
    let places = JSONValue.object([
      "file": place.map { .string($0.file) }, "line": place?.line.map { .integer($0) },
      "nodes": .strings(ifAny: nodes),
    ])
    return (facts.members ?? []) + (places.members ?? [])
  }

  fileprivate var json: JSONValue {
    .object([.init("kind", .string(kind.rawValue)), .init("text", .string(line.text))] + members)
  }
}
