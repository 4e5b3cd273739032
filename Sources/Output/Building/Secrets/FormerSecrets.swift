internal import Artifacts
internal import Bundles
internal import Encodings
internal import Host
internal import SecretStore
internal import Synchronization

/// An entry of `secrets` in a node's manifest: where one of its files comes from, whether it was written or not.
struct SecretRecord {
  var sources: [SecretFile]
  /// `ReleaseKeys.storeID`.
  var store: String?
  /// Of sealed sources: changes with their values, and says nothing about them.
  var stamp: String?

  func json(at path: ArtifactPath) -> JSONValue {
    .object([
      "path": .string(path.description), "sources": .strings(sources.map(\.path)),
      "store": store.map { .string($0) }, "stamp": stamp.map { .string($0) },
    ])
  }
}

/// The secrets in a node's previous results.
struct FormerSecrets {
  let directory: String
  private(set) var records: [ArtifactPath: SecretRecord] = [:]
  /// Private files of the store that were written in plain text.
  private(set) var plain: [ArtifactPath] = []
  /// Files whose secrets the store lacked.
  private(set) var missing: Set<ArtifactPath> = []
  /// Earlier versions wrote no records.
  private var predatesRecords = false
  /// This is `nil` if the manifest cannot be read. A build must call `checkManifest` before it drops any file.
  private(set) var manifestText: [UInt8]?
  /// The manifest's entries for all files.
  private(set) var fileEntries: [JSONValue] = []

  init(_ directory: String) {
    self.directory = directory
    guard let text = try? HostFile.read(directory + "/manifest.json", limit: 64 << 20),
      let manifest = try? JSONReader.parse(text, limits: JSONLimits(bytes: 64 << 20, depth: 16))
    else { return }
    manifestText = text
    fileEntries = manifest["files"]?.elements ?? []
    let path = { (entry: JSONValue) in ArtifactPath(entry["path"]?.text ?? "") }
    for entry in manifest["secrets"]?.elements ?? [] {
      guard let path = path(entry) else { continue }
      records[path] = SecretRecord(
        sources: (entry["sources"]?.elements ?? []).compactMap { SecretFile($0.text ?? "") },
        store: entry["store"]?.text, stamp: entry["stamp"]?.text)
    }
    predatesRecords = manifest["secrets"] == nil
    missing = Set((manifest["missing"]?.elements ?? []).compactMap(path))
    plain = fileEntries.filter { $0["kind"]?.text == ArtifactKind.secret.rawValue }
      .compactMap(path).filter { predatesRecords || records[$0] != nil }
  }

  /// Gives results of earlier versions their records. Their store shows in a public file, or in the bundle's signature.
  ///
  /// - Parameter sources: Of the files that the node has today.
  mutating func complete(with sources: [ArtifactPath: SecretSource], _ inputs: BuildInputs) {
    guard predatesRecords else { return }
    let sharesFile = sources.contains { path, source in
      guard let file = source.files.first, !file.isPrivate, file.folder != SecretFile.authorities,
        let former = try? bytes(of: path)
      else { return false }
      return former == (try? inputs.store.read(file))
    }
    let signers = ((try? HostFile.list(directory + "/bundle")) ?? []).flatMap { entry in
      (try? BundleSignature.read(ReleaseKeys.signatures(in: "\(directory)/bundle/\(entry.name)") ?? [])) ?? []
    }.map(\.keyID)
    let store =
      signers.first(where: inputs.keys.isOfStore) ?? signers.first ?? (sharesFile ? inputs.keys.storeID : nil)
    for (path, source) in sources { records[path] = SecretRecord(sources: source.files, store: store) }
  }

  /// `nil` if the file does not exist.
  func bytes(of path: ArtifactPath) throws(HostError) -> [UInt8]? {
    do throws(HostError) { return try HostFile.read("\(directory)/\(path)", limit: SecretFolder.limit) } catch
    {
      if error.isAbsence { return nil }
      throw error
    }
  }

  /// Whether a plain file came from this store, which still has the secret or its successor.
  func isDispensable(_ path: ArtifactPath, _ inputs: BuildInputs) -> Bool {
    guard let record = records[path], let store = record.store, inputs.keys.isOfStore(store),
      (try? inputs.store.missing(among: record.sources)) == []
    else { return false }
    // What has taken the place of a lost secret does not open what that one guarded.
    return !missing.contains(path)
  }
}

/// The certificates in a fleet's previous results. They stand in for those that the store lacks.
final class FormerCertificates: Sendable {
  private let results: String
  private let places = Mutex<[SecretFile: String]?>(nil)

  init(in results: String) { self.results = results }

  subscript(file: SecretFile) -> [UInt8]? {
    let place = places.withLock { places in
      places = places ?? search()
      return places?[file]
    }
    return place.flatMap { try? HostFile.read($0, limit: SecretFolder.limit) }
  }

  private func search() -> [SecretFile: String] {
    var places: [SecretFile: String] = [:]
    for node in (try? HostFile.list(results)) ?? [] {
      let former = FormerSecrets(results + "/" + node.name)
      for (path, record) in former.records {
        for file in record.sources where !file.isPrivate { places[file] = "\(former.directory)/\(path)" }
      }
    }
    return places
  }
}
