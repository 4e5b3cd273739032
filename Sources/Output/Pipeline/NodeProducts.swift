public import Artifacts
public import Diagnostics
public import Digests
public import FleetModel
public import NodeDescriptions

/// The files that were generated for one node, before anything is written.
public struct NodeProducts: Sendable {
  public let node: Node
  /// The node's profile in the registry of source files.
  public let source: SourceID
  /// The files of `out/FLEET/NODE`.
  public let tree: ArtifactTree
  /// The node's files in the fleet's flake, including those that it shares with other nodes.
  public let flake: [Artifact]
  /// The digest of everything that the files were made from.
  public let inputs: SHA256Digest
  /// The node's description, or `nil` if the environment asks for none.
  public let description: NodeDescription?

  /// The content of `report/findings.json`, or `nil` if the node has no report.
  public var findings: [UInt8]? {
    let file = tree.artifacts.first { $0.path.description == "report/findings.json" }
    if case .bytes(let bytes) = file?.content { return bytes }
    return nil
  }
}
