internal import Diagnostics
public import Host
public import Profiles

/// Finds fleets: a folder with a `fleet.yaml`, or one of the folders directly in it that have one.
public enum FleetFinder {
  /// The fleets' folders, in order of name.
  public static func folders(in profiles: String) throws(HostError) -> [String] {
    if try HostFile.status(profiles + "/fleet.yaml") != nil { return [profiles] }
    var folders: [String] = []
    for entry in try HostFile.list(profiles) where entry.kind == .directory && !entry.name.hasPrefix(".") {
      let folder = profiles + "/" + entry.name
      if try HostFile.status(folder + "/fleet.yaml") != nil { folders.append(folder) }
    }
    return folders
  }

  /// Returns the files such as `fleet.yml` that keep a directory from being found as a fleet.
  static func misnamedFleetFiles(in profiles: String) throws(HostError) -> [MisnamedFleetFile] {
    if try HostFile.status(profiles + "/fleet.yaml") != nil { return [] }
    let entries = try HostFile.list(profiles).filter { $0.kind == .directory && !$0.name.hasPrefix(".") }
    return ([profiles] + entries.map { profiles + "/" + $0.name }).compactMap {
      MisnamedFleetFile(in: $0, shownAs: $0)
    }
  }

  /// The folders of the fleets beside one without nodes that use it, which makes it a base. Where none can be seen, its
  /// lack of nodes is an error.
  public static func users(ofBase base: ProfileSet) -> [String] {
    guard base.nodes.isEmpty, let beside = try? folders(in: base.parentFolder) else { return [] }
    var registry: SourceRegistry = SourceRegistry()
    return beside.filter { ProfileLoader.load(folder: $0, registry: &registry).value?.uses(base) == true }
  }
}
