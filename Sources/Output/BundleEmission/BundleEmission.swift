public import Artifacts
public import Bundles
public import Diagnostics
public import Digests
public import FleetModel

/// Writes a node's bundle: `bundle/NODE-VERSION.tar`.
public enum BundleEmission {
  /// Makes the zstd frame of a file with this path, digest and size, and says how long it is.
  public typealias FrameSize = @Sendable (String, SHA256Digest, Int) -> Int?

  /// What a bundle says of the build it is from.
  public struct Build: Sendable {
    /// The version of this tool.
    public var toolVersion: String
    /// The digest of the build's inputs, where it is known.
    public var inputs: SHA256Digest?
    /// Bytes of the zstd frame of a file of the fleet folder; `nil` where the file goes into the bundle as it is.
    public var frame: FrameSize
    /// Whether the bundle gets its bill of materials and its provenance. Nothing is found in them.
    public var attests: Bool
    /// The same for all nodes of a build.
    public var trees: BundleTrees.Shared
    /// The units that Podman's generator makes of the node's Quadlets.
    public var quadletUnits: [String] = []

    /// Makes a build.
    public init(
      toolVersion: String, inputs: SHA256Digest?, frame: @escaping FrameSize = { _, _, _ in nil },
      attests: Bool = true, trees: BundleTrees.Shared = BundleTrees.Shared()
    ) {
      self.trees = trees
      self.attests = attests
      self.toolVersion = toolVersion
      self.inputs = inputs
      self.frame = frame
    }
  }

  /// The bundle of a node.
  ///
  /// - Parameters:
  ///   - contents: `BundleContents.files` of the node.
  ///   - units: What `NodeUnits` says of the node's units.
  ///   - signing: without anybody who can sign, the bundle has no `manifest.sig`, which is said.
  ///   - fingerprint: SHA-256 of a delivered certificate's DER, once it is minted.
  public static func artifacts(
    for node: Node, of fleet: Fleet, contents: [BundleFile], units: UnitTable, build: Build,
    signing: BundleSigning,
    fingerprint: (SecretReference) -> SHA256Digest? = { _ in nil }
  ) -> Checked<[Artifact]> {
    let name = "bundle/\(node.name.value)-\(fleet.release.version.value).tar"
    guard let path = ArtifactPath(name) else {
      return Checked(
        nil,
        Report(
          Diagnostic(
            BundleRules.content, "'\(name)' is not a valid file name", at: fleet.release.version.span)))
    }
    let requirements = BundleRequirements(node: node, fleet: fleet)
    var manifest = requirements.manifest(
      toolVersion: build.toolVersion, fingerprint: fingerprint)
    let frames = fleet.release.compression.value == .zstd ? frames(of: contents, build) : [:]
    let shipped: ShippedTrees = ShippedTrees(node)
    let trees: BundleTrees?
    do throws(BundleTrees.Flaw) { trees = try build.trees.trees(shipped, beside: contents) } catch {
      let span: Span? = shipped.all.first { $0.path == error.tree }?.origin.span
      return Checked(nil, Report(finding(error.error, node: node, contents: contents, at: span)))
    }
    manifest.files = contents.map { $0.manifestFile(frames) } + (trees?.rows ?? [])
    manifest.host.keptLines = manifest.host.madeFiles.sorted().compactMap { path -> KeptLines? in
      let recipe: BundleFile? = contents.first { $0.path.relative == FileRecipe.path(of: path) }
      guard case .bytes(let bytes)? = recipe?.content else { return nil }
      return FileRecipe(reading: bytes).flatMap { KeptLines(of: $0, at: path) }
    }
    manifest.host.quadletUnits = node.existingUnits.filter(build.quadletUnits.contains)
    manifest.units = BundleUnits(node: node, table: units).units(in: manifest)
    manifest.nixOSRequirements = BundleManifest.NixOSRequirements(for: node, units: units)
    let statements = BundleAttestations(
      node: node, fleet: fleet, files: manifest.files, toolVersion: build.toolVersion,
      inputs: build.inputs)
    let attestations = build.attests ? statements.members : []
    manifest.attestations = attestations.map {
      BundleManifest.Attestation(name: $0.name, digest: SHA256.digest(of: $0.bytes))
    }
    do throws(BundleError) {
      let bytes = try manifest.encoded()
      var signatures = ManifestSignatures(bytes, bundle: path, of: node)
      try signatures.add(signing)
      var assembly = BundleAssembly()
      try assembly.add(
        magic: manifest.magic, manifest: bytes, signature: signatures.file, attestations: attestations,
        files: contents,
        frames: frames)
      let artifact = Artifact(
        path, kind: .bundle, content: .concatenation(assembly.finish(with: trees)), origin: node.name.origin)
      return Checked([artifact], signatures.report)
    } catch {
      return Checked(nil, Report(finding(error, node: node, contents: contents)))
    }
  }

  /// Sizes of frames by the digest of what is in them: of two files with one content both are compressed, or none.
  private static func frames(of contents: [BundleFile], _ build: Build) -> [SHA256Digest: Int] {
    var frames: [SHA256Digest: Int] = [:]
    for case .file(let path, let digest, let size) in contents.map(\.content) where frames[digest] == nil {
      frames[digest] = build.frame(path, digest, size)
    }
    return frames
  }

  private static func finding(
    _ error: BundleError, node: Node, contents: [BundleFile], at fallback: Span? = nil
  ) -> Diagnostic {
    if case .text = error { return NonASCIIText.diagnostic(for: node) }
    let place = { (path: String) in
      contents.last { $0.path.relative == path }?.origin.span
        ?? node.deliveries.first { $0.path.value.relative == path }?.path.span
        ?? ShippedTrees(node).all.first { $0.path.relative == path }?.origin.span
    }
    let (rule, span): (Rule, Span?) =
      switch error {
      case .pathConflict(let path, let other):
        (BundleRules.pathConflict, place(path) ?? place(other))
      case .path(let path): (BundleRules.content, place(path))
      case .memberSize, .fileCount, .manifestSize: (BundleRules.limit, nil)
      case .memberName, .text, .signature, .json, .field, .mode, .notCanonical,
        .refused, .list, .link:
        (BundleRules.content, nil)
      }
    return Diagnostic(
      rule, "bundle of \(node.name.value): \(error.message)", at: span ?? fallback ?? node.name.span,
      help: rule.code == BundleRules.limit.code
        ? "leave out files that the node does not need, or put them into one program's directory" : nil,
      node: node.name.value.description)
  }
}

extension BundleFile {
  /// The file's row in the manifest.
  func manifestFile(_ frames: [SHA256Digest: Int]) -> BundleManifest.File {
    var file = BundleManifest.File(
      path: path.relative, fileClass: fileClass, mode: mode.bits, owner: owner.description,
      size: size, digest: digest, encoding: frames[digest].map { .zstd(size: $0) } ?? .raw)
    file.group = group?.description
    if hasHeader, case .bytes(let bytes) = content { file.body = ReleaseChange.bodyDigest(of: bytes) }
    return file
  }
}
