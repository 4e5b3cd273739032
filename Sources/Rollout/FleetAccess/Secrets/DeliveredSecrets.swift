public import FleetModel
internal import Host
public import NodeConnections
public import SecretStore

/// The secrets and certificates of a node. They go from the store to the node through memory alone.
public struct DeliveredSecrets: Sendable {
  /// In order of path.
  public private(set) var files: [DeliveredFile]
  /// `nil` until the files are read.
  public private(set) var store: StoreContents?
  /// `extra-files`, for what the build makes.
  private let directory: String

  init(_ node: Node, declared: [Name: SecretDeclaration], directory: String) {
    self.directory = directory
    let all =
      node.builtSecrets.map { DeliveredFile(path: $0.description) }
      + node.deliveries.map { DeliveredFile($0, of: node.name.value, declared: declared) }
    var seen = Set<String>()
    files = all.filter { seen.insert($0.path).inserted }.sorted { $0.path < $1.path }
  }

  public var paths: [String] { files.map(\.path) }
  /// Paths of certificates, those of CAs included.
  public var certificatePaths: [String] { files.filter(\.isCertificate).map(\.path) }
  /// The files of the store that they are made of.
  public var sources: [SecretFile] { files.flatMap { $0.source?.files ?? [] } }

  public func files(at paths: [String]) -> [DeliveredFile] {
    let paths = Set(paths)
    return files.filter { paths.contains($0.path) }
  }

  /// What the profiles call the secrets at these paths.
  public func names(of paths: [String]) -> [String] { files(at: paths).filter { $0.stored != nil }.names }

  /// Takes what the store has; the result says why a file cannot be made of that.
  public mutating func loadContents(from store: StoreContents) -> SecretError? {
    self.store = store
    var failure: SecretError?
    for (index, file) in files.enumerated() {
      if let source = file.source {
        guard source.files.allSatisfy({ store.values[$0] != nil }) else { continue }
        do throws(SecretError) { files[index].bytes = try source.read(through: store.read) } catch {
          failure = error
        }
      } else {
        files[index].bytes = try? HostFile.read(directory + file.path, limit: SecretFolder.limit)
      }
    }
    return failure
  }

  /// The file with the certificates of a CA.
  public func file(ofAuthority name: Name) -> DeliveredFile? { files.first { $0.role == .authority(name) } }

  /// Delivers other certificates for some CAs than the store has.
  ///
  /// - Parameter alone: Whether nothing else is delivered.
  public mutating func overrideAuthorityFiles(
    with certificates: [Name: [UInt8]], removingOtherFiles alone: Bool
  ) {
    files = files.compactMap { file in
      guard case .authority(let name) = file.role, let bytes = certificates[name] else {
        return alone ? nil : file
      }
      var file: DeliveredFile = file
      file.bytes = bytes
      return file
    }
  }

  /// Whether the node has a host key that is not the store's. Other tools may decrypt their secrets with it.
  public func keepsHostKey(given answer: NodeAnswer?) -> Bool {
    files.contains { file in
      file.role == .hostKey && file.stored?.isPrivate == true
        && answer?.secrets[file.path].map { $0 != file.digest } == true
    }
  }

  /// The files that a node should have of these.
  public func expectedFiles(given answer: NodeAnswer?) -> [DeliveredFile] {
    keepsHostKey(given: answer) ? files.filter { $0.role != .hostKey } : files
  }

  /// Files that neither the store nor the build has.
  public func missingFiles(given answer: NodeAnswer?) -> [DeliveredFile] {
    expectedFiles(given: answer).filter { file in
      file.source == nil ? file.bytes == nil : file.stored.flatMap { store?.missing.contains($0) } == true
    }
  }

  /// Files that the node lacks, or has with another content.
  public func changedPaths(given answer: NodeAnswer) -> [String] {
    expectedFiles(given: answer).filter { $0.digest != nil && $0.digest != answer.secrets[$0.path] }.map(
      \.path)
  }
}
