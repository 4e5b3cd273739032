internal import Bundles
internal import Encodings

/// The release keys of a node. The files themselves are read: NixOS and earlier installers do not report them.
public struct NodeTrust: Hashable, Sendable {
  /// Where they are.
  public static let directory = "/etc/imagegen/keys.d"

  /// Identifiers of its keys, revoked or not.
  public var keys: Set<String> { Set(files.values) }
  /// The same by the names of their files.
  public private(set) var files: [String: String] = [:]
  /// Those that have signed the active bundle.
  public let signers: Set<String>
  /// Identifiers that no longer count.
  public private(set) var revoked: Set<String> = []
  /// How many keys must have signed a bundle.
  public private(set) var threshold = 1
  /// A file that cannot be understood, and why. It might have revoked any key.
  public private(set) var fault: String?

  /// Identifiers that count.
  public var trusted: Set<String> { keys.subtracting(revoked) }

  /// Reads the lines of describe-secrets.sh.
  init(_ values: [String: String]) {
    signers = Set((values["signers"] ?? "").split(separator: " ").map(String.init))
    for (name, text) in values.below("trust.").sorted(by: >) {
      let file = Base64.decode(Array(text.utf8)) ?? []
      do throws(KeyFile.Fault) {
        switch name {
        case "revoked": revoked = try KeyFile.revoked(file)
        case "threshold": threshold = try KeyFile.threshold(file)
        default: files[name] = try BundleKey(file: file).keyID
        }
      } catch {
        fault = "\(Self.directory)/\(name)\(error.line.map { ":\($0)" } ?? ""): \(error.message)"
      }
    }
  }
}

extension NodeShell {
  /// Has the node trust these `.pub` files in place of those that it has. What it has revoked stays revoked.
  public func trust(only keys: TarArchive, keepsThreshold: Bool, on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await command(Resource.replaceKeys, keepsThreshold ? [] : ["threshold"], input: keys.bytes, on: host)
  }

  /// Puts a public key in place of those in some files of `NodeTrust.directory`. All other keys stay.
  public func trust(_ key: [UInt8], inPlaceOf files: [String], on host: RemoteHost)
    async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      Resource.succeedKey, [NodeTrust.directory, "\(key.count)"] + files, input: key, on: host)
  }
}

extension [String: String] {
  /// The values whose keys have a prefix, by the rest of the key.
  func below(_ prefix: String) -> [String: String] {
    reduce(into: [:]) {
      if $1.key.hasPrefix(prefix) { $0[String($1.key.dropFirst(prefix.count))] = $1.value }
    }
  }
}
