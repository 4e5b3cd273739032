internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `state`.
extension ServiceSchema {
  static let state = ObjectSchema(
    "a state directory",
    [
      Field(
        "path", .scalar(Grammar.statePath), "Path inside /var/lib.",
        default: .described("the service name"), example: "store/data"),
      Field("size", .scalar(Grammar.size), "Expected size.", example: "10GiB"),
      Field(
        "at", .scalar(Grammar.directoryPath), "Path of the directory in the service's container.",
        default: .described("its path on the host"), example: "/data"),
    ])
}

extension ServiceDecoder {
  func state(of service: String) -> [StateDirectory] {
    tree.named("state").compactMap { name, node in
      if let size = node.sourced(ByteCount.init) {
        return StateDirectory(name: name, path: Sourced(service, .standard("state.path")), size: size)
      }
      var directory: StateDirectory = StateDirectory(
        name: name, path: node.text("path") ?? Sourced(service, .standard("state.path")),
        size: node.sourced("size", ByteCount.init))
      directory.mountPoint = node.sourced("at", TargetPath.init)
      return directory
    }
  }
}
