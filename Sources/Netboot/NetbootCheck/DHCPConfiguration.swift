internal import Diagnostics

/// What a generated dnsmasq.conf says of booting (dnsmasq(8)).
struct DHCPConfiguration: Sendable {
  struct Boot: Sendable {
    let tags: [String]
    let name: String
    let span: Span
    /// The one that it is for; `nil` where tags alone decide.
    var architecture: Int?

    var isHTTP: Bool { name.hasPrefix("http://") }
    /// Where it is below the root; `nil` where no server has it.
    var path: String? { isHTTP ? ChainAddress.path(name, from: "") : "current/tftp/\(name)" }
  }

  /// What a client says of itself.
  struct Client {
    /// Option 93; `nil` for who does not boot.
    var architecture: Int?
    var isIPXE: Bool
    /// Tags of the machine.
    var tags: Set<String> = []
  }

  private(set) var architectures: [(tag: String?, code: Int, span: Span)] = []
  private(set) var iPXETags: Set<String> = []
  private(set) var boots: [Boot] = []
  /// Tags of single machines, by the addresses of their cards.
  private(set) var machines: [String: Set<String>] = [:]
  private(set) var ranges: [DHCPRange] = []
  /// A client that matches all of these gets no answer.
  private(set) var ignoredTags: [String] = []
  /// Tags whose clients get HTTPClient sent back.
  private(set) var echoed: Set<String> = []

  /// Whether it serves nothing, as the menu of another server chains to the first script.
  let isOff: Bool

  /// Whether another server gives the addresses.
  var isProxy: Bool { ranges.contains { $0.kind == .proxy } }
  /// Whether machines without an entry get an answer.
  var answersUnknown: Bool { isOff || ignoredTags.contains("!booting") }

  init(_ file: PublishedTree.Text) {
    isOff = file.text.pieces(at: "\n").filter { !$0.hasPrefix("#") } == ["port=0"]
    for (line, span) in file.lines {
      let parts = line.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2 else { continue }
      let words = parts[1].pieces(at: ",", omitEmpty: false).map(String.init)
      let tags = words.filter { $0.hasPrefix("tag:") }.map { String($0.dropFirst(4)) }
      let set = words.first.flatMap { $0.hasPrefix("set:") ? String($0.dropFirst(4)) : nil }
      switch parts[0] {
      case "dhcp-match":
        if words.count == 3, words[1] == "option:client-arch", let code = Int(words[2]), let set {
          architectures.append((set, code, span))
        } else if words.count == 2, words[1] == "175", let set {
          iPXETags.insert(set)
        }
      case "dhcp-userclass": if words.last == "iPXE", let set { iPXETags.insert(set) }
      case "dhcp-mac": if words.count == 2, let set { machines[words[1], default: []].insert(set) }
      case "dhcp-boot":
        if let name = words.first(where: { !$0.hasPrefix("tag:") }) {
          boots.append(Boot(tags: tags, name: name, span: span))
        }
      case "pxe-service":
        let rest = words.drop { $0.hasPrefix("tag:") }
        if rest.count == 3, let code = rest.first.flatMap({ Int($0) }), let name = rest.last {
          architectures.append((nil, code, span))
          boots.append(Boot(tags: tags, name: name, span: span, architecture: code))
        }
      case "dhcp-ignore": ignoredTags = tags
      case "dhcp-range":
        if let range = DHCPRange(words: set == nil ? words : Array(words.dropFirst())) {
          ranges.append(range)
        }
      case "dhcp-option-force": if words.suffix(2) == ["60", "HTTPClient"] { echoed.formUnion(tags) }
      default: break
      }
    }
  }

  /// Adds what `opts.d` gives single machines to boot: dnsmasq takes it before what is for all.
  mutating func add(options file: PublishedTree.Text) {
    for (line, span) in file.lines {
      let words = line.pieces(at: ",").map(String.init)
      guard let place = words.firstIndex(of: "option:bootfile-name"), place + 2 == words.count else {
        continue
      }
      boots.append(
        Boot(
          tags: words[..<place].filter { $0.hasPrefix("tag:") }.map { String($0.dropFirst(4)) },
          name: words[place + 1].filter { $0 != "\"" }, span: span))
    }
  }

  /// Tags of a client.
  func tags(of client: Client) -> Set<String> {
    var tags = client.tags.union(architectures.filter { $0.code == client.architecture }.compactMap(\.tag))
    if client.isIPXE { tags.formUnion(iPXETags) }
    return tags
  }

  /// What a client boots: of lines that match, dnsmasq takes the last.
  func boot(for client: Client) -> Boot? {
    let own = tags(of: client)
    return boots.last { boot in
      (boot.architecture ?? client.architecture) == client.architecture && Self.matches(own, all: boot.tags)
    }
  }

  /// Returns whether a client's tags meet every condition, of which one with `!` asks for a tag's absence.
  static func matches(_ tags: Set<String>, all conditions: [String]) -> Bool {
    conditions.allSatisfy { $0.hasPrefix("!") ? !tags.contains(String($0.dropFirst())) : tags.contains($0) }
  }
}

/// A machine that DHCP knows: a line of `hosts.d`.
struct KnownMachine: Sendable {
  let macs: [String]
  /// Tags that it gets by its cards.
  let tags: Set<String>
  /// `nil` where another server gives it.
  let address: String?
  let name: String
  /// The file that says so: `FLEET-NODE`.
  let file: String
  let span: Span

  static func all(in tree: PublishedTree, _ dhcp: DHCPConfiguration?) -> [KnownMachine] {
    tree.names(below: "dhcp/hosts.d", ending: "").flatMap { path -> [KnownMachine] in
      guard let file = tree.texts[path] else { return [] }
      return file.lines.compactMap { line, span in
        let words = line.pieces(at: ",").map(String.init)
        guard words.count >= 2 else { return nil }
        let macs = Array(words.prefix(max(1, words.count - 2)))
        return KnownMachine(
          macs: macs, tags: macs.reduce(into: []) { $0.formUnion(dhcp?.machines[$1] ?? []) },
          address: words.count > 2 ? words[words.count - 2] : nil, name: words[words.count - 1],
          file: path.pieces(at: "/").last.map(String.init) ?? path, span: span)
      }
    }
  }
}
