internal import FleetModel
internal import Host
internal import NixOSAnywhere

/// A system of the user's flake that has passed all checks, with the files that its installation needs.
struct OwnSystem: Sendable {
  let node: Node
  let details: OwnConfiguration.Details
  let extraFiles: ExtraFiles
  let diskKeys: [PassedFiles.DiskKey]

  /// Returns the command of nixos-anywhere for some phases, without the files.
  ///
  /// It names the evaluated store paths, so a change to the flake after the checks has no effect.
  func arguments(phases: [String]) -> [String] {
    NixOSAnywhereCommand.arguments(
      installing: node, system: details.system.path, diskoScript: details.diskoScript.path, phases: phases)
  }

  /// Returns a command with the arguments for the files. The command removes their private copies when it ends.
  func addingFiles(to command: [String]) throws(Objection) -> [String] {
    var arguments: [String] = []
    let directory = try PrivateDirectory { directory throws(HostError) in
      arguments = ["--extra-files", try extraFiles.prepareDirectory(in: directory)]
      for (index, key) in diskKeys.enumerated() {
        let path = "\(directory)/disk-key-\(index)"
        try HostFile.write(key.bytes, to: path, mode: 0o600)
        arguments += ["--disk-encryption-keys", key.installerPath, path]
      }
    }
    return directory.removingPrefix + command + arguments
  }
}
