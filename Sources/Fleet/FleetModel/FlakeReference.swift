internal import Encodings

/// Where a flake input comes from, in the attributes that Nix has for it: `type`, `owner`, `url`, `ref`, `dir`.
public struct FlakeReference: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    /// GitHub, GitLab or SourceHut, through its API.
    case forge
    /// Of git or Mercurial.
    case repository
    /// An archive or a single file.
    case download
    case path
    /// A name in Nix's registry.
    case registry
  }

  /// Attributes that are `1` or `0` in a URL.
  public static let flags = ["shallow", "submodules", "lfs", "allRefs", "exportIgnore", "verifyCommit"]

  /// Without percent-encoding, except in `url`. The query of `url` is among them, not in it.
  public private(set) var attributes: [String: String]

  public init(_ attributes: [String: String]) {
    self.attributes = attributes
    guard let url = attributes["url"], let mark = url.firstIndex(of: "?") else { return }
    self.attributes["url"] = String(url[..<mark])
    self.attributes.merge(Self.parameters(url[mark...].dropFirst())) { own, _ in own }
  }

  /// Reads a flake reference; `nil` for other texts.
  public init?(url: String) {
    let parts = url.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
    guard url.utf8.allSatisfy({ (33...126).contains($0) && !"\"#<>\\^`{|}".utf8.contains($0) }),
      let place = Self.place(parts[0])
    else { return nil }
    let query = Self.parameters(parts.count > 1 ? parts[1] : "")
    attributes = place.merging(query) { own, _ in own }
    if kind != .download, query.keys.contains(where: { place[$0] != nil }) { return nil }
  }

  public subscript(key: String) -> String? { attributes[key] }

  public var kind: Kind {
    switch self["type"] {
    case "github", "gitlab", "sourcehut": .forge
    case "git", "hg": .repository
    case "path": .path
    case "indirect": .registry
    default: .download
    }
  }

  /// The path of a directory that is named from the fleet's directory.
  public var relativePath: String? {
    kind == .path && self["path"]?.hasPrefix("/") == false ? self["path"] : nil
  }

  /// The path of another directory or of a repository on this machine.
  public var absolutePath: String? {
    if kind == .path { return relativePath == nil ? self["path"] : nil }
    guard kind == .repository, let url = self["url"], url.hasPrefix("file://") else { return nil }
    return PercentEncoding.decode(url.dropFirst("file://".count))
  }

  /// Whether both select the same content. Versions of Nix differ in which other attributes they keep in a lock.
  public func isSame(as other: FlakeReference) -> Bool { kind == other.kind && selection == other.selection }

  private var selection: [String: String] {
    let keys = ["type", "owner", "repo", "host", "id", "path", "url", "ref", "rev", "dir", "submodules"]
    var selection = attributes.filter { key, value in
      kind == .download
        ? !["type", "narHash", "lastModified", "revCount", "unpack"].contains(key)
        : keys.contains(key) && (key != "submodules" || value == "1")
    }
    for key in ["url", "owner"] { selection[key] = selection[key].map { PercentEncoding.decode($0[...]) } }
    selection["path"] = selection["path"]?.split(separator: "/").joined(separator: "/")
    return selection
  }

  private static func place(_ text: Substring) -> [String: String]? {
    if text.hasPrefix("/") || text.hasPrefix(".") { return place("path:" + text) }
    guard let colon = text.firstIndex(of: ":") else { return place("flake:" + text) }
    let (scheme, rest) = (String(text[..<colon]), text[colon...].dropFirst())
    let words = rest.split(separator: "/").map(String.init)
    guard let first = words.first else { return nil }
    switch scheme {
    case "path":
      return [
        "type": scheme, "path": PercentEncoding.decode(rest.hasPrefix("///") ? rest.dropFirst(2) : rest),
      ]
    case "github", "gitlab", "sourcehut":
      guard words.count > 1 else { return nil }
      return adding(words[2...], to: ["type": scheme, "owner": first, "repo": words[1]])
    case "flake":
      guard first.allSatisfy({ $0.isLetter || $0.isNumber || "-_".contains($0) }) else { return nil }
      return adding(words[1...], to: ["type": "indirect", "id": first])
    default:
      let layers = scheme.split(separator: "+").map(String.init)
      let type = layers.count == 2 || scheme == "git" ? layers[0] : "tarball"
      let transports = ["http", "https", "file"] + (["git", "hg"].contains(type) ? ["ssh", "git"] : [])
      guard layers.count < 3, let transport = layers.last, transports.contains(transport),
        ["git", "hg", "tarball", "file"].contains(type), rest.hasPrefix(transport == "file" ? "///" : "//")
      else { return nil }
      return ["type": type, "url": "\(transport):\(rest)"]
    }
  }

  /// Adds the branch and the commit with which a reference ends.
  private static func adding(_ words: ArraySlice<String>, to place: [String: String]) -> [String: String] {
    var (place, words) = (place, words)
    if let last = words.last, last.count == 40, last.allSatisfy(\.isHexDigit) {
      place["rev"] = words.popLast()
    }
    if !words.isEmpty { place["ref"] = PercentEncoding.decode(words.joined(separator: "/")[...]) }
    return place
  }

  private static func parameters(_ query: Substring) -> [String: String] {
    let pairs = query.split(separator: "&").map { $0.split(separator: "=", maxSplits: 1) }.filter {
      $0.count == 2
    }
    return Dictionary(pairs.map { (PercentEncoding.decode($0[0]), PercentEncoding.decode($0[1])) }) {
      first, _ in first
    }
  }
}
