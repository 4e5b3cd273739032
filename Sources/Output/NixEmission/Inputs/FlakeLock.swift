public import Encodings
public import FleetModel

/// A flake.lock: a graph whose root has the flake's inputs, and whose other nodes have theirs.
public struct FlakeLock: Sendable {
  /// A locked input.
  public struct Entry: Sendable {
    fileprivate let node: JSONValue

    public var revision: String? { node["locked"]?["rev"]?.text }
    public var narHash: String? { node["locked"]?["narHash"]?.text }
    public var lastModified: Int? { node["locked"]?["lastModified"]?.number }
    var isFlake: Bool { node["flake"] != .bool(false) }
    /// Its own inputs: the key of a node, or the path of the input that one follows.
    var inputs: [JSONValue.Member] { node["inputs"]?.members ?? [] }

    public var pin: FlakeInput.Pin? {
      guard let revision, let narHash, let lastModified else { return nil }
      return FlakeInput.Pin(revision: revision, narHash: narHash, lastModified: lastModified)
    }

    /// What flake.nix asked for.
    var original: FlakeReference {
      var attributes: [String: String] = [:]
      for member in node["original"]?.members ?? [] {
        attributes[member.key] = member.value == .bool(true) ? "1" : member.value.text
      }
      return FlakeReference(attributes)
    }

    /// `687f05a9184c (2026-05-18)`, or the start of the hash where there is no commit.
    public var words: String {
      guard let revision else { return narHash.map { String($0.prefix(19)) } ?? "its directory" }
      let day = lastModified.map { " (\(CalendarDate(daysSince1970: $0 / 86_400).text))" }
      return revision.prefix(12) + (day ?? "")
    }
  }

  private var nodes: [String: JSONValue] = [:]
  /// Keys of nodes, by the names of the flake's inputs.
  private var keys: [String: String] = [:]
  private var root = "root"

  /// Also reads what an editor has left with a byte order mark.
  public init(_ bytes: [UInt8]) throws(JSONError) {
    let lines = bytes.split(separator: UInt8(ascii: "\n"))
    if let marker = lines.first(where: { $0.starts(with: "<<<<<<<".utf8) || $0.starts(with: ">>>>>>>".utf8) })
    {
      throw JSONError("it has a merge conflict", at: marker.startIndex)
    }
    // Spaces replace a byte order mark, so that errors keep their offsets.
    let padding = Array(repeating: UInt8(ascii: " "), count: bytes.byteOrderMarkLength)
    let json = try JSONReader.parse(padding + bytes.removingByteOrderMark())
    guard let root = json["root"]?.text, let members = json["nodes"]?.members, let top = json["nodes"]?[root],
      let version = json["version"]?.number
    else { throw JSONError("it lacks `nodes`, `root` or `version`", at: 0) }
    guard (5...7).contains(version) else { throw JSONError("its version \(version) is unknown", at: 0) }
    self.root = root
    for member in members where member.key != root { nodes[member.key] = member.value }
    for input in Entry(node: top).inputs { keys[input.key] = input.value.text }
    for member in members { try check(Entry(node: member.value), member.key) }
  }

  private func check(_ entry: Entry, _ key: String) throws(JSONError) {
    let isLocked = entry.narHash != nil || entry.revision != nil || entry.original.relativePath != nil
    guard key == root || isLocked && entry.original["type"] != nil else {
      throw JSONError("its node \(key) is not locked", at: 0)
    }
    for input in entry.inputs
    where input.value.elements == nil && input.value.text.flatMap({ nodes[$0] }) == nil {
      throw JSONError("it has no node for input \(input.key) of \(key)", at: 0)
    }
  }

  /// The lock that the pins in fleet.yaml make. It has one level: they say nothing about the inputs of an input.
  public init(pinsOf inputs: [FlakeInput]) {
    for input in inputs {
      guard let locked = input.pinnedAttributes else { continue }
      let name = input.name.value.description
      let key = name == root ? name + "_2" : name
      let follows = input.follows.map { JSONValue.Member("\($0.value)", .strings(["\($0.value)"])) }
      keys[name] = key
      nodes[key] = .object([
        "flake": input.isFlake ? nil : .bool(false), "inputs": follows.isEmpty ? nil : .object(follows),
        "locked": locked, "original": input.attributes,
      ])
    }
  }

  /// The flake's inputs, in order.
  public var names: [String] { keys.keys.sorted() }

  public subscript(name: String) -> Entry? { keys[name].flatMap { nodes[$0] }.map { Entry(node: $0) } }

  /// All that is locked for an input and for its own inputs, whatever keys Nix has given their nodes.
  public func content(of name: String) -> [JSONValue] {
    var content: [JSONValue] = []
    var (open, seen) = ([keys[name]].compactMap(\.self), Set<String>())
    while let key = open.popLast() {
      guard seen.insert(key).inserted, let node = nodes[key]?.sorted else { continue }
      content += [node["locked"] ?? .null, node["flake"] ?? .null]
      for input in Entry(node: node).inputs {
        content.append(.string(input.key))
        if let next = input.value.text { open.append(next) } else { content.append(input.value) }
      }
    }
    return content
  }

  /// Returns the flake's inputs that an input follows, itself or through any of its own inputs.
  func inputs(followedBy name: String) -> Set<String> {
    var followed: Set<String> = []
    var visited: Set<String> = []
    var waiting = [keys[name]]
    while let next = waiting.popLast() {
      guard let key = next, visited.insert(key).inserted, let node = nodes[key] else { continue }
      for input in Entry(node: node).inputs {
        if let root = input.value.texts?.first {
          followed.insert(root)
          waiting.append(keys[root])
        } else {
          waiting.append(input.value.text)
        }
      }
    }
    return followed
  }

  /// Forgets an input, so that Nix locks it again.
  public mutating func remove(_ name: String) { keys[name] = nil }

  /// Records that an input follows its branch, after Nix was asked for its pinned commit.
  public mutating func restoreBranch(of input: FlakeInput) {
    guard let key = keys[input.name.value.description], let members = nodes[key]?.members else { return }
    nodes[key] = .object(
      members.filter { $0.key != "original" } + [JSONValue.Member("original", input.attributes)])
  }

  /// As Nix writes it.
  public var bytes: [UInt8] {
    let inputs = JSONValue.object(keys.map { JSONValue.Member($0.key, .string($0.value)) })
    let all =
      nodes.map { JSONValue.Member($0.key, $0.value) } + [JSONValue.Member(root, .object(["inputs": inputs]))]
    return JSONValue.object(["nodes": .object(all), "root": .string(root), "version": .integer(7)]).sorted
      .pretty
  }
}
