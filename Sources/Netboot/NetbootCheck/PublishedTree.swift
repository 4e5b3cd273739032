public import Diagnostics

/// What a boot server serves, as far as a boot can meet it.
public struct PublishedTree: Sendable {
  /// A text that machines or servers read.
  public struct Text: Sendable {
    /// Where findings point.
    public var source: SourceID
    /// Its characters; bytes that are no UTF-8 are replaced.
    public var text: String
    /// Whether it is what was published.
    public var isWhole: Bool

    /// Makes a text.
    public init(source: SourceID, text: String, isWhole: Bool = true) {
      self.source = source
      self.text = text
      self.isWhole = isWhole
    }

    /// Its lines, each with its place; the last one may be empty.
    var lines: [(text: Substring, span: Span)] {
      var start = 0
      return text.pieces(at: "\n", omitEmpty: false).map { line in
        let end = start + line.utf8.count
        defer { start = end + 1 }
        return (line, Span(source: source, start: start, end: end))
      }
    }
  }

  /// A file that machines load without reading it.
  public struct Blob: Hashable, Sendable {
    /// In bytes.
    public var size: Int
    /// Whether its bytes have the digest that its path names.
    public var isWhole: Bool

    /// Makes a file.
    public init(size: Int, isWhole: Bool) {
      self.size = size
      self.isWhole = isWhole
    }
  }

  /// The generation that serves: `generations/00000007`.
  public var generation: String
  /// By path below the root.
  public var texts: [String: Text] = [:]
  /// By path below the root.
  public var blobs: [String: Blob] = [:]

  /// Paths below the root of scripts that are there and were found to be in order before: they are not read, nor played.
  public var unread: Set<String> = []

  /// Builds of iPXE that run the `autoexec.ipxe` beside them by themselves, before they open a card.
  public var selfStarting: Set<String> = []

  /// Links that lead to folders, by path below the root.
  public var folders: [String: String] = [:]

  /// Makes an empty tree.
  public init(generation: String) { self.generation = generation }

  /// Notes a link of the tree that leads to a folder of it.
  public mutating func add(folder path: String, target: String) {
    folders[path] = ChainAddress.path(target, from: path)
  }

  /// The path that a served one stands for: `current` is the generation, and links lead on.
  func path(_ served: String) -> String {
    guard served.hasPrefix("current/") else { return served }
    let path = generation + served.dropFirst(7)
    for (link, target) in folders where path.hasPrefix(link + "/") {
      return target + path.dropFirst(link.count)
    }
    return path
  }

  /// The size of a served file; `nil` when there is none.
  func size(of served: String) -> Int? {
    let path = path(served)
    return texts[path]?.text.utf8.count ?? blobs[path]?.size
  }

  /// Where iPXE finds what a machine does, by the address of a card.
  func script(of mac: String) -> String {
    "\(generation)/http/mac/\(mac.pieces(at: ":").joined(separator: "-")).ipxe"
  }

  /// Paths of texts below a folder of the generation, in order.
  func names(below folder: String, ending: String) -> [String] {
    texts.keys.filter { $0.hasPrefix("\(generation)/\(folder)/") && $0.hasSuffix(ending) }.sorted()
  }
}

/// Where a word of a script leads.
enum ChainAddress {
  /// The boot server as iPXE knows it: by the answer of DHCP, or of a proxy beside another server.
  static let settings = ["next-server", "proxydhcp/dhcp-server"]
  private static let servers = settings.map { "http://${\($0)}" }

  /// Returns whether a URI leads to the boot server that DHCP has named, on any port.
  static func namesBootServer(_ uri: String) -> Bool {
    servers.contains { uri.hasPrefix($0 + "/") || uri.hasPrefix($0 + ":") }
  }

  /// The path below the root that a URI means, in a script that was fetched from `base`; `nil` where it leaves the
  /// server.
  static func path(_ uri: String, from base: String) -> String? {
    if uri.hasPrefix("http://") {
      // The name of a setting may have a slash.
      let hostStart = servers.first(where: uri.hasPrefix)?.utf8.count ?? 7
      guard let slash = uri.dropFirst(hostStart).firstIndex(of: "/") else { return nil }
      return plain(String(uri[uri.index(after: slash)...]), from: "")
    }
    if uri.range(ofASCII: "://") != nil { return nil }
    if uri.hasPrefix("/") { return plain(String(uri.dropFirst()), from: "") }
    return plain(uri, from: base.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(base[..<$0]) } ?? "")
  }

  /// On bytes: this runs for every file of every machine, and substrings take several times as long.
  private static func plain(_ uri: String, from folder: String) -> String? {
    let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))
    var path: [UInt8] = []
    var rest = (Array(folder.utf8) + [slash] + uri.utf8)[...]
    path.reserveCapacity(rest.count)
    while !rest.isEmpty {
      let part = rest.prefix { $0 != slash }
      rest = rest.dropFirst(part.count + 1)
      let isDots = part.allSatisfy { $0 == dot }
      if isDots, part.count < 2 { continue }
      if isDots, part.count == 2 {
        guard !path.isEmpty else { return nil }
        path.removeSubrange((path.lastIndex(of: slash) ?? 0)...)
      } else {
        if !path.isEmpty { path.append(slash) }
        path += part
      }
    }
    return String(decoding: path, as: UTF8.self)
  }
}

extension StringProtocol {
  /// Where an ASCII text is first. The library's own search prepares for long texts, and words of scripts are short.
  func range(ofASCII text: String) -> Range<Index>? {
    guard let first = text.utf8.first else { return nil }
    for start in utf8.indices where utf8[start] == first && utf8[start...].starts(with: text.utf8) {
      return start..<utf8.index(start, offsetBy: text.utf8.count)
    }
    return nil
  }
}
