public import Artifacts

/// A node on one side of a comparison.
public struct NodeVersion {
  /// The node's name on that side.
  public let name: String
  public let description: NodeDescription
  /// Its files, under the paths that they have with the node's next name.
  public let files: ComparedFiles

  public init(name: String, description: NodeDescription, files: ComparedFiles) {
    self.name = name
    self.description = description
    self.files = files
  }

  /// Returns where a file of a node's directory in the flake is if the node has another name.
  public static func path(_ path: String, of name: String, whenCalled otherName: String) -> String {
    let directory = "flake/nodes/\(name)/"
    return path.hasPrefix(directory) ? "flake/nodes/\(otherName)/" + path.dropFirst(directory.count) : path
  }
}
