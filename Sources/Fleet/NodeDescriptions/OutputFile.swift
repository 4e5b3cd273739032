/// The names by which a description refers to the files of the output. They do not depend on the node's name.
public enum OutputFile {
  /// The node's bundle, whose file name has the version.
  public static let bundle: String = "bundle"
  /// The list of a NixOS node's services.
  public static let serviceList: String = nodeModule("services.nix")
  /// The copies of the release's own description.
  public static let releaseDescriptions: [String] = [
    "files/" + ReleaseDescription.path, nodeModule(ReleaseDescription.fileName),
  ]

  /// Returns the name of a file in the node's directory of the flake.
  public static func nodeModule(_ fileName: String) -> String { "flake/node/" + fileName }

  /// Returns the one name of a service's Nix module, of its texts and of their variants for single nodes.
  public static func serviceModule(_ service: String) -> String { "flake/services/" + service }

  /// Returns the name of the file at a path in the node's directory, or at a path below `flake`.
  public static func name(of path: String) -> String {
    guard path.hasPrefix("flake/") else { return path.hasPrefix("bundle/") ? bundle : path }
    let parts = path.split(separator: "/", maxSplits: 3)
    switch (parts.dropFirst().first, parts.count) {
    case ("nodes", 4): return nodeModule(String(parts[3]))
    case ("services", 3...): return serviceModule(String(parts[2].prefix { $0 != "+" && $0 != "." }))
    case ("inputs", 3...): return parts.prefix(3).joined(separator: "/")
    default: return path
    }
  }
}
