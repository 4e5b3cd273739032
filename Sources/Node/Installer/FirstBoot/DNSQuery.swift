internal import InstallerCalls

/// A DNS query over UDP (RFC 1035, RFC 2782). Responses are parsed as untrusted input.
struct DNSQuery {
  enum RecordType: Int {
    /// An A record.
    case address = 1
    /// An SRV record.
    case service = 33
  }

  /// A record of a response. Only SRV records have a priority, a weight and a port.
  struct Record {
    /// The IPv4 address of an A record, or the target of an SRV record.
    var host: String
    var priority: Int = 0
    var weight: Int = 0
    var port: Int = 0
  }

  /// The layout of a message header (RFC 1035, 4.1.1).
  private enum Header {
    static let size: Int = 12
    static let idSize: Int = 2
    static let flagsOffset: Int = 2
    static let responseCodeOffset: Int = 3
    static let answerCountOffset: Int = 6
    static let additionalCountOffset: Int = 10

    static let responseFlag: UInt8 = 0x80
    static let truncationFlag: UInt8 = 0x02
    static let recursionDesiredFlag: UInt8 = 0x01
    static let responseCodeMask: UInt8 = 0x0f
    static let noSuchNameCode: UInt8 = 3
  }

  private static let labelLengthLimit: Int = 63
  private static let nameLengthLimit: Int = 253
  private static let encodedNameLengthLimit: Int = 255
  private static let responseSizeLimit: Int = 4096
  private static let recordCountLimit: Int = 64
  /// The size of the type, class, time to live and data length that follow a record's name.
  private static let recordFieldsSize: Int = 10
  private static let internetClass: UInt8 = 1
  private static let optRecordType: UInt8 = 41
  private static let pointerFlags: Int = 0xc0
  private static let pointerOffsetMask: Int = 0x3fff

  /// The labels of the name, or none if the name is invalid.
  private let labels: [[UInt8]]
  private let type: RecordType

  init(name: String, type: RecordType) {
    var labels = name.utf8.split(separator: ASCII.dot, omittingEmptySubsequences: false).map { Array($0) }
    if labels.last?.isEmpty == true { labels.removeLast() }
    let hasValidLabels = labels.allSatisfy { (1...Self.labelLengthLimit).contains($0.count) }
    self.labels = hasValidLabels && name.utf8.count <= Self.nameLengthLimit ? labels : []
    self.type = type
  }

  // MARK: Sending

  /// Queries a server and returns its records, or `nil` if the name is invalid or no valid response arrives.
  func send(
    to server: String, port: Int, timeoutMilliseconds: Int, using calls: any InstallerCalls
  ) -> [Record]? {
    guard !labels.isEmpty else { return nil }
    let query = encoded(id: UInt16(truncatingIfNeeded: calls.random()))
    // The SRV records of a large cluster do not fit into 512 bytes.
    let firstDatagram = type == .service ? Self.addingEDNSRecord(to: query) : query
    // A datagram may be lost, and an old server may not know EDNS, so the plain query is sent as a second attempt.
    for datagram in [firstDatagram, query] {
      let response = calls.exchange(
        server, port: port, datagram, limit: Self.responseSizeLimit, milliseconds: timeoutMilliseconds / 2)
      if let records = Self.parseResponse(response, to: query, type: type) { return records }
    }
    return nil
  }

  /// Returns the wire format of a standard recursive query with one question.
  private func encoded(id: UInt16) -> [UInt8] {
    var query = [UInt8(truncatingIfNeeded: id >> 8), UInt8(truncatingIfNeeded: id)]
    query += [Header.recursionDesiredFlag, 0, 0, 1, 0, 0, 0, 0, 0, 0]
    for label in labels { query += [UInt8(label.count)] + label }
    query += [0, 0, UInt8(type.rawValue), 0, Self.internetClass]
    return query
  }

  /// Returns a query with an OPT record (RFC 6891) that allows responses of up to `responseSizeLimit` bytes.
  private static func addingEDNSRecord(to query: [UInt8]) -> [UInt8] {
    let record: [UInt8] = [0, 0, optRecordType, UInt8(responseSizeLimit >> 8), 0, 0, 0, 0, 0, 0, 0]
    var extendedQuery = query + record
    extendedQuery[Header.additionalCountOffset + 1] = 1
    return extendedQuery
  }

