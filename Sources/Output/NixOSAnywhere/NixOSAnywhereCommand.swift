internal import Diagnostics
internal import DiskPlanning
internal import Encodings
public import FleetModel

/// The nixos-anywhere command that installs a node. `build`, the runbook and `install.json` all take it from here.
public struct NixOSAnywhereCommand: Sendable {
  /// The end of a sentence that must stand wherever the command is shown.
  public static let warning: String =
    "erases the disks, even of a running node, and checks neither quorum nor host key"

  /// The phases with their time limits. nixos-anywhere itself waits without end for ssh, for kexec and for the reboot.
  public static let timeLimits: [(phase: String, seconds: Int)] = [
    ("kexec", 900), ("disko", 900), ("install", 3600), ("reboot", 900),
  ]

  public let nodeName: Name
  /// Whether the installed node waits for `deploy --restore` or `deploy --start-empty`.
  public let leavesHold: Bool
  /// The flake's installer that the machine must run beforehand, or `nil` if any Linux will do.
  public let requiredInstaller: String?
  private let fleet: Name
  private let hasExtraFiles: Bool
  private let diskKeys: [(installerPath: String, secret: Name)]
  private let sshArguments: [String]

  /// Returns `nil` for a node without NixOS or without a disk layout.
  public init?(for node: Node) {
    guard node.target.isNixOS, node.hasDiskLayout else { return nil }
    nodeName = node.name.value
    leavesHold = RestoreHold(of: node) != nil
    requiredInstaller = node.requiredInstaller
    fleet = node.fleet
    hasExtraFiles = node.outputs.contains(.extraFiles) && !node.deliveries.isEmpty
    diskKeys =
      node.ownDisks?.keyFiles.map { ($0.path.value.description, $0.key.secret.value) }
      ?? node.diskSecrets.map { (DiskPlan.passphrasePath(of: $0.secret.value), $0.secret.value) }
    sshArguments = Self.sshArguments(for: node)
  }

  /// Returns the arguments that say how ssh reaches a node's machine.
  private static func sshArguments(for node: Node) -> [String] {
    var arguments: [String] = []
    if let port = node.access.port { arguments += ["--ssh-port", "\(port.value)"] }
    if let jump = node.access.jump { arguments += ["--ssh-option", "ProxyJump=\(jump.value)"] }
    return arguments + ["--target-host", "root@" + node.installationHost]
  }

  /// Returns a line for a shell that installs a node from the user's own flake, given as `FLAKE#CONFIGURATION`.
  public static func shellLine(installing node: Node, from reference: String) -> String {
    let words = ["nixos-anywhere", "--flake", reference, "--build-on", "local"] + sshArguments(for: node)
    return words.map(shellWord).joined(separator: " ")
  }

  /// Returns the program and its arguments for some phases of installing a system that is in the Nix store.
  public static func arguments(installing node: Node, system: String, diskoScript: String, phases: [String])
    -> [String]
  {
    ["nixos-anywhere", "--store-paths", diskoScript, system, "--phases", phases.joined(separator: ",")]
      + ["--build-on", "local"] + sshArguments(for: node)
  }

  /// Returns a line for a shell, with the paths below this output directory.
  public func shellLine(outputDirectory: String) -> String {
    arguments(fleetDirectory: "\(outputDirectory)/\(fleet)").map(shellWord).joined(separator: " ")
  }

  /// Returns the program and its arguments. Without phases, it runs them all.
  public func arguments(fleetDirectory: String, phases: [String] = []) -> [String] {
    var words = [
      "nixos-anywhere", "--flake", "path:\(Self.percentEncoded(fleetDirectory))/flake#\(nodeName)",
    ]
    if !phases.isEmpty { words += ["--phases", phases.joined(separator: ",")] }
    // The system is then built before the machine is touched.
    words += ["--build-on", "local"]
    if hasExtraFiles { words += ["--extra-files", "\(fleetDirectory)/\(nodeName)/extra-files"] }
    for (installerPath, secret) in diskKeys {
      words += ["--disk-encryption-keys", installerPath, "\(fleetDirectory)/\(nodeName)/disk-keys/\(secret)"]
    }
    return words + sshArguments
  }

  /// Nix reads the path of a flake as a URL.
  private static func percentEncoded(_ path: String) -> String {
    path.utf8.map { byte -> String in
      let character = Character(Unicode.Scalar(byte))
      if character.isASCII, character.isLetter || character.isNumber || "/-._~+@=,".contains(character) {
        return String(character)
      }
      return (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
    }.joined()
  }
}
