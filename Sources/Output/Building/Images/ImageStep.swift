internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import ProgramSources

/// Gets the image of a container, and leaves it as an OCI directory that has nothing but that image, with each layer compressed.
struct ImageStep {
  let placed: PlacedStep
  let source: ContainerSource
  let tell: @Sendable (String) -> Void

  /// Has a link for each layer that the last run has compressed, from the digest of its content to its blob. Compressing a base
  /// image takes longer than all else in a small change.
  private static let compressed: String = ".compressed"

  private enum Problem: Error {
    case image(ImageLayout.Flaw)
    case host(HostError)
  }

  func run() throws(CommandFailure) -> Report {
    let work: String = placed.scratch + "/work"
    do throws(HostError) {
      try HostFile.removeTree(placed.scratch)
      try HostFile.makeDirectories(work + "/image/blobs/sha256", mode: 0o755)
      try HostFile.makeDirectories(work + "/" + Self.compressed, mode: 0o755)
    } catch {
      throw .environment(error)
    }
    // The next run removes it if this fails.
    defer { try? HostFile.removeTree(work) }
    return try get(in: work)
  }

  private func get(in work: String) throws(CommandFailure) -> Report {
    let (step, engine) = (placed.step, ImageEngine(work: work, architecture: placed.architecture, tell: tell))
    let verb: (doing: String, plain: String) =
      switch source {
      case .dockerfile: ("building", "build")
      case .registry: ("fetching", "fetch")
      case .archive: ("reading", "read")
      }
    tell("\(verb.doing) \(step.subject) for \(placed.architecture.rawValue)")
    if let refusal = try engine.get(source, for: step) {
      return Report(
        Diagnostic(
          ShippingRules.failedBuild, "cannot \(verb.plain) \(step.subject): \(refusal.cause)",
          at: step.output.span,
          help: refusal.help))
    }
    do throws(Problem) {
      let layout: ImageLayout
      do throws(ImageLayout.Flaw) {
        layout = try ImageLayout(in: engine.result, for: placed.architecture)
      } catch {
        throw .image(error)
      }
      try write(layout, in: work)
      try host { () throws(HostError) in
        try HostFile.rename(work + "/image", to: placed.candidate)
        try HostFile.removeTree(placed.directory + "/" + Self.compressed)
        try HostFile.rename(work + "/" + Self.compressed, to: placed.directory + "/" + Self.compressed)
      }
      return Report()
    } catch {
      switch error {
      case .host(let error): throw .environment(error)
      case .image(let flaw):
        return Report(
          Diagnostic(
            ShippingRules.unfitImage, "\(step.subject) \(flaw.message)", at: step.output.span, help: flaw.help
          ))
      }
    }
  }

  private func write(_ layout: ImageLayout, in work: String) throws(Problem) {
    let directory: String = work + "/image"
    let blobs: String = directory + "/blobs/sha256/"
    var layers: [JSONValue] = []
    for layer in layout.layers { layers.append(try add(layer, to: blobs, in: work)) }
    let put = { (bytes: [UInt8], type: String) throws(HostError) -> JSONValue in
      let digest: SHA256Digest = SHA256.digest(of: bytes)
      try HostFile.write(bytes, to: blobs + digest.description, mode: 0o644)
      return Self.descriptor(type, digest, bytes.count)
    }
    try host { () throws(HostError) in
      let manifest: JSONValue = .object([
        "schemaVersion": .integer(2), "mediaType": .string("application/vnd.oci.image.manifest.v1+json"),
        "config": try put(layout.configuration, "config.v1+json"), "layers": .array(layers),
      ])
      let index: JSONValue = .object([
        "schemaVersion": .integer(2), "manifests": .array([try put(manifest.compact, "manifest.v1+json")]),
      ])
      try HostFile.write(index.compact, to: directory + "/index.json", mode: 0o644)
      try HostFile.write(
        Array(#"{"imageLayoutVersion":"1.0.0"}"#.utf8), to: directory + "/oci-layout", mode: 0o644)
    }
  }

  private func add(_ layer: ImageLayout.Layer, to blobs: String, in work: String) throws(Problem) -> JSONValue
  {
    let given: Measure = try host { () throws(HostError) in try Measure(layer.path) }
    if let promised = layer.digest ?? (given.compression == nil ? layer.content : nil),
      promised != given.digest
    {
      throw .image(.mismatch(promised.description))
    }
    let copy: String = blobs + "new"
    let ready: Measure? = given.compression == nil ? formerBlob(with: given.digest) : given
    let ended: HostProgram.Result = try host { () throws(HostError) in
      try HostProgram.run(
        [
          "sh", "-c", (ready == nil ? "gzip -n" : "cat") + #" <"$1" >"$2""#, "sh", (ready ?? given).path,
          copy,
        ],
        seconds: 3600)
    }
    guard ended.status == 0 else {
      let cause: String = String(decoding: ended.errors.split(separator: 10).last ?? [], as: UTF8.self)
      throw .image(ImageLayout.Flaw("cannot be copied: \(cause)", help: "make room in \(placed.directory)"))
    }
    return try host { () throws(HostError) in
      let kept: Measure = if let ready { ready } else { try Measure(copy) }
      try HostFile.rename(copy, to: blobs + kept.digest.description)
      if given.compression == nil {
        let link: String = "\(work)/\(Self.compressed)/\(given.digest)"
        // An image may have a layer twice.
        try HostFile.removeTree(link)
        try HostFile.link(link, to: "../\(placed.step.version)/blobs/sha256/\(kept.digest)")
      }
      return Self.descriptor("layer.v1.tar+" + (kept.compression ?? "gzip"), kept.digest, kept.size)
    }
  }

  /// One that is gone or damaged is made again.
  private func formerBlob(with content: SHA256Digest) -> Measure? {
    let path: String = HostFile.real("\(placed.directory)/\(Self.compressed)/\(content)")
    return (try? Measure(path)).flatMap { path.hasSuffix("/\($0.digest)") ? $0 : nil }
  }

  private static func descriptor(_ type: String, _ digest: SHA256Digest, _ size: Int) -> JSONValue {
    .object([
      "mediaType": .string("application/vnd.oci.image." + type), "digest": .string("sha256:\(digest)"),
      "size": .integer(size),
    ])
  }

  private func host<Value>(_ body: () throws(HostError) -> Value) throws(Problem) -> Value {
    do throws(HostError) { return try body() } catch { throw .host(error) }
  }

  private struct Measure {
    let path: String
    let digest: SHA256Digest
    let size: Int
    let compression: String?

    init(_ path: String) throws(HostError) {
      self.path = path
      let reader: HostReader = try HostReader(path)
      var hash: SHA256 = SHA256()
      var piece: [UInt8] = try reader.read(1 << 18)
      compression =
        piece.starts(with: [0x1f, 0x8b])
        ? "gzip" : piece.starts(with: [0x28, 0xb5, 0x2f, 0xfd]) ? "zstd" : nil
      while !piece.isEmpty {
        hash.update(piece)
        piece = try reader.read(1 << 18)
      }
      digest = hash.finish()
      size = reader.status.size
    }
  }
}
