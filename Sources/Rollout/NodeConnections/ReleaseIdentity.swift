public import Bundles
public import Encodings

extension NodeStatus.Release {
  /// The NixOS system at a store path. A system does not contain its version: the node learns it with the confirmation.
  public init(system path: String, version: String? = nil, sequence: Int? = nil) {
    self.init(
      id: path, node: nil, version: version ?? String(path.split(separator: "/").last?.prefix(8) ?? ""),
      sequence: sequence)
  }

  /// A bundle.
  public init(digest: String, _ manifest: BundleManifest) {
    self.init(
      id: digest, node: nil, version: manifest.version, sequence: manifest.sequence, content: manifest.content
    )
  }

  /// Whether they differ in nothing but secrets and certificates.
  public func isSame(as other: Self?) -> Bool {
    guard let other else { return false }
    if let content, content == other.content { return true }
    guard sequence != nil, other.sequence != nil else { return digest == other.digest }
    return (digest, version, sequence) == (other.digest, other.version, other.sequence)
  }

  /// As the history names it.
  public var json: JSONValue {
    .object([
      "release": .string(digest), "version": .string(version), "sequence": sequence.map { .integer($0) },
      "content": content.map { .string($0) },
    ])
  }

  init?(json: JSONValue?) {
    guard let json, let id = json["release"]?.text, let version = json["version"]?.text else { return nil }
    self.init(
      id: id, node: nil, version: version, sequence: json["sequence"]?.number, content: json["content"]?.text)
  }
}
