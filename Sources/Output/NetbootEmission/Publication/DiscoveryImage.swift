internal import Encodings

/// What unknown machines boot: an image without a node's identity and keys, which can only report.
public struct DiscoveryImage: Hashable, Sendable {
  let kernel: StoredFile
  let base: StoredFile

  public init(kernel: StoredFile, base: StoredFile) { (self.kernel, self.base) = (kernel, base) }

  var files: [StoredFile] { [kernel, base] }

  var json: JSONValue { .object(["kernel": kernel.json, "base": base.json]) }

  init?(json: JSONValue) {
    guard let kernel = json["kernel"].flatMap(StoredFile.init(json:)),
      let base = json["base"].flatMap(StoredFile.init(json:))
    else { return nil }
    self.init(kernel: kernel, base: base)
  }
}
