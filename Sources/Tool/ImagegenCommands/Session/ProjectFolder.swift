internal import Host
internal import Pipeline

/// Where a project is: the nearest directory, from the working one up, whose `profiles` has a fleet.
enum ProjectFolder {
  /// The way there, such as `../../`; empty where the working directory has profiles or no directory has any. The search
  /// ends at the root of a repository.
  static func search(for profiles: String) -> String {
    guard var folder = WorkingFolder().path, !exists(profiles) else { return "" }
    var way = ""
    while folder != "/", !exists(way + ".git") {
      way += "../"
      folder = WorkingFolder.parent(of: folder)
      if let fleets = try? FleetFinder.folders(in: way + profiles), !fleets.isEmpty { return way }
    }
    return ""
  }

  private static func exists(_ path: String) -> Bool { ((try? HostFile.status(path)) ?? nil) != nil }
}
