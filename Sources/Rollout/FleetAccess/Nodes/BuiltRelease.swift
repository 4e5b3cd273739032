internal import BundleEmission
internal import Bundles
internal import Digests
public import FleetModel
public import Host
public import NodeConnections

/// The release of a node as it was built: a bundle, or a NixOS system.
public struct BuiltRelease: Sendable {
  /// What the node names it by: the digest of the bundle's manifest, or a store path.
  public var digest: String { identity.digest }
  /// Its name for people.
  public var version: String { identity.version }
  /// As the node will describe it.
  public let identity: NodeStatus.Release
  /// The file and its bytes; `nil` for a NixOS system.
  public let bundle: (path: String, size: Int)?
  /// Whether anyone has signed the bundle; `nil` for a NixOS system.
  public let isSigned: Bool?
  /// Known for a system of the user's flake, of which the profile says nothing.
  public var machine: BuiltRelease.Machine?

  /// - Parameter release: `nil` for a system that is known by its store path alone.
  public init(system path: String, of release: Release?) {
    identity = NodeStatus.Release(
      system: path, version: release?.version.value, sequence: release?.sequence.value)
    (bundle, isSigned) = (nil, nil)
  }

  /// Reads a node's directory in `out/FLEET`; `nil` if it has no bundle.
  public init?(nodeDirectory node: String) {
    let folder = node + "/bundle"
    guard let name = try? HostFile.list(folder).map(\.name).first(where: { $0.hasSuffix(".tar") }),
      let (head, size) = try? Self.head(of: folder + "/" + name)
    else { return nil }
    let start = BundleStart(head)
    guard let manifest = start.manifest, let digest = start.digest else { return nil }
    identity = NodeStatus.Release(digest: digest.description, manifest)
    bundle = (folder + "/" + name, size)
    isSigned = start.signatures != nil
  }

  /// Whether it is what a node runs, whatever secrets it was installed with.
  public func isActive(in status: NodeStatus?) -> Bool {
    guard identity.sequence != nil else { return status?.release?.digest == digest }
    return status?.release.map {
      ($0.digest, $0.version, $0.sequence) == (digest, version, identity.sequence)
    }
      ?? false
  }

  /// Whether no later build has put another bundle in its place.
  public var isUnchangedOnDisk: Bool {
    guard let bundle else { return true }
    return (try? Self.head(of: bundle.path)).flatMap { BundleStart($0.bytes).digest?.description } == digest
  }

  /// The beginning of the bundle, which a node can check before it has the rest.
  public func readBundleHeader() throws(HostError) -> [UInt8]? {
    guard let bundle else { return nil }
    return try Self.head(of: bundle.path).bytes
  }

  /// All of the bundle.
  public var fullCopy: BundleCopy? {
    bundle.map { BundleCopy(of: $0.path, digest: digest, ranges: [0..<$0.size]) }
  }

  /// The members that `BundleStart` reads, and the size of the whole file.
  private static func head(of bundle: String) throws(HostError) -> (bytes: [UInt8], size: Int) {
    let reader = try HostReader(bundle)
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
