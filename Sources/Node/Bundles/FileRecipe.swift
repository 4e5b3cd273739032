internal import Encodings

/// How a node makes a file that a release cannot hold: one with a secret in it, or one that its daemon rewrites.
public struct FileRecipe: Hashable, Sendable {
  /// The grammar of the place that a secret goes to.
  public enum Quoting: String, Sendable {
    /// Anywhere in a line.
    case text
    /// Between the quotation marks of a string of JSON, YAML or TOML.
    case string
    /// Between those of a variable, for systemd and for shells.
    case variable
  }

  /// A secret of the release.
  public struct Secret: Hashable, Sendable {
    /// Relative to the root.
    public let path: String
    /// Whether its file is a line whose end is not part of the value.
    public let isLine: Bool
    public let isPercentEncoded: Bool

    public init(path: String, isLine: Bool, isPercentEncoded: Bool) {
      (self.path, self.isLine, self.isPercentEncoded) = (path, isLine, isPercentEncoded)
    }
  }

  public enum Part: Hashable, Sendable {
    case text(String)
    case secret(Secret)
  }

  /// Why a secret cannot be put in, as it follows the secret's path.
  public struct Flaw: Error {
    public let secret: String
    public let reason: String
  }

  public let owner: String
  /// The file's group, or `nil` for the owner's primary group.
  public var group: String?
  public let mode: UInt16
  public let quoting: Quoting
  public let parts: [Part]
  /// Beginnings of the lines that belong to the daemon.
  public let keep: [String]

  /// Most bytes of a recipe, and of a file that lines are kept from.
  public static let limit: Int = 4 << 20

  /// Where a release has the recipe of a file. Both paths are relative to the root.
  public static func path(of file: String) -> String { "etc/imagegen/recipes/\(file).json" }

  public init(owner: String, mode: UInt16, quoting: Quoting, parts: [Part], keep: [String]) {
    (self.owner, self.mode, self.quoting, self.parts, self.keep) = (owner, mode, quoting, parts, keep)
  }

  public var bytes: [UInt8] {
    let list: [JSONValue] = parts.map { part in
      switch part {
      case .text(let text): .string(text)
      case .secret(let secret):
        .object([
          "secret": .string(secret.path), "line": .bool(secret.isLine), "url": .bool(secret.isPercentEncoded),
        ])
      }
    }
    return JSONValue.object([
      "owner": .string(owner), "mode": .string(String(mode, radix: 8)), "quoting": .string(quoting.rawValue),
      "group": group.map { .string($0) }, "keep": .strings(keep), "parts": .array(list),
    ]).pretty
  }

  /// `nil` for what is not a recipe.
  public init?(reading bytes: [UInt8]) {
    let json: JSONValue
    do throws(JSONError) {
      json = try JSONReader.parse(bytes, limits: JSONLimits(bytes: Self.limit, depth: 4))
    } catch {
      return nil
    }
    guard let owner = json["owner"]?.text, let mode = UInt16(json.text("mode"), radix: 8), mode <= 0o777,
      let quoting = Quoting(rawValue: json.text("quoting")), let list = json["parts"]?.elements
    else { return nil }
    var parts: [Part] = []
    for part in list {
      if let text = part.text {
        parts.append(.text(text))
        continue
      }
      guard let path = part["secret"]?.text, BundleManifest.isPath(path) else { return nil }
      let secret: Secret = Secret(
        path: path, isLine: part["line"] == .bool(true), isPercentEncoded: part["url"] == .bool(true))
      parts.append(.secret(secret))
    }
    self.init(owner: owner, mode: mode, quoting: quoting, parts: parts, keep: json.texts("keep"))
    group = json["group"]?.text
  }

  /// The file's content.
  ///
  /// - Parameters:
  ///   - former: What is in the file now; `nil` for the first one.
  ///   - overwritten: Entries of `keep` whose lines are the profile's this time.
  ///   - read: Gives the file of a secret.
  public func content(
    replacing former: [UInt8]?, overwriting overwritten: [String] = [], read: (String) -> [UInt8]?
  ) throws(Flaw) -> [UInt8] {
    var bytes: [UInt8] = []
    for part in parts {
      switch part {
      case .text(let text): bytes += text.utf8
      case .secret(let secret):
        guard let file = read(secret.path) else { throw Flaw(secret: secret.path, reason: "is missing") }
        bytes += try written(secret, file)
      }
    }
    guard let former, !keep.isEmpty else { return bytes }
    return Self.merged(bytes, with: former, keep: keep, except: overwritten)
  }

  /// The text with the names of its secrets in their places.
  var outline: [UInt8] {
    parts.flatMap { part -> [UInt8] in
      switch part {
      case .text(let text): Array(text.utf8)
      case .secret(let secret): Array("{/\(secret.path)}".utf8)
      }
    }
  }

  /// The first of the beginnings that a line has.
  static func index(of line: ArraySlice<UInt8>, in beginnings: [String]) -> Int? {
    beginnings.firstIndex { line.drop { $0 == 32 || $0 == 9 }.starts(with: $0.utf8) }
  }

  private func written(_ secret: Secret, _ file: [UInt8]) throws(Flaw) -> [UInt8] {
    var value: ArraySlice<UInt8> = file[...]
    if secret.isLine { while value.last == 10 || value.last == 13 { value = value.dropLast() } }
    // No place has to escape what that leaves.
    if secret.isPercentEncoded { return PercentEncoding.encode(value) }
    var bytes: [UInt8] = []
    for byte in value {
      if quoting == .string, byte < 32 || byte == 127 {
        bytes += Array("\\u00".utf8) + Hexadecimal.digits([byte], isUppercase: true)
      } else if byte == 0 || quoting == .text && (byte == 10 || byte == 13) {
        throw Flaw(secret: secret.path, reason: byte == 0 ? "contains a NUL byte" : "contains a line break")
      } else if quoting != .text && (byte == 34 || byte == 92)
        || quoting == .variable && (byte == 36 || byte == 96)
      {
        bytes += [92, byte]
      } else {
        bytes.append(byte)
      }
    }
    guard quoting == .text || String(decoding: bytes, as: UTF8.self).utf8.elementsEqual(bytes) else {
      throw Flaw(secret: secret.path, reason: "is not valid UTF-8")
    }
    return bytes
  }

  /// The daemon's lines take the place of the first one with the same beginning, and otherwise come last. Where it has
  /// none, the new ones go too: a promoted primary has no `replicaof`.
  public static func merged(_ fresh: [UInt8], with former: [UInt8], keep: [String], except: [String] = [])
    -> [UInt8]
  {
    let beginning = { (line: ArraySlice<UInt8>) -> Int? in
      index(of: line, in: keep).flatMap { except.contains(keep[$0]) ? nil : $0 }
    }
    var kept: [[UInt8]] = keep.map { _ in [] }
    for line in former.split(separator: 10) { if let index = beginning(line) { kept[index] += line + [10] } }
    var bytes: [UInt8] = []
    for line in (fresh.last == 10 ? fresh.dropLast() : fresh[...]).split(
      separator: 10, omittingEmptySubsequences: false)
    {
      guard let index = beginning(line) else {
        bytes += line + [10]
        continue
      }
      bytes += kept[index]
      kept[index] = []
    }
    for lines in kept { bytes += lines }
    return bytes
  }
}
