public import Diagnostics
public import Digests
public import FleetModel

/// A node and the file it is from.
public struct ResolvedNode: Sendable {
  /// The node.
  public var node: Node
  /// The digest of its file's bytes, and of those that it includes.
  public let inputDigest: SHA256Digest
  /// Its file's place in the registry.
  public let source: SourceID
  public internal(set) var doubts: NodeDoubts
  /// Whether its system disk lacks a key that the machine can report.
  let hasOpenDisk: Bool

  /// Whether it boots from the network, and its MAC address or its system disk is not known yet.
  public var lacksHardware: Bool {
    hasOpenDisk || node.outputs.contains(.netboot) && node.macAddresses.isEmpty
  }
}
