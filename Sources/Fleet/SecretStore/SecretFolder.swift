internal import Age
public import Host

/// The secret material of a fleet: the folder `secrets/FLEET`, plain or encrypted.
///
/// Everything here is by reference; `read` alone opens bytes, and only what stages a build, delivers
/// to a node or mints calls it.
public struct SecretFolder: Sendable {
  /// What a look at a file shows.
  public enum State: Hashable, Sendable {
    /// It is not there.
    case missing
    /// It is there, with this many bytes.
    case present(size: Int)
    /// It is there and must not be used.
    case flawed(SecretFlaw)
  }

  /// A file as the store has it.
  enum Stored {
    case missing
    case plain([UInt8])
    case sealed(SealedFile)
    case flawed(SecretFlaw)
  }

  /// No key, certificate or password is larger, in bytes.
  public static let limit = 1 << 20

  var directory: StoreDirectory
  /// What opens it if it is encrypted.
  public let keyring: Keyring
  /// Whether it is a lab's, and so not the store that the fleet's `secret-store.id` is about.
  public let isOfLab: Bool

  /// Names a folder; it need not be there.
  public init(_ path: String, keyring: Keyring = Keyring(), isOfLab: Bool = false) {
    directory = StoreDirectory(path)
    self.keyring = keyring
    self.isOfLab = isOfLab
  }

  /// The folder as the user gave it, with the fleet's name.
  public var path: String { directory.path }

  /// Whether it is encrypted. A store that has lost its `store.pub` must not go on in plain text.
  public var isSealed: Bool {
    [StoreKey.file, SecretFile.releaseKey.sealedPath].contains { (try? directory.status($0)) != nil }
  }

  /// Whether this is a store, and a file of that name in it is a secret that is not encrypted.
  public func hasPlainSecret(_ file: SecretFile) -> Bool {
    file.isPrivate && SecretFile(stored: file.path) == file && file.folder != Operators.folder
      && (try? releaseFiles())?.isEmpty == false
  }

  /// What a look at a file shows. Needs no key.
  public func state(of file: SecretFile) throws(HostError) -> State {
    switch try stored(file) {
    case .missing: .missing
    case .plain(let bytes): .present(size: bytes.count)
    case .sealed(let sealed): .present(size: sealed.age.size)
    case .flawed(let flaw): .flawed(flaw)
    }
  }

  /// A text that changes with the value of a sealed file and says nothing about it; `nil` for any other file. Needs no key.
  public func stamp(of file: SecretFile) throws(HostError) -> String? {
    if case .sealed(let sealed) = try stored(file) { sealed.stamp } else { nil }
  }

  /// Whether a sealed value was generated because the store had none, and not to replace one. Needs no key.
  public func isFirstValue(_ file: SecretFile) -> Bool {
    if case .sealed(let sealed)? = try? stored(file) { sealed.label?.origin.isFirst == true } else { false }
  }

  /// The path of a file as it is on the disk, for messages.
  public func path(of file: SecretFile) -> String {
    path + "/" + ((try? directory.status(file.sealedPath)) == nil ? file.path : file.sealedPath)
  }

  /// Those of the files that are not there, in the order given. What is flawed counts as there:
  /// reading it says what is wrong.
  public func missing(among files: [SecretFile]) throws(HostError) -> [SecretFile] {
    var missing: [SecretFile] = []
    for file in files where try state(of: file) == .missing { missing.append(file) }
    return missing
  }

  /// The keys that sign bundles and the public halves of such keys, those of others too, in order of name.
  public func releaseFiles() throws(HostError) -> [SecretFile] {
    try files(in: SecretFile.keys).filter(\.isOfRelease)
  }

  /// The private halves of the release keys that were replaced.
  public func formerReleaseKeys() throws(HostError) -> [SecretFile] {
    try files(in: SecretFile.keys).filter { $0.name.hasPrefix("former-release.") && $0.isPrivate }
  }

  /// The files in one folder or in all, in order.
  public func files(in folder: String? = nil) throws(HostError) -> [SecretFile] {
    Set(try directory.list(folder).compactMap(SecretFile.init(stored:))).filter {
      $0.folder != Operators.folder
    }
    .sorted()
  }

  /// The bytes of a file; a certificate as PEM, however it was saved. The first sealed one may ask for a passphrase.
  public func read(_ file: SecretFile) throws(SecretError) -> [UInt8] {
    switch try SecretError.onHost({ () throws(HostError) in try stored(file) }) {
    case .missing: throw .missing(file)
    case .flawed(let flaw): throw .flawed(file, flaw)
    case .plain(let bytes): return file.name.hasSuffix(".crt") ? KeyText.certificate(bytes) : bytes
    case .sealed(let sealed): return try sealed.open(with: keyring.keys(of: directory)).value
    }
  }

  /// Opens an encrypted store now, to learn whether that is possible.
  public func unlock() throws(SecretError) {
    if isSealed { _ = try keyring.keys(of: directory) }
  }

  /// A sealed file wins over a plain one of the same name: git keeps only the first up to date.
  func stored(_ file: SecretFile) throws(HostError) -> Stored {
    let folder = try directory.status(file.folder)
    if let folder, folder.kind != .directory {
      return .flawed(.folderNotReal(path: path + "/" + file.folder))
    }
    // A build without a store asks for every secret of every node.
    if folder == nil, !directory.isInTransaction, try directory.status(".") == nil { return .missing }
    guard file.isPrivate, let status = try directory.status(file.sealedPath) else { return try plain(file) }
    guard status.kind == .file, let content = try directory.read(file.sealedPath) else {
      return .flawed(.notRegular)
    }
    do throws(SecretFlaw) { return .sealed(try SealedFile(content.bytes, as: file)) } catch {
      return .flawed(error)
    }
  }

  func plain(_ file: SecretFile) throws(HostError) -> Stored {
    // Git gives folders and public files the modes of the user's umask.
    let isInGit = isSealed
    for (name, shown) in [(".", path), (file.folder, path + "/" + file.folder)] where !isInGit {
      if let mode = try directory.status(name)?.mode, mode & 0o077 != 0 {
        return .flawed(.folderExposed(path: shown, mode: mode))
      }
    }
    guard let status = try directory.status(file.path) else { return .missing }
    guard status.size <= Self.limit else { return .flawed(.tooLarge) }
    guard status.kind == .file, let content = try directory.read(file.path) else {
      return .flawed(.notRegular)
    }
    // Private: nothing for others, and nothing to run. Public: nobody else may change it.
    let forbidden: UInt16 = file.isPrivate ? 0o7177 : isInGit ? 0 : 0o7022
    if content.mode & forbidden != 0 { return .flawed(.exposed(mode: content.mode)) }
    if !file.isPrivate, KeyText.hasConflict(content.bytes) { return .flawed(.conflict) }
    return content.bytes.isEmpty ? .flawed(.empty) : .plain(content.bytes)
  }
}
