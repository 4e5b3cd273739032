public import FleetModel
internal import Host
public import NodeConnections
public import SecretStore

/// The secrets and certificates of a node. They go from the store to the node through memory alone.
public struct DeliveredSecrets: Sendable {
  /// The files, sorted by path.
  public private(set) var files: [DeliveredFile]
  /// The contents of the store, or `nil` until the files are loaded.
  public private(set) var store: StoreContents?
  /// The `extra-files` directory, which holds the files that the build creates.
  private let extraFilesDirectory: String

  /// Lists the files that a node's profile needs, without loading their contents.
  init(_ node: Node, declaredSecrets: [Name: SecretDeclaration], extraFilesDirectory: String) {
    self.extraFilesDirectory = extraFilesDirectory
    let allFiles =
      node.builtSecrets.map { DeliveredFile(path: $0.description) }
      + node.deliveries.map { DeliveredFile($0, of: node.name.value, declaredSecrets: declaredSecrets) }
    var seenPaths: Set<String> = []
    files = allFiles.filter { seenPaths.insert($0.path).inserted }.sorted { $0.path < $1.path }
  }

  public var paths: [String] { files.map(\.path) }
  /// The paths of all certificates, including those of CAs.
  public var certificatePaths: [String] { files.filter(\.isCertificate).map(\.path) }
  /// The files in the store from which the delivered files are made.
  public var sources: [SecretFile] { files.flatMap { $0.source?.files ?? [] } }

  /// Returns the files that have one of these paths on the node.
  public func files(at paths: [String]) -> [DeliveredFile] {
    let paths = Set(paths)
    return files.filter { paths.contains($0.path) }
  }

  /// Returns the names that the profiles use for the stored secrets at these paths.
  public func names(of paths: [String]) -> [String] { files(at: paths).filter { $0.stored != nil }.names }

  /// Loads the contents of each file from the store or the build's output. Files with a missing source are
  /// skipped.
  ///
  /// - Returns: The last error in making a file from the store's values, or `nil` if there was none.
  public mutating func loadContents(from store: StoreContents) -> SecretError? {
    self.store = store
    var lastError: SecretError?
    for (index, file) in files.enumerated() {
      if let source = file.source {
        guard source.files.allSatisfy({ store.values[$0] != nil }) else { continue }
        do throws(SecretError) { files[index].bytes = try source.read(through: store.read) } catch {
          lastError = error
        }
      } else {
        files[index].bytes = try? HostFile.read(extraFilesDirectory + file.path, limit: SecretFolder.limit)
      }
    }
    return lastError
  }

  /// Returns the file with the certificates of a CA, if the node gets one.
  public func file(ofAuthority name: Name) -> DeliveredFile? { files.first { $0.role == .authority(name) } }

  /// Replaces the contents that are delivered for some CAs. The store does not change.
  ///
  /// - Parameter removingOtherFiles: Whether to deliver only the replaced files.
  public mutating func overrideAuthorityFiles(
    with certificates: [Name: [UInt8]], removingOtherFiles: Bool
  ) {
    files = files.compactMap { file in
      guard case .authority(let name) = file.role, let bytes = certificates[name] else {
        return removingOtherFiles ? nil : file
      }
      var file = file
      file.bytes = bytes
      return file
    }
  }

  /// Returns whether the node has a host key that differs from the store's. Such a key is kept, because
  /// other tools may decrypt their secrets with it. It may still be in another directory than the profile's.
  public func keepsHostKey(given answer: NodeAnswer?) -> Bool {
    files.contains { file in
      file.role == .hostKey && file.stored?.isPrivate == true
        && [answer?.secrets[file.path], answer?.hostKeyDigest].contains { $0 != nil && $0 != file.digest }
    }
  }

  /// Returns the secret files that the node should get, which exclude the ssh host key if it keeps its own.
  public func expectedFiles(given answer: NodeAnswer?) -> [DeliveredFile] {
    keepsHostKey(given: answer) ? files.filter { $0.role != .hostKey } : files
  }

  /// Returns the secret files that the node should get, but that neither the secret store nor the build provides.
  public func missingFiles(given answer: NodeAnswer?) -> [DeliveredFile] {
    expectedFiles(given: answer).filter { file in
      file.source == nil ? file.bytes == nil : file.stored.flatMap { store?.missing.contains($0) } == true
    }
  }

  /// Returns the paths of the loaded files that the node lacks, or has with other contents.
  public func changedPaths(given answer: NodeAnswer) -> [String] {
    expectedFiles(given: answer)
      .filter { $0.digest != nil && $0.digest != answer.secrets[$0.path] }
      .map(\.path)
  }
}
