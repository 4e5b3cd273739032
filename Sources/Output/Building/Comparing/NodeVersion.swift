internal import Artifacts
internal import NodeDescriptions

/// A node on one side of a comparison.
struct NodeVersion {
  let name: String
  let description: NodeDescription
  /// Its files, under the paths that they have with the node's next name.
  let files: ComparedFiles

  /// Returns where a file of a node's directory in the flake is if the node has another name.
  static func path(_ path: String, of name: String, whenCalled otherName: String) -> String {
    let directory = "flake/nodes/\(name)/"
    return path.hasPrefix(directory) ? "flake/nodes/\(otherName)/" + path.dropFirst(directory.count) : path
  }
}
