internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Turns a service that has `container` into a container service, and leaves any other unchanged.
  func applyContainerSettings(to service: inout Service) {
    guard let node = tree[ServiceKeys.container],
      var container = Container(
        of: service.name.value, hasInit: node[ContainerKeys.`init`].value, origin: node.origin)
    else { return }
    container.user = node[ContainerKeys.user]?.value
    container.entryPoint = node[ContainerKeys.entrypoint].map(\.value)
    container.capabilities = node[ContainerKeys.capabilities].map(\.value)
    // The working directory is inside the container, so the unit has none.
    container.workingDirectory = service.workingDirectory?.value
    service.workingDirectory = nil
    service.kind = .container(container)
    // Podman runs as root, which also owns the host's copies of the container's files.
    service.identity = .account(Sourced(.root, node.origin))
    service.packages += Container.packages.map { Sourced($0, node.origin) }
  }
}
