internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

extension DeploymentStep {
  /// Whether the node is a newly installed NixOS whose services wait for their data.
  var isHeld: Bool { answer?.status?.isHeld == true }

  /// Returns whether a NixOS node can run a service's migration only once it has switched.
  ///
  /// Before the switch, a task sees the programs and files of the next system, but only the accounts and directories of the
  /// running one.
  func needsSwitch(beforeMigrating service: FleetNode.Service) -> Bool {
    guard node.system.isWholeSystem, let status = answer?.status else { return false }
    guard !status.isHeld else { return true }
    guard let systemPreview else { return false }
    let profile = service.profile
    let isNew = !service.units.allSatisfy(status.services.map(\.unit).contains)
    let lacksAccount = profile.user.map { !systemPreview.accounts.contains($0.description) } ?? false
    let lacksDirectory = profile.writablePaths.map(\.value.description).contains { path in
      systemPreview.directories.contains(path) && status.directories?.contains(path) == false
    }
    return isNew || lacksAccount || lacksDirectory || hasReleaseFilesAmongData
  }

  /// Whether a service writes to a directory that also has files of the release. A task's view of the next system would make
  /// that directory read-only.
  private var hasReleaseFilesAmongData: Bool {
    let services = node.profile.services
    let dataPaths = services.flatMap(\.dataPaths).map { $0.value + "/" }
    let releasePaths =
      services.flatMap(\.programs).flatMap(\.linksOnNixOS).map(\.path.description)
      + services.flatMap(\.files).map(\.path.value.description) + changedSecrets
    return releasePaths.contains { path in dataPaths.contains(where: path.hasPrefix) }
  }
}
