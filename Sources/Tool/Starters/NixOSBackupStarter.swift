internal import Diagnostics

/// `init --nixos --backup`: the NixOS starter fleet, whose first node also has a PostgreSQL that is backed up.
public enum NixOSBackupStarter {
  private static let node: String = "node01"
  private static let database: String = "postgresql"

  public static func files(fleet: String) -> [NewFleet.File] {
    let secrets = BackupService.secrets.map { "  \($0.0): \($0.1)\n" }.joined()
    let additions = [
      NewFleet.File.fleet("").path: "\n# Where the backups go, and their password.\nsecrets:\n" + secrets,
      NewFleet.File("nodes", node, "").path:
        "services+: [\(database), \(BackupService.name)]\nnix: nix/\(database).nix\n",
    ]
    let starterFiles = Starter.files(fleet: fleet, isNixOS: true).map { file in
      NewFleet.File(path: file.path, text: file.text + additions[file.path, default: ""])
    }
    return starterFiles + [
      NewFleet.File("services", database, serviceFile),
      NewFleet.File(path: "nix/\(database).nix", text: moduleFile),
      BackupService.file(databases: [database], isOnlyForNixOS: true),
    ]
  }

  /// Returns the step that must come before `imagegen secrets`, which refuses a secret without a value.
  public static func firstStep(fleet: String, place: [String]) -> String {
    let command = OfferedCommand(.secretsSet, ["\(fleet)/\(BackupService.repository)"] + place)
    return "next, run `\(command)` to say where the backups go"
  }

  /// Returns the steps that the backup needs after those of the starter fleet.
  ///
  /// - Parameter place: Options that name directories, as a shell reads them.
  public static func nextSteps(fleet: String, place: [String]) -> [String] {
    [
      "once \(node) is installed, its services with data wait for you; run:",
      "  \(OfferedCommand(.deploy, [fleet, "--start-empty"] + place))",
    ] + BackupService.firstRuns(.run, on: [node], of: fleet, place: place)
      + BackupService.advice(for: fleet, place: place)
  }

  private static let serviceFile: String = """
    # An example of data to back up. nix/\(database).nix configures it, and this file lets rollouts check it.
    service: \(database)
    existing-unit: postgresql.service
    ports: {sql: {tcp: 5432, from: [local]}}
    health: {ready: {tcp: sql}}

    """

  private static let moduleFile: String = """
    {
      services.postgresql.enable = true;
    }

    """
}
