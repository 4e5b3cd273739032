internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  /// Ships the image as a directory of the service. This comes last, so that no reference can name it.
  mutating func shipImage() {
    guard let container = evaluation.service.container, let name = Name("container") else { return }
    evaluation.service.directories.append(
      ServiceDirectory(
        name: Sourced(name, container.origin), path: Sourced(container.imagePath, container.origin),
        content: nil, build: container.step))
  }
}
