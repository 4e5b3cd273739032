internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns the directories in `state`. One without a `path` is named after the service.
  func decodeStateDirectories(of service: Name) -> [StateDirectory] {
    tree.namedEntries(in: ServiceKeys.state).map { name, node in
      // The short form of a directory is its size alone.
      var directory = StateDirectory(
        name: name, path: node[StateKeys.path] ?? Sourced(service.description, .standard("state.path")),
        size: node.value(as: StateKeys.size.grammar) ?? node[StateKeys.size])
      directory.mountPoint = node[StateKeys.at]
      return directory
    }
  }
}
