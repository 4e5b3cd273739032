internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NixEmission

/// A node, and where the former results have the same machine.
struct NodeComparison {
  let node: Node
  /// The name in the former results, which differs after a rename.
  let formerName: String
  /// The former results of the whole fleet.
  let fleetDirectory: String

  var name: String { node.name.value.description }

  /// The former files, under the paths that they have with the node's present name.
  var formerFiles: ComparedFiles { ComparedFiles { "\(fleetDirectory)/\(formerPath(of: $0))" } }

  /// Returns where the former results have a file of the node's directory or of the flake.
  func formerPath(of path: String) -> String {
    guard path.hasPrefix("flake/") else { return "\(formerName)/\(path)" }
    let directory = "flake/nodes/\(name)/"
    return path.hasPrefix(directory) ? "flake/nodes/\(formerName)/" + path.dropFirst(directory.count) : path
  }

  func compareUserModules(with nextFiles: ComparedFiles) -> UserModuleChanges {
    UserModuleChanges(nodeName: name, formerName: formerName, former: formerFiles, next: nextFiles)
  }
}
