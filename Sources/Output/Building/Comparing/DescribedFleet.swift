internal import Artifacts
public import Diagnostics
internal import Digests
internal import FleetModel
internal import NixEmission
internal import NodeDescriptions
public import Pipeline
internal import Profiles

/// A fleet that was checked and described in memory. Two of these are compared without building either.
public struct DescribedFleet: Sendable {
  private struct DescribedNode: Sendable {
    let node: Node
    let description: NodeDescription
    /// The files that a description leaves out: the user's modules, and private files from the profiles.
    let files: [Artifact]
  }

  /// What `check` finds, without a secret store and without today's date.
  public let report: Report
  private let fleetName: Name
  private let nodes: [String: DescribedNode]
  /// The files of the flake that all nodes share.
  private let sharedFiles: [Artifact]

  public init(_ part: FleetSelection.Part) {
    var nodes: [String: DescribedNode] = [:]
    let checked = FleetChecking.describe(part.nodes, in: part.context) { products in
      guard let description = products.description else { return }
      let privateFiles = products.tree.artifacts.filter { $0.path.description.hasPrefix("extra-files/") }
      nodes[products.node.name.value.description] = DescribedNode(
        node: products.node, description: description, files: privateFiles + products.flake)
    }
    self.nodes = nodes
    fleetName = part.context.fleet.name.value
    report = checked.report
    sharedFiles = checked.value ?? []
  }

  /// Returns the changes of each node since a former version of the fleet, in the order of their names.
  public func changes(since former: DescribedFleet) -> [NodeChanges] {
    var formerNodes = FormerNodes(Set(former.nodes.keys), currentNames: Set(nodes.keys))
    // The descriptions have the flake's inputs, and what else flake.nix says changes no node's system.
    let shared = Self.compare(former.sharedFiles, with: sharedFiles).filter { $0.path != "flake/flake.nix" }
      .map(SharedFileChange.init)
    let changes = nodes.sorted { $0.key < $1.key }.map { name, next in
      let formerName = formerNodes.claimFormerName(of: name, on: next.description.machine) {
        former.nodes[$0]?.description
      }
      guard let formerName, let old = former.nodes[formerName] else {
        return NodeChanges(addedNode: "\(fleetName)/\(name)")
      }
      let formerFiles = old.files.map { Self.rename($0, from: formerName, to: name) }
      return NodeComparison(
        of: next.node,
        from: NodeVersion(name: formerName, description: old.description, files: ComparedFiles(formerFiles)),
        to: NodeVersion(name: name, description: next.description, files: ComparedFiles(next.files))
      ).changes(in: Self.compare(formerFiles, with: next.files), and: next.node.target.isNixOS ? shared : [])
      { _ in .unclassified("the file")
      }
    }
    return changes
      + formerNodes.deleted.sorted().compactMap { name in
        former.nodes[name].map {
          NodeChanges(deletedNode: "\(fleetName)/\(name)", meaning: $0.description.meaningOfRemoval)
        }
      }
  }

  private static func rename(_ file: Artifact, from formerName: String, to name: String) -> Artifact {
    guard formerName != name else { return file }
    var renamed = file
    renamed.path =
      ArtifactPath(NodeVersion.path(file.path.description, of: formerName, whenCalled: name)) ?? file.path
    return renamed
  }

  /// Returns the files that differ between two lists.
  private static func compare(_ former: [Artifact], with next: [Artifact]) -> [FileChange] {
    var remaining = Dictionary(former.map { ($0.path, $0) }) { first, _ in first }
    var kinds: [(path: ArtifactPath, kind: FileChange.Kind)] = next.compactMap { file in
      guard let old = remaining.removeValue(forKey: file.path) else { return (file.path, .added) }
      guard hasSameContent(old, as: file) else { return (file.path, .changed) }
      return old.mode == file.mode ? nil : (file.path, .mode)
    }
    kinds += remaining.keys.sorted().map { ($0, .removed) }
    guard !kinds.isEmpty else { return [] }
    let (old, new) = (ComparedFiles(former), ComparedFiles(next))
    return kinds.map { FileChange($0.description, $1, former: old, next: new) }
  }

  private static func hasSameContent(_ first: Artifact, as second: Artifact) -> Bool {
    switch (first.content, second.content) {
    case (.bytes(let one), .bytes(let other)): one == other
    case (.file(_, let one, _), .file(_, let other, _)): one == other
    // No secret is read here, so a secret only differs from a file of another kind.
    case (.secret, .secret): true
    default: false
    }
  }
}
