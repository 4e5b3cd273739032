internal import Bundles
internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
public import NetbootEmission
internal import SecretGeneration
public import SecretStore

/// A root with what its manifests say.
public struct PublishedRoot: ~Copyable {
  public let root: BootRoot
  private let secrets: SecretStores

  /// What stands before the manifest's bytes in the signed message: a signature of a bundle is none of a root.
  private static let domain = Array("imagegen/netboot/v1\0".utf8)

  /// Lends a root, made where there is none, while no other run writes to it.
  ///
  /// - Parameter secrets: Where the fleets' release keys are, which sign manifests.
  public nonisolated(nonsending) static func with<Value>(
    _ path: String, secrets: SecretStores, patience: Int = 10,
    _ work: nonisolated(nonsending) (borrowing PublishedRoot) async throws(BootRootError) -> Value
  ) async throws(BootRootError) -> Value {
    let whole = try BootRootError.host { () throws(HostError) in try RootReading.absolute(path) }
    return try await BootRoot.locked(whole, patience: patience) { () async throws(BootRootError) in
      try await work(PublishedRoot(root: BootRoot(lockedAt: whole), secrets: secrets))
    }
  }

  private init(root: consuming BootRoot, secrets: SecretStores) {
    self.root = root
    self.secrets = secrets
  }

  /// The plan of a generation; `nil` when there is none, or its manifest is none.
  public func plan(of number: Int) throws(BootRootError) -> BootPlan? {
    let path: String = root.path
    return try BootRootError.host { () throws(HostError) in try RootManifest(of: number, in: path)?.plan }
  }

  /// What serves.
  public struct Served: Sendable {
    /// Empty before the first.
    public private(set) var plan = BootPlan()
    public private(set) var generation: Int?
    /// Whether its manifest has an earlier format, which ends with the next generation.
    public private(set) var hasEarlierFormat: Bool = false
    /// Digests of its files by their paths, where this very version of the tool wrote and checked them.
    var digests: [String: SHA256Digest] = [:]

    /// Nothing: before the first generation.
    public init() {}

    /// Reads a root without its lock, and without any change. A directory that is no root yet serves nothing.
    public init(in root: String) throws(BootRootError) {
      let link: String = root + "/" + BootRoot.current
      guard try BootRootError.host({ () throws(HostError) in try HostFile.status(link) }) != nil else {
        return
      }
      let target: String = try BootRootError.host { () throws(HostError) in try HostFile.target(of: link) }
      guard let number = Int(target.split(separator: "/").last ?? ""),
        let manifest = try BootRootError.host({ () throws(HostError) in
          try RootManifest(serving: number, in: root)
        })
      else { throw .unreadable(path: link + "/manifest.json") }
      (generation, plan) = (number, manifest.plan)
      hasEarlierFormat = manifest.version < RootManifest.latestVersion
      // Without the list, all files are made again.
      guard manifest.json["tool"]?.text == ToolVersion.name, !hasEarlierFormat,
        let list = try? BootRoot.read("SHA256SUMS", of: number, in: root),
        SHA256.digest(of: list).description == manifest.json["files"]?.text
      else { return }
      digests = DigestList.read(list) ?? [:]
    }

    /// Places of a plan's machines whose files it has as they are; `named` ones are made again all the same.
    public func unchanged(in plan: BootPlan, except named: [BootMachine] = []) -> Set<Int> {
      digests.isEmpty ? [] : plan.unchanged(since: self.plan, except: named)
    }
  }

  public func served() throws(BootRootError) -> Served { try Served(in: root.path) }

  /// The number of the next generation.
  public func next() throws(BootRootError) -> Int { ((try root.numbers()).last ?? 0) + 1 }

  /// Publishes a plan as the next generation, and returns its number and any warnings.
  public nonisolated(nonsending) func publish(
    _ plan: BootPlan, over served: Served, why: String
  ) async throws(BootRootError) -> (number: Int, warnings: [String]) {
    let number = try next()
    let files = BootTree.files(
      of: plan, number: number, root: root.path, unchanged: served.unchanged(in: plan))
    return (number, try await publish(plan, files, as: number, over: served, why: why))
  }

  /// Publishes the files of a plan as the generation that they were made for, and returns any warnings.
  public nonisolated(nonsending) func publish(
    _ plan: BootPlan, _ tree: BootFiles, as number: Int, over served: Served, why: String
  ) async throws(BootRootError) -> [String] {
    let former = try root.serving()
    var files = tree.texts.map { BootFile($0.path, Array($0.text.utf8)) }
    files += BootProofs.all(of: plan, in: root.path).map { BootFile($0.path, $0.bytes) }
    files += tree.kept.map { kept in BootFile(kept: kept.path) { Array(kept.text().utf8) } }
    var sums = files.map { file in
      let known = file.isKept ? served.digests[file.path] : nil
      return (path: file.path, digest: known ?? SHA256.digest(of: file.bytes()))
    }
    sums += tree.links.map { ($0.path, $0.file.digest) }
    let list = DigestList.bytes(of: sums.sorted { $0.path < $1.path })
    let manifest = manifest(of: plan, number, files: SHA256.digest(of: list))
    files += [BootFile("SHA256SUMS", list), BootFile("manifest.json", manifest)]
    if let signature = signature(of: manifest, plan) {
      files.append(BootFile("manifest.json.sig", signature))
    }
    try root.retireSightings(of: served.plan, notIn: plan)
    try await root.publish(
      number, files: files.sorted { $0.path < $1.path }, links: tree.links.map { ($0.path, $0.file.path) },
      folders: GRUBTree.folders(of: plan))
    let line = JSONLine([
      "time": "\(HostClock.secondsSince1970)", "generation": "\(number)",
      "former": former.map { "\($0)" } ?? "", "why": why,
    ])
    // The generation is served by now, so the command has succeeded whatever becomes of the log.
    do throws(BootRootError) {
      try root.log(line)
      return []
    } catch {
      return ["generation \(number) is served, but is not in the log: \(error.failure.message)"]
    }
  }

  private func manifest(of plan: BootPlan, _ number: Int, files: SHA256Digest) -> [UInt8] {
    var writer = JSONObjectWriter(capacity: 1000 * plan.machines.count)
    writer.add("version", .integer(RootManifest.latestVersion))
    writer.add("generation", .integer(number))
    writer.add("tool", .string(ToolVersion.name))
    writer.add("files", .string(files.description))
    writer.beginObject("plan")
    plan.write(to: &writer)
    return writer.finish()
  }

  /// A line for each fleet that has a release key here, as in a bundle.
  private func signature(of manifest: [UInt8], _ plan: BootPlan) -> [UInt8]? {
    let signatures = Set(plan.machines.map(\.fleet)).sorted().compactMap { fleet -> BundleSignature? in
      guard let signer = ReleaseSigner(secrets.folder(of: fleet)),
        let bytes = signer.sign(Self.domain + manifest)
      else { return nil }
      return try? BundleSignature(bytes, publicKey: signer.publicKey.bytes)
    }
    return signatures.isEmpty ? nil : BundleSignature.file(signatures)
  }
}
