public import Diagnostics

/// Where a fleet's profiles are, which is all that the readers of its programs need to know about them.
public struct FleetLocation: Sendable {
  let name: String
  /// The fleet's own directory, then that of the fleet which it uses.
  let directories: [String]
  /// The names of the files and directories that hold profiles in each of `directories`.
  let profileEntries: [String]
  /// The directory that each profile belongs to. Profiles that are not listed belong to the fleet's own.
  private let directoriesByProfile: [SourceID: String]
  let places: ProjectPlaces?

  /// The fleet's own directory.
  var directory: String { directories[0] }

  public init(
    name: String, directories: [String], profileEntries: [String],
    directoriesByProfile: [SourceID: String], places: ProjectPlaces?
  ) {
    self.name = name
    self.directories = directories
    self.profileEntries = profileEntries
    self.directoriesByProfile = directoriesByProfile
    self.places = places
  }

  /// Returns the directory of the fleet whose profile contains `span`. Paths in that profile are relative to it.
  func directory(containing span: Span?) -> String {
    span.flatMap { directoriesByProfile[$0.source] } ?? directory
  }
}
