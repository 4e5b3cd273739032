internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension Compatibility {
  /// Reads the `imagegen` key of a composed fleet.yaml.
  init(fleetDocument: YAMLNode) {
    let version = fleetDocument[FleetKeys.fleet]?[FleetIdentityKeys.imagegen]
    self.init(version: version.map { DottedVersion($0.value) })
  }
}
