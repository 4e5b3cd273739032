internal import FleetModel

/// The keys of a node's `first-boot`.
enum FirstBootKeys {
  static let schema: ObjectSchema = .init(
    "first-boot steps", keys: [enable, executable, stateDirectory, clusterHealth, clusterHealthTimeout])

  static let enable: DefaultedKey<Bool> = .init(
    "enable", type: Grammar.boolean, summary: "Whether the node has first-boot units.", default: "true",
    origin: "first-boot.enable", example: "false")

  static let executable: Key<TargetPath> = .init(
    "executable", type: Grammar.path, summary: "Path of the executable on the node.",
    defaultDescription:
      "`\(executableName)` in `\(nixosProgramDirectory)` on NixOS, else in `\(otherProgramDirectory)`",
    effect: .firstBoot, example: "/opt/mycloud/imagegen-install")

  static let stateDirectory: DefaultedKey<String> = .init(
    "state-directory", type: Grammar.fileName, summary: "Directory for marker files, inside /var/lib.",
    default: "first-boot-automation", origin: "first-boot.state-directory", effect: .firstBoot,
    example: "first-boot")

  static let clusterHealth: DefaultedKey<Bool> = .init(
    "cluster-health", type: Grammar.boolean, summary: "Whether to check every endpoint at the end.",
    default: "true", origin: "first-boot.cluster-health", effect: .firstBoot, example: "false")

  static let clusterHealthTimeout: DefaultedKey<TimeSpan> = .init(
    "cluster-health-timeout", type: Grammar.limit, summary: "Timeout for the cluster health check.",
    default: "5min", origin: "first-boot.cluster-health-timeout", effect: .clusterHealth, example: "10min")

  /// The default of `executable` on NixOS.
  static let nixosExecutable: Sourced<TargetPath> = makeDefaultExecutable(in: nixosProgramDirectory)

  /// The default of `executable` on other systems.
  static let otherExecutable: Sourced<TargetPath> = makeDefaultExecutable(in: otherProgramDirectory)

  private static let executableName: String = "imagegen-install"
  private static let nixosProgramDirectory: String = "/run/current-system/sw/bin"
  private static let otherProgramDirectory: String = "/usr/local/bin"

  /// Returns the default of `executable` for a system that keeps its programs in `directory`.
  private static func makeDefaultExecutable(in directory: String) -> Sourced<TargetPath> {
    Grammar.path.parseDefault("\(directory)/\(executableName)", named: "first-boot.executable")
  }
}
