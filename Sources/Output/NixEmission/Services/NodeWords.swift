internal import Diagnostics
internal import FleetModel

/// The names and addresses of all nodes of a fleet.
struct RosterWords: Sendable {
  fileprivate var all: Set<String> = []
  /// The bytes with which those words begin.
  fileprivate var initials: [UInt8] = []
  private var byNode: [Name: NodeValues] = [:]
  private var runners: [Name: Int] = [:]

  init(_ roster: [NodeEntry] = []) {
    for entry in roster {
      let name: String = entry.name.value.description
      var entries: [NodeValues.Entry] = [("name", name)]
      if entry.host.value != name { entries.append(("hostName", entry.host.value)) }
      for address in entry.addresses {
        let text: String = address.address.value.description
        let key: String = "\(text.contains(":") ? "address6" : "address")-\(address.network)"
        if !entries.contains(where: { $0.key == key || $0.value == text }) { entries.append((key, text)) }
      }
      byNode[entry.name.value] = NodeValues(entries)
      all.formUnion(entries.map(\.value))
      for service in entry.services { runners[service, default: 0] += 1 }
    }
    initials = Array(Set(all.compactMap(\.utf8.first)))
  }

  /// None for a node that has no service in common with another.
  func values(of node: Node) -> NodeValues {
    node.services.contains(where: isShared) ? byNode[node.name.value] ?? NodeValues() : NodeValues()
  }

  fileprivate func isShared(_ service: Service) -> Bool { runners[service.name.value, default: 0] > 1 }
}

/// Finds where a service's commands and texts name the node that runs them, so that other nodes can use the same file.
///
/// It goes by the words alone. A wrong guess costs a file with a suffix and nothing else: the node fills in what was taken out.
struct NodeWords {
  private typealias Word = (key: String, bytes: [UInt8])
  private typealias Place = (range: Range<Int>, key: String)

  /// The longest first.
  private var own: [Word] = []
  private var roster: RosterWords = RosterWords()

  /// Finds nothing.
  init() {}

  init(_ values: NodeValues, in service: Service, among roster: RosterWords) {
    guard roster.isShared(service) else { return }
    // In /etc/web/config.toml it is the service that is called web.
    let taken: [String] =
      [service.name.value.description, service.unitName.value] + service.programs.map(\.executable.value)
    own = values.entries.filter { entry in
      !taken.contains { $0 == entry.value || $0.hasPrefix(entry.value + "-") }
    }.map { ($0.key, Array($0.value.utf8)) }.sorted { ($1.bytes.count, $0.key) < ($0.bytes.count, $1.key) }
    self.roster = roster
  }

  /// A piece of a command, of a variable or of a credential.
  func parts(of text: String) -> [NixStringPart] {
    guard !own.isEmpty else { return [.literal(text)] }
    let bytes: [UInt8] = Array(text.utf8)
    var parts: [NixStringPart] = []
    var start: Int = 0
    // An option with its values is what a line is in a file.
    for (range, key) in places(
      in: bytes, linesEndAt: { bytes[$0] == 32 && bytes[$0...].dropFirst().first == 45 })
    {
      parts.append(.literal(String(decoding: bytes[start..<range.lowerBound], as: UTF8.self)))
      parts.append(.interpolation(.reference(NodeValues.name, key)))
      start = range.upperBound
    }
    return parts + [.literal(String(decoding: bytes[start...], as: UTF8.self))]
  }

  /// A file's text with `@KEY@` for the node's words.
  ///
  /// - Parameter escapes: Whether its own `@` become marks as well.
  func template(of text: [UInt8], escapes: Bool) -> [UInt8] {
    var result: [UInt8] = []
    func copy(_ piece: ArraySlice<UInt8>) {
      guard escapes else {
        result += piece
        return
      }
      result += piece.split(separator: 64, omittingEmptySubsequences: false)
        .joined(separator: Array("@\(NodeValues.sign.key)@".utf8))
    }
    var start: Int = 0
    for (range, key) in places(in: text, linesEndAt: { text[$0] == 10 }) {
      copy(text[start..<range.lowerBound])
      result += "@\(key)@".utf8
      start = range.upperBound
    }
    copy(text[start...])
    return result
  }

  private func places(in text: [UInt8], linesEndAt isEnd: (Int) -> Bool) -> [Place] {
    guard !own.isEmpty else { return [] }
    var found: [Place] = []
    var index: Int = 0
    while index < text.count {
      if let word = own.first(where: {
        $0.bytes[0] == text[index] && Self.stands($0.bytes, at: index, in: text)
      }) {
        found.append((index..<index + word.bytes.count, word.key))
        index += word.bytes.count
        continue
      }
      while index < text.count, Self.isLetter(text[index]) { index += 1 }
      index += 1
    }
    guard !found.isEmpty else { return [] }
    var lines: [ArraySlice<UInt8>] = []
    var start: Int = 0
    for end in 0...text.count where end == text.count || isEnd(end) {
      lines.append(text[start..<end])
      start = end + 1
    }
    var kept: [Place] = []
    var rest: ArraySlice<Place> = found[...]
    for line in lines {
      let inside: ArraySlice<Place> = rest.prefix { $0.range.lowerBound < line.endIndex }
      guard let first = inside.first else { continue }
      rest = rest.dropFirst(inside.count)
      if !isList(line, before: first.range.lowerBound, among: lines) { kept += inside }
    }
    return kept
  }

  /// A list of peers is the same on all of them as it stands. It names another node in this line, or in one that begins alike.
  private func isList(_ line: ArraySlice<UInt8>, before word: Int, among lines: [ArraySlice<UInt8>]) -> Bool {
    let beginning: ArraySlice<UInt8> = line[..<word]
    return line.indices.contains { index in
      (index == line.startIndex || !Self.isLetter(line[index - 1])) && beginsWithPeer(line[index...])
    } || lines.contains { $0.starts(with: beginning) && beginsWithPeer($0.dropFirst(beginning.count)) }
  }

  private func beginsWithPeer(_ text: ArraySlice<UInt8>) -> Bool {
    guard let first = text.first, Self.isLetter(first), roster.initials.contains(first) else { return false }
    // Inside a name, an IPv4 address and an IPv6 address.
    return "-.:".utf8.contains { sign in
      let word: ArraySlice<UInt8> = text.prefix { Self.isLetter($0) || $0 == sign }
      return roster.all.contains(String(decoding: word, as: UTF8.self))
        && !own.contains { $0.bytes.elementsEqual(word) }
    }
  }

  private static func stands(_ word: [UInt8], at index: Int, in text: [UInt8]) -> Bool {
    let end: Int = index + word.count
    return text[index...].starts(with: word) && (end == text.count || !isLetter(text[end]))
  }

  private static func isLetter(_ byte: UInt8) -> Bool {
    byte >= 97 && byte <= 122 || byte >= 48 && byte <= 57 || byte >= 65 && byte <= 90
  }
}
