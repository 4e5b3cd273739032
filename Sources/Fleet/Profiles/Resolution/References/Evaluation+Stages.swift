internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What `ServiceResolution` tells an evaluation between its stages, so that later references can name it.
extension Evaluation {
  /// The facts that `evaluatePosture` has recorded, sorted by name.
  var postureFacts: [PostureFact] {
    posture.map { PostureFact(key: $0.key, value: $0.value) }.sorted { $0.key < $1.key }
  }

  /// Replaces the references in the service's `posture`, and records each fact for `{posture: …}`.
  mutating func evaluatePosture(in tree: YAMLNode) {
    for (name, node) in tree.namedEntries(in: ServiceKeys.posture) {
      if let value = evaluateText(node) { posture[name.value.description] = value }
    }
  }

  /// Adds resolved credentials to the service, with their findings, and records their paths for `{secret: …}` and its like.
  mutating func adopt(_ credentials: ResolvedCredentials) {
    for finding in credentials.report.diagnostics { add(finding) }
    credentialPaths = credentials.paths
    service.credentials = credentials.systemdCredentials
    service.secretPaths = credentials.deliveries.map(\.path.value)
    service.secretReadings = credentials.paths.compactMapValues(\.delivered)
  }

  /// Clears the record of the ports that references have named so far.
  mutating func forgetNamedPorts() {
    namedPorts = []
    listenPorts = []
  }

  /// Marks each port of the service that a `{listen: …}` has named so far.
  mutating func markPortsWithListenReferences() {
    for index in service.ports.indices {
      service.ports[index].hasListenReference = listenPorts.contains(service.ports[index].name.value)
    }
  }
}
