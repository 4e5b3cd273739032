internal import Diagnostics
internal import ProgramSources

extension ProfileSet {
  /// Where the profiles are, for the readers in `ProgramSources`.
  var location: FleetLocation {
    var directoriesByProfile: [SourceID: String] = [:]
    if folders.count > 1 {
      for file in digests { directoriesByProfile[file.source] = folder(of: file.source)?.path }
    }
    return FleetLocation(
      name: name ?? "", directories: folders.map(\.path),
      profileEntries: ["fleet.yaml"] + DocumentKind.allCases.compactMap(\.folder),
      directoriesByProfile: directoriesByProfile, places: places)
  }

  /// The paths of all files that the fleet is loaded from.
  var filePaths: [String] {
    digests.map { folder + "/" + $0.path } + nodes.map(\.path)
  }
}
