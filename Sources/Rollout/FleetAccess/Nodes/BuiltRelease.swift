internal import BundleEmission
internal import Bundles
internal import Digests
public import FleetModel
public import Host
public import NodeConnections

/// The release of a node as it was built: a bundle, or a NixOS system.
public struct BuiltRelease: Sendable {
  /// The identifier of the release on a node: the digest of the bundle's manifest, or a store path.
  public var digest: String { identity.digest }
  /// The human-readable name of the release.
  public var version: String { identity.version }
  /// The release as the node will report it.
  public let identity: NodeStatus.Release
  /// The path of the bundle and its size in bytes, or `nil` for a NixOS system.
  public let bundle: (path: String, size: Int)?
  /// Whether anyone has signed the bundle; `nil` for a NixOS system.
  public let isSigned: Bool?
  /// The identifiers of the keys that have signed the bundle.
  private(set) var signers: Set<String> = []
  /// The machine that the system is for. It is set for the user's own flake, where the profile does not
  /// describe the machine.
  public var machine: BuiltRelease.Machine?

  /// Creates the release for the NixOS system at a store path.
  ///
  /// - Parameter release: The version and sequence, or `nil` if only the store path is known.
  public init(system path: String, of release: Release?) {
    identity = NodeStatus.Release(
      system: path, version: release?.version.value, sequence: release?.sequence.value)
    bundle = nil
    isSigned = nil
  }

  /// Reads the bundle in a node's directory of `out/FLEET`. Returns `nil` if there is no readable bundle.
  public init?(nodeDirectory: String) {
    let directory = nodeDirectory + "/bundle"
    guard let name = try? HostFile.list(directory).map(\.name).first(where: { $0.hasSuffix(".tar") }),
      let (header, size) = try? Self.readHeader(ofBundleAt: directory + "/" + name)
    else { return nil }
    let start = BundleStart(header)
    guard let manifest = start.manifest, let digest = start.digest else { return nil }
    identity = NodeStatus.Release(digest: digest.description, manifest)
    bundle = (directory + "/" + name, size)
    isSigned = start.signatures != nil
    signers = Set((start.signatures.flatMap { try? BundleSignature.read($0) } ?? []).map(\.keyID))
  }

  /// Returns whether a node runs this release, regardless of the secrets that it was installed with.
  public func isActive(in status: NodeStatus?) -> Bool {
    guard let active = status?.release, active.digest == digest else { return false }
    return identity.sequence == nil || (active.version == version && active.sequence == identity.sequence)
  }

  /// Whether the file on disk is still this bundle. A later build may have replaced it.
  public var isUnchangedOnDisk: Bool {
    guard let bundle else { return true }
    guard let header = try? Self.readHeader(ofBundleAt: bundle.path) else { return false }
    return BundleStart(header.bytes).digest?.description == digest
  }

  /// Reads the beginning of the bundle, which a node can check before it has the rest. Returns `nil` for a
  /// NixOS system.
  public func readBundleHeader() throws(HostError) -> [UInt8]? {
    guard let bundle else { return nil }
    return try Self.readHeader(ofBundleAt: bundle.path).bytes
  }

  /// A transfer of the entire bundle, or `nil` for a NixOS system.
  public var fullCopy: BundleCopy? {
    bundle.map { BundleCopy(of: $0.path, digest: digest, ranges: [0..<$0.size]) }
  }

  /// Reads the leading members of a bundle, which `BundleStart` parses. Returns them with the size of the
  /// whole file.
  private static func readHeader(ofBundleAt path: String) throws(HostError) -> (bytes: [UInt8], size: Int) {
    let reader = try HostReader(path)
    var bytes = try reader.read(64 << 10)
    if BundleStart(bytes).signatures == nil { bytes += try reader.read(BundleStart.limit - bytes.count) }
    return (Array(bytes.prefix(BundleStart(bytes).size)), reader.status.size)
  }

  /// The machine that a NixOS configuration is written for.
  public struct Machine: Sendable {
    /// The Nix platform, such as `aarch64-linux`.
    public let platform: String?
    public let hostName: String?

    public init(platform: String?, hostName: String?) {
      self.platform = platform
      self.hostName = hostName
    }
  }
}
