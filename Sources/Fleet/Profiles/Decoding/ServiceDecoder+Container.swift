internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Makes a container service of one that has the key.
  func contain(_ service: inout Service) {
    guard let node = tree["container"], var container = Container(of: service.name.value, node.origin) else {
      return
    }
    container.user = node.text("user")?.value
    container.entryPoint = node.list("entrypoint") { $0 }.map(\.value)
    container.capabilities = node.list("capabilities") { $0 }.map(\.value)
    container.hasInit = node.sourced("init", Grammar.truth)?.value ?? true
    (container.workingDirectory, service.workingDirectory) = (service.workingDirectory?.value, nil)
    service.kind = .container(container)
    // That of Podman, and of the host's copies of its files.
    service.identity = .account(Sourced(.root, node.origin))
    service.packages += Container.packages.map { Sourced($0, node.origin) }
  }
}