  // MARK: Parsing

  /// Returns the records of one type in a response, which are none if the name does not exist.
  ///
  /// Returns `nil` if the response is malformed, reports another error, or does not belong to the query.
  static func parseResponse(_ response: [UInt8], to query: [UInt8], type: RecordType) -> [Record]? {
    guard response.count >= query.count,
      response.prefix(Header.idSize).elementsEqual(query.prefix(Header.idSize)),
      response[Header.flagsOffset] & Header.responseFlag != 0
    else { return nil }
    let responseCode = response[Header.responseCodeOffset] & Header.responseCodeMask
    if responseCode == Header.noSuchNameCode { return [] }
    guard responseCode == 0, response[Header.size..<query.count].elementsEqual(query[Header.size...]) else {
      return nil
    }
    return parseAnswerSection(in: response, at: query.count, type: type)
  }

  /// Returns the answer records of one type, or `nil` if one is malformed.
  ///
  /// A response that is marked as truncated yields its complete records.
  private static func parseAnswerSection(in response: [UInt8], at start: Int, type: RecordType) -> [Record]? {
    let isTruncated = response[Header.flagsOffset] & Header.truncationFlag != 0
    var records: [Record] = []
    var offset = start
    for _ in 0..<min(recordCountLimit, readUInt16(in: response, at: Header.answerCountOffset)) {
      guard let nameEnd = parseName(in: response, at: offset)?.end,
        nameEnd + recordFieldsSize <= response.count
      else { return isTruncated ? records : nil }
      let dataStart = nameEnd + recordFieldsSize
      let dataLength = readUInt16(in: response, at: dataStart - 2)
      offset = dataStart + dataLength
      guard offset <= response.count else { return isTruncated ? records : nil }
      guard readUInt16(in: response, at: nameEnd) == type.rawValue else { continue }
      guard let record = parseRecordData(in: response, at: dataStart, length: dataLength, type: type) else {
        return nil
      }
      records.append(record)
    }
    return records
  }

  /// Decodes the data of an A or SRV record, or returns `nil` if it is malformed.
  private static func parseRecordData(
    in response: [UInt8], at start: Int, length: Int, type: RecordType
  ) -> Record? {
    switch type {
    case .address:
      guard length == 4 else { return nil }
      return Record(host: response[start..<(start + length)].map { "\($0)" }.joined(separator: "."))
    case .service:
      let targetOffset = 6
      guard length > targetOffset, let target = parseName(in: response, at: start + targetOffset) else {
        return nil
      }
      return Record(
        host: target.name, priority: readUInt16(in: response, at: start),
        weight: readUInt16(in: response, at: start + 2), port: readUInt16(in: response, at: start + 4))
    }
  }

  /// Returns the big-endian 16-bit number at an offset.
  private static func readUInt16(in bytes: [UInt8], at offset: Int) -> Int {
    Int(bytes[offset]) << 8 | Int(bytes[offset + 1])
  }

  /// Returns a domain name and the offset after it, or `nil` if it is malformed.
  ///
  /// Compression pointers must point backwards, so that they cannot form a loop.
  private static func parseName(in bytes: [UInt8], at start: Int) -> (name: String, end: Int)? {
    var labels: [String] = []
    var offset = start
    var lowestOffset = start
    var endOfFirstPointer: Int?
    var nameLength = 0
    while offset < bytes.count {
      let labelLength = Int(bytes[offset])
      if labelLength == 0 { return (labels.joined(separator: "."), endOfFirstPointer ?? offset + 1) }
      if labelLength & pointerFlags == pointerFlags {
        guard offset + 1 < bytes.count else { return nil }
        let target = readUInt16(in: bytes, at: offset) & pointerOffsetMask
        guard target < lowestOffset else { return nil }
        endOfFirstPointer = endOfFirstPointer ?? offset + 2
        lowestOffset = target
        offset = target
        continue
      }
      guard labelLength <= labelLengthLimit, offset + 1 + labelLength <= bytes.count else { return nil }
      nameLength += labelLength + 1
      guard nameLength <= encodedNameLengthLimit else { return nil }
      labels.append(String(decoding: bytes[(offset + 1)...(offset + labelLength)], as: UTF8.self))
      offset += 1 + labelLength
    }
    return nil
  }
}
