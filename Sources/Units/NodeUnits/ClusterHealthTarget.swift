import Diagnostics
import SystemdUnits

/// The target that starts the cluster's health check on NixOS, once for each boot.
///
/// Every switch starts the inactive units of `multi-user.target`, and waits for them. This target stays active in
/// place of the check, so that a switch leaves the check alone and `systemctl start` repeats it.
enum ClusterHealthTarget {
  static let name: String = "cluster-health-check.target"

  static var file: UnitFile {
    let origin = Origin.standard("first-boot.type")
    let unit = [
      UnitFile.Directive("Description", "Cluster health check of this boot", origin),
      // A switch starts every other active target again.
      UnitFile.Directive("X-OnlyManualStart", "true", origin),
    ]
    let install = [UnitFile.Directive("WantedBy", "multi-user.target", .standard("unit.install"))]
    return UnitFile(
      name: name, comments: [NodeUnits.comment],
      sections: [UnitFile.Section("Unit", unit), UnitFile.Section("Install", install)])
  }
}
