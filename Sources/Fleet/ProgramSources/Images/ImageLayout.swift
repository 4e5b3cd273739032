internal import Diagnostics
public import Digests
internal import Encodings
public import FleetModel
internal import Host

/// The image for one architecture in a directory: an OCI layout, or what `docker save` has written before version 25.
public struct ImageLayout {
  /// Follows the name of the image.
  public struct Flaw: Error {
    public let message: String
    public let help: String

    public init(_ message: String, help: String = "make or fetch the image again") {
      (self.message, self.help) = (message, help)
    }

    public static func mismatch(_ name: String) -> Flaw {
      Flaw("has the blob \(name), which does not match its name")
    }
  }

  public struct Layer {
    /// Absolute, and inside the directory.
    public let path: String
    /// What its name promises; `nil` where that is no digest.
    public let digest: SHA256Digest?
    /// Of the tar file in it.
    public let content: SHA256Digest
  }

  public let configuration: [UInt8]
  public let layers: [Layer]
  let user: String
  /// The first words of its ENTRYPOINT and its CMD.
  let entryPoint: String?
  let command: String?
  /// Directories whose data the image expects to last.
  let volumes: [String]

  private typealias Candidate = (configuration: [UInt8], layers: [(name: String, digest: SHA256Digest?)])

  public init(in directory: String, for architecture: Architecture) throws(Flaw) {
    var reader: Reader = Reader(root: HostFile.real(directory), architecture: architecture.imageName)
    var found: [(candidate: Candidate, settings: JSONValue)] = []
    for candidate in try reader.candidates()
    where !found.contains(where: { $0.candidate.configuration == candidate.configuration }) {
      let settings: JSONValue = try Reader.json(candidate.configuration, "configuration")
      if reader.fits(settings) { found.append((candidate, settings)) }
    }
    guard let (image, settings) = found.first else {
      guard !reader.others.isEmpty else { throw Flaw("has no image") }
      throw Flaw(
        "is for \(reader.others.sorted().joined(separator: ", ")), and the node needs linux/\(reader.architecture)",
        help: "use an image for linux/\(reader.architecture), or correct the node's `target`")
    }
    guard found.count == 1 else { throw Flaw("has \(found.count) images", help: "save only one image") }
    let contents: [SHA256Digest] = (settings["rootfs"]?["diff_ids"]?.elements ?? []).compactMap {
      $0.text.flatMap(SHA256Digest.prefixed)
    }
    guard contents.count == image.layers.count else {
      throw Flaw("has other layers than its configuration names")
    }
    var layers: [Layer] = []
    for (layer, content) in zip(image.layers, contents) {
      layers.append(Layer(path: try reader.path(layer.name), digest: layer.digest, content: content))
    }
    (configuration, self.layers) = (image.configuration, layers)
    user = settings["config"]?["User"]?.text ?? ""
    entryPoint = settings["config"]?["Entrypoint"]?.elements?.first?.text
    command = settings["config"]?["Cmd"]?.elements?.first?.text
    volumes = (settings["config"]?["Volumes"]?.members ?? []).map(\.key).sorted()
  }

  private struct Reader {
    let root: String
    let architecture: String
    /// The platforms that were passed over.
    var others: Set<String> = []

    mutating func candidates() throws(Flaw) -> [Candidate] {
      let names: [String]
      do throws(HostError) { names = try HostFile.list(root).map(\.name) } catch { throw Flaw(error.message) }
      if names.contains("index.json") {
        return try images(in: try Self.json(try read("index.json"), "index"), depth: 0)
      }
      guard names.contains("manifest.json") else {
        throw Flaw(
          "is not an image: it has neither index.json nor manifest.json",
          help: "write it with `docker save` or `podman save`, and not with `export`")
      }
      var found: [Candidate] = []
      for entry in try Self.json(try read("manifest.json"), "manifest").elements ?? [] {
        let name: String = entry["Config"]?.text ?? ""
        let digest: SHA256Digest? = SHA256Digest(String(name.prefix(64))) ?? SHA256Digest.prefixed(name)
        let layers: [String] = (entry["Layers"]?.elements ?? []).compactMap(\.text)
        found.append((try read(name, expecting: digest), layers.map { ($0, nil) }))
      }
      return found
    }

    private mutating func images(in document: JSONValue, depth: Int) throws(Flaw) -> [Candidate] {
      guard let entries = document["manifests"]?.elements else {
        var layers: [(name: String, digest: SHA256Digest?)] = []
        for layer in document["layers"]?.elements ?? [] { layers.append(try Self.blob(layer)) }
        let (name, digest) = try Self.blob(document["config"])
        return [(try read(name, expecting: digest), layers)]
      }
      guard depth < 3, entries.count <= 100 else { throw Flaw("has too many manifests") }
      var found: [Candidate] = []
      for entry in entries {
        if let platform = entry["platform"], !fits(platform) { continue }
        let (name, digest) = try Self.blob(entry)
        found += try images(
          in: try Self.json(try read(name, expecting: digest), "manifest"), depth: depth + 1)
        // The list of one image's platforms has its variants in order of preference.
        if depth > 0, !found.isEmpty { break }
      }
      return found
    }

    mutating func fits(_ platform: JSONValue) -> Bool {
      let name: String = "\(platform["os"]?.text ?? "linux")/\(platform["architecture"]?.text ?? "unknown")"
      if name != "linux/" + architecture, name != "unknown/unknown" { others.insert(name) }
      return name == "linux/" + architecture
    }

    private static func blob(_ descriptor: JSONValue?) throws(Flaw) -> (name: String, digest: SHA256Digest?) {
      guard let digest = descriptor?["digest"]?.text.flatMap(SHA256Digest.prefixed) else {
        throw Flaw("names a blob without a SHA-256 digest")
      }
      return ("blobs/sha256/\(digest)", digest)
    }

    func path(_ name: String) throws(Flaw) -> String {
      let path: String = HostFile.real(root + "/" + name)
      let status: FileStatus?
      do throws(HostError) { status = try HostFile.status(path) } catch { throw Flaw(error.message) }
      guard FileTree.relative(path, to: root) != nil, status?.kind == .file else {
        throw Flaw("lacks the file \(name.debugDescription)")
      }
      return path
    }

    private func read(_ name: String, expecting digest: SHA256Digest? = nil) throws(Flaw) -> [UInt8] {
      let (path, bytes): (String, [UInt8])
      path = try self.path(name)
      do throws(HostError) { bytes = try HostFile.read(path, limit: 4 << 20) } catch {
        throw Flaw(error.message)
      }
      if let digest, SHA256.digest(of: bytes) != digest { throw .mismatch(FileTree.name(of: name)) }
      return bytes
    }

    static func json(_ bytes: [UInt8], _ title: String) throws(Flaw) -> JSONValue {
      do throws(JSONError) {
        return try JSONReader.parse(
          bytes, limits: JSONLimits(bytes: 4 << 20, depth: 32, takesAnyNumber: true))
      } catch {
        throw Flaw("has a damaged \(title): \(error)")
      }
    }
  }
}
