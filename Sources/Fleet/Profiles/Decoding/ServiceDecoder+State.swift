internal import Diagnostics
internal import FleetModel
internal import YAMLSources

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
