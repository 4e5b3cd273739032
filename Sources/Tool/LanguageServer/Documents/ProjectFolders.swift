internal import Host
internal import ProgramSources

/// The directories that `imagegen check` uses for a fleet when no option names others.
struct ProjectFolders {
  private let project: String

  /// - Parameter top: Stands for the project of a fleet that is not in `profiles`.
  init(of fleet: String, top: String) { project = Self.project(of: fleet) ?? top }

  /// The directory whose `profiles` is the fleet or has it.
  static func project(of fleet: String) -> String? {
    [WorkingFolder.parent(of: fleet), fleet].first { $0.hasSuffix("/profiles") }.map(WorkingFolder.parent)
  }

  var secrets: String { project + "/secrets" }
  var out: String { project + "/out" }
  var places: ProjectPlaces {
    ProjectPlaces(project: project + "/", profiles: project + "/profiles", secrets: secrets, out: out)
  }
}
