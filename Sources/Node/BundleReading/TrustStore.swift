public import Bundles
public import InstallerCalls

/// The keys that a node trusts: `*.pub` of a folder, each a line `ed25519 KEYID BASE64`; `revoked`, a key identifier
/// a line; `threshold`, how many keys must have signed, 1 where it is not there.
public struct TrustStore: Sendable {
  /// Where they are on a node.
  public static let folder = "etc/imagegen/keys.d"
  /// Most bytes of a key and of the threshold, and of the list of revoked keys, which only grows.
  private static let (fileLimit, listLimit) = (4096, 1 << 20)
  /// Most keys.
  private static let keyLimit = 64

  /// The keys.
  public var keys: [BundleKey]
  /// Identifiers of keys that are trusted no more.
  public var revoked: Set<String>
  /// How many of the keys must have signed.
  public var threshold: Int

  /// Makes a store.
  public init(keys: [BundleKey], revoked: Set<String> = [], threshold: Int = 1) {
    self.keys = keys
    self.revoked = revoked
    self.threshold = threshold
  }

  /// Identifiers of the keys whose signatures count, in order.
  public var trustedIDs: [String] { keys.map { $0.keyID }.filter { !revoked.contains($0) }.sorted() }
  /// Identifiers of revoked keys, in order.
  public var revokedIDs: [String] { revoked.sorted() }

  /// Reads a directory of the tree, `.` for the tree's root. `owner`: who may own the keys besides root.
  ///
  /// One file that is not understood refuses all: it might have revoked a key, or asked for another signature.
  public init(_ tree: NodeTree, _ folder: String, owner: UInt32 = 0) throws(InstallerError) {
    self.init(keys: [])
    let files = KeyFolder(tree: tree, folder: folder, owner: owner)
    for name in try files.names() {
      if name.utf8.count > 4, name.hasSuffix(".pub") {
        try add(key: name, of: files)
      } else if name == "revoked" {
        let help =
          "write one identifier on each line: the second word of the key's .pub file; a comment starts with #"
        revoked = try files.read(name, limit: Self.listLimit, help: help, KeyFile.revoked)
      } else if name == "threshold" {
        let help = "write how many keys must have signed, such as 2"
        threshold = try files.read(name, limit: Self.fileLimit, help: help, KeyFile.threshold)
      }
    }
  }

  /// Refuses a bundle whose manifest too few of the trusted keys have signed.
  public func check(_ manifest: [UInt8], signatures: [BundleSignature]) throws(InstallerError) {
    guard !keys.isEmpty else {
      throw InstallerError(
        .key, "this node trusts no key", help: "copy the fleet's release.pub into the keys directory")
    }
    let message = BundleSignature.message(for: manifest)
    var valid = 0
    var strangers: [String] = []
    for signature in signatures {
      guard let key = keys.first(where: { $0.keyID == signature.keyID }), !revoked.contains(key.keyID) else {
        strangers.append(signature.keyID)
        continue
      }
      guard Ed25519.verify(signature.bytes, of: message, by: key.bytes) else {
        throw InstallerError(.signature, "the signature of key \(key.keyID) is invalid")
      }
      valid += 1
    }
    guard valid < threshold else { return }
    if let stranger = strangers.first {
      let why = revoked.contains(stranger) ? "revoked" : "not trusted on this node"
      throw InstallerError(
        .key,
        "signed by key \(stranger), which is \(why); \(valid) of \(threshold) required signatures are valid")
    }
    throw InstallerError(.signature, "\(valid) of \(threshold) required signatures are valid")
  }

  private mutating func add(key name: String, of files: KeyFolder) throws(InstallerError) {
    let help = "copy the file again from secrets/FLEET/keys, or remove it"
    let key = try files.read(name, limit: Self.fileLimit, help: help) { bytes throws(KeyFile.Fault) in
      try BundleKey(file: bytes)
    }
    guard Ed25519.isStrong(key: key.bytes) else {
      throw InstallerError(
        .key, "\(files.place(name)): the key is weak: anybody can sign for it", help: "remove the file")
    }
    guard !keys.contains(key) else { return }
    guard keys.count < Self.keyLimit else {
      throw InstallerError(
        .key, "\(files.place(name)): a node trusts at most \(Self.keyLimit) keys",
        help: "remove the keys that sign no more")
    }
    keys.append(key)
  }
}
