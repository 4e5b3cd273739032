internal import InstallerCalls

/// A question of the DNS by datagram (RFC 1035, RFC 2782), and reading what comes back, which is anybody's.
struct DNSQuery {
  /// What is asked for.
  enum RecordType: Int {
    case address = 1
    case service = 33
  }

  /// A record of an answer.
  struct Record {
    /// An address; of a service, its target.
    var text: String
    var priority = 0
    var weight = 0
    var port = 0
  }

  private let labels: [[UInt8]]
  private let kind: RecordType

  /// A name that cannot be one has no labels, and is not asked for.
  init(_ name: String, _ kind: RecordType) {
    var parts = name.utf8.split(separator: 46, omittingEmptySubsequences: false).map { Array($0) }
    if parts.last?.isEmpty == true { parts.removeLast() }
    let fits = parts.allSatisfy { (1...63).contains($0.count) } && name.utf8.count <= 253
    labels = fits ? parts : []
    self.kind = kind
  }

  /// The records that a server gives; `nil` when it gives no answer.
  func ask(_ calls: any InstallerCalls, _ server: String, port: Int, milliseconds: Int) -> [Record]? {
    guard !labels.isEmpty else { return nil }
    let number = calls.random()
    var query: [UInt8] = [UInt8(truncatingIfNeeded: number >> 8), UInt8(truncatingIfNeeded: number)]
    // A standard question that may be passed on; one question.
    query += [1, 0, 0, 1, 0, 0, 0, 0, 0, 0]
    for label in labels { query += [UInt8(label.count)] + label }
    query += [0, 0, UInt8(kind.rawValue), 0, 1]
    // The records of a large cluster do not fit into 512 bytes: says that 4096 may come (RFC 6891).
    var long = query + [0, 0, 41, 0x10, 0, 0, 0, 0, 0, 0, 0]
    long[11] = 1
    // A datagram may be lost, and an old server may not know the long form: asked again, as any client would.
    for question in kind == .service ? [long, query] : [query, query] {
      let answer = calls.exchange(server, port: port, question, limit: 4096, milliseconds: milliseconds / 2)
      if let records = Self.parseResponse(answer, to: query, type: kind) { return records }
    }
    return nil
  }

  /// Reads an answer to a question: its number, no error, and the records of the kind.
  static func parseResponse(_ answer: [UInt8], to query: [UInt8], type kind: RecordType) -> [Record]? {
    guard answer.count >= query.count, answer.prefix(2).elementsEqual(query.prefix(2)), answer[2] & 0x80 != 0
    else {
      return nil
    }
    // No such name is an answer as well.
    if answer[3] & 15 == 3 { return [] }
    guard answer[3] & 15 == 0, answer[12..<query.count].elementsEqual(query[12...]) else { return nil }
    var records: [Record] = []
    var offset = query.count
    // Of an answer that did not fit, what is there counts.
    let isCut = answer[2] & 2 != 0
    for _ in 0..<min(64, number(answer, 6)) {
      guard let (_, after) = name(answer, offset), after + 10 <= answer.count else {
        return isCut ? records : nil
      }
      let (type, length) = (number(answer, after), number(answer, after + 8))
      let start = after + 10
      guard start + length <= answer.count else { return isCut ? records : nil }
      offset = start + length
      guard type == kind.rawValue else { continue }
      switch kind {
      case .address:
        guard length == 4 else { return nil }
        records.append(Record(text: answer[start..<offset].map { "\($0)" }.joined(separator: ".")))
      case .service:
        guard length >= 7, let (target, _) = name(answer, start + 6) else { return nil }
        records.append(
          Record(
            text: target, priority: number(answer, start), weight: number(answer, start + 2),
            port: number(answer, start + 4)))
      }
    }
    return records
  }

  private static func number(_ bytes: [UInt8], _ offset: Int) -> Int {
    Int(bytes[offset]) << 8 | Int(bytes[offset + 1])
  }

  /// A name and where it ends; pointers are followed backwards only, so that none goes round.
  private static func name(_ bytes: [UInt8], _ from: Int) -> (text: String, end: Int)? {
    var parts: [String] = []
    var (offset, end, length) = (from, -1, 0)
    var earliest = from
    while true {
      guard offset < bytes.count else { return nil }
      let size = Int(bytes[offset])
      if size == 0 {
        return (parts.joined(separator: "."), end >= 0 ? end : offset + 1)
      }
      if size & 0xc0 == 0xc0 {
        guard offset + 1 < bytes.count else { return nil }
        let target = number(bytes, offset) & 0x3fff
        guard target < earliest else { return nil }
        if end < 0 { end = offset + 2 }
        (earliest, offset) = (target, target)
        continue
      }
      guard size < 64, offset + 1 + size <= bytes.count else { return nil }
      length += size + 1
      guard length <= 255 else { return nil }
      parts.append(String(decoding: bytes[(offset + 1)...(offset + size)], as: UTF8.self))
      offset += 1 + size
    }
  }
}
