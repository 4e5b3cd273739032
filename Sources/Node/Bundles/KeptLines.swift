internal import Encodings

/// What a profile says in those lines of a file that belong to its daemon. Only the first file gets them, so a plan compares
/// them to say what will not arrive.
public struct KeptLines: Hashable, Sendable {
  /// A line in which a file will not follow its profile.
  public struct Held: Hashable, Sendable {
    /// Relative to the root.
    public let path: String
    /// The entry of `keep` that holds it back.
    public let beginning: String
    public let line: String
    /// Whether it stays although the profile has dropped it. Otherwise it is new, and does not arrive.
    public let stays: Bool

    var json: JSONValue {
      .object([
        "path": .string(path), "keep": .string(beginning), "line": .string(line), "stays": .bool(stays),
      ])
    }

    init(path: String, beginning: String, line: String, stays: Bool) {
      (self.path, self.beginning, self.line, self.stays) = (path, beginning, line, stays)
    }

    init(_ json: JSONValue) {
      self.init(
        path: json.text("path"), beginning: json.text("keep"), line: json.text("line"),
        stays: json["stays"] == .bool(true))
    }
  }

  /// Relative to the root.
  public let path: String
  public let beginnings: [String]
  private let lines: [String]

  /// `nil` for a file without `keep`.
  public init?(of recipe: FileRecipe, at path: String) {
    guard !recipe.keep.isEmpty else { return nil }
    (self.path, beginnings) = (path, recipe.keep)
    lines = Self.lines(of: recipe.outline, beginningWith: recipe.keep)
  }

  /// In Base64, as a manifest has only ASCII.
  var json: JSONValue {
    let encode = { (text: String) -> String in
      String(decoding: Base64.standard(Array(text.utf8)), as: UTF8.self)
    }
    return .object([
      "path": .string(encode(path)), "keep": .strings(beginnings.map(encode)),
      "lines": .strings(lines.map(encode)),
    ])
  }

  init(_ json: JSONValue) {
    let decode = { (text: String) -> String in
      String(decoding: Base64.decode(Array(text.utf8)) ?? [], as: UTF8.self)
    }
    (path, beginnings) = (decode(json.text("path")), json.texts("keep").map(decode))
    lines = json.texts("lines").map(decode)
  }

  /// The changes since an earlier recipe that a file with this content holds back.
  public func held(since earlier: FileRecipe, by content: [UInt8]) -> [Held] {
    let former: [String] = Self.lines(of: earlier.outline, beginningWith: beginnings)
    let present: [String] = Self.lines(of: content, beginningWith: beginnings)
    var found: [Held] = []
    for (index, beginning) in beginnings.enumerated() {
      let isOwn = { (line: String) -> Bool in
        FileRecipe.index(of: Array(line.utf8)[...], in: beginnings) == index
      }
      let added: [String] = lines.filter { isOwn($0) && !former.contains($0) }
      // The daemon may have rewritten a line, or it has a secret in it: then any line of its kind stands for it.
      let isRewritten: Bool = added.isEmpty && present.contains { isOwn($0) && !lines.contains($0) }
      for line in former where isOwn(line) && !lines.contains(line) && (isRewritten || present.contains(line))
      {
        found.append(Held(path: path, beginning: beginning, line: line, stays: true))
      }
      for line in added where !present.contains(line) {
        found.append(Held(path: path, beginning: beginning, line: line, stays: false))
      }
    }
    return found
  }

  private static func lines(of text: [UInt8], beginningWith beginnings: [String]) -> [String] {
    text.split(separator: 10).filter { FileRecipe.index(of: $0, in: beginnings) != nil }.map {
      String(decoding: $0.drop { $0 == 32 || $0 == 9 }, as: UTF8.self)
    }
  }
}
