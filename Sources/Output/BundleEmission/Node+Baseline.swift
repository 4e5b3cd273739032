internal import Bundles
internal import Diagnostics
internal import FleetModel

extension Node {
  /// The people, paths and closed ports that the installer sets up on a host without NixOS.
  var baseline: BundleManifest.HostBaseline {
    var baseline = BundleManifest.HostBaseline()
    guard !target.isNixOS, outputs.contains(.files) else { return baseline }
    baseline.people = (target.hasApt ? access.users : []).map {
      BundleManifest.Person(name: $0.name.value.description, userID: $0.userID?.value, groups: $0.groupNames)
    }
    if closesOtherPorts { baseline.sshPorts = sshPorts }
    for file in services.flatMap(\.files) where !file.afterChange.isEmpty {
      baseline.fileCommands[file.path.value.relative] = file.afterChange
    }
    let entries = pathEntries.sorted { $0.path.value < $1.path.value }
    for entry in entries {
      let path = entry.path.value.relative
      switch entry.kind {
      case .absent: baseline.absentPaths.append(path)
      case .link(let target): baseline.links[path] = target
      case .directory(let rights):
        baseline.directories.append(
          BundleManifest.DeclaredDirectory(
            path: path, owner: rights.owner?.description, group: rights.group?.description,
            mode: rights.mode?.bits))
      }
    }
    let namedGroups =
      services.flatMap(\.files).compactMap(\.group?.value) + services.flatMap(\.downloads).compactMap(\.group)
      + entries.compactMap(\.directoryRights?.group)
    let createdGroups =
      accounts.map(\.name) + access.admins.map(\.name) + access.users.flatMap { [$0.name] + $0.groups }
    baseline.requiredGroups = Set(namedGroups).subtracting(createdGroups.map(\.value)).map(\.description)
      .sorted()
    return baseline
  }
}
