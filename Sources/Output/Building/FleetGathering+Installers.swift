internal import FleetModel
internal import Host
internal import NixEmission
internal import OutputStaging
internal import Pipeline

extension FleetGathering {
  /// Reads the installers that the flake packages for first-boot steps. They are installed beside this program.
  func readInstallers() throws(StagingError) -> [Architecture: OnNodeProgram] {
    var installers: [Architecture: OnNodeProgram] = [:]
    for architecture in architecturesWithSteps {
      let file = InstallerFile(for: architecture)
      installers[architecture] = try StagingError.host { () throws(HostError) in try file.read() }
    }
    return installers
  }
}
