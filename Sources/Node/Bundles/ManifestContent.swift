internal import Digests
internal import Encodings

extension BundleManifest {
  /// A digest that two builds of the same profiles share, also if certificates were renewed between them.
  public var content: String {
    var plain = self
    (plain.toolVersion, plain.setDigest, plain.attestations) = ("", .zero, [])
    for index in secrets.indices { plain.secrets[index].fingerprint = nil }
    for index in files.indices { plain.files[index].encoding = .raw }
    return SHA256.digest(of: plain.json.sorted.compact).description
  }
}
