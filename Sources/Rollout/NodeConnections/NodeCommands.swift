internal import Bundles
public import Host

/// The steps of a rollout that all nodes share, each a script that can be repeated.
extension NodeShell {
  /// Where a switch finds the secrets that came with it: in memory, for root alone, and only while it runs.
  public static let secretsDirectory = "/run/imagegen-deploy/secrets"

  /// Runs the installer with the script's arguments, for its log alone.
  static let installerScript = "exec imagegen-install \"$@\" --json >/dev/null\n"

  /// Installs or replaces `imagegen-install`.
  public func install(_ program: [UInt8], digest: String, on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      Resource.replaceInstaller, [digest], input: program, on: host, seconds: 300)
  }

  /// Writes a public file that does not exist yet.
  public func add(_ bytes: [UInt8], as path: String, on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      Resource.addFile, [path, "\(bytes.count)"], input: bytes, on: host)
  }

  /// Runs a task of a service.
  ///
  /// - Parameters:
  ///   - variables: `NAME=VALUE`.
  ///   - isApart: Whether it gets a mount namespace of its own.
  ///   - showsNixOSSystem: Whether `variables` has `--view` with a NixOS system.
  public func runTask(
    _ name: String, script: String, arguments: [String], variables: [String], directory: String,
    user: String?,
    seconds: Int, isApart: Bool = false, showsNixOSSystem: Bool = false, scope: String? = nil,
    relaying relay: Relay, on host: RemoteHost
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let words = [name, script, directory, user ?? "", "\(seconds)"] + variables + ["--"] + arguments
    guard !isApart else {
      let text: String =
        Self.setting(words) + "\n" + (showsNixOSSystem ? Self.nixosViewScript : "") + Resource.runTask
      let launcher: String = scope.map { "systemd-run --quiet --collect --scope --unit=\($0) " } ?? ""
      return try await run(
        Self.apart(through: launcher), [text], relaying: relay, on: host, seconds: seconds + 30)
    }
    return try await run(Resource.runTask, words, relaying: relay, on: host, seconds: seconds + 30)
  }

  /// Runs its argument as a script in a mount namespace of its own. That goes through a descriptor, so that the process list
  /// shows none of its words.
  ///
  /// - Parameter launcher: The command that starts the script's shell.
  static func apart(through launcher: String = "") -> String {
    """
    exec 4<&0
    printf %s "$1" | \(launcher)unshare --mount --propagation slave sh -c 'eval "$(cat <&3)"' 3<&0 <&4 4<&-

    """
  }

  /// While this file exists, the tasks after an update have yet to succeed.
  static let owedTasksMarker: String = "/var/lib/imagegen/after-update"

  /// Has the node remember whether they are due, for a run after one that was cut off.
  public func owe(tasks isOwed: Bool, on host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    let script: String =
      isOwed
      ? #"umask 022 && mkdir -p "${1%/*}" && with_room touch "$1" && sync "$1" "${1%/*}""# : #"rm -f "$1""#
    return try await command(Resource.useReserve + script + "\n", [Self.owedTasksMarker], on: host)
  }

  /// Has the node reboot after this command has ended.
  public func reboot(_ host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    try await command(
      "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms \"$(command -v systemctl)\" reboot\n",
      on: host)
  }
}

extension NodeCommand {
  /// Takes or renews the node's lease; without `seconds`, gives it back.
  public static func hold(_ run: String, seconds: Int?, hasInstaller: Bool) -> NodeCommand {
    guard hasInstaller else {
      return nixos(
        ["hold", run, "\(ExitCode.busy.rawValue)"] + (seconds.map { ["\($0)"] } ?? []), seconds: 60)
    }
    return installer(seconds.map { ["hold", run, "--for", "\($0)"] } ?? ["hold", "--end", run])
  }

  public static func installer(_ words: [String]) -> NodeCommand {
    NodeCommand(script: NodeShell.installerScript, arguments: words)
  }

  /// The process of a switch. See watch-switch.sh.
  static let switchProcess: String = "/run/imagegen-deploy/process"

  /// Begins a script as a unit of the node's own, which no lost connection can end.
  ///
  /// - Parameter secrets: A tar archive, which the script finds unpacked in `secretsDirectory`.
  static func begin(_ script: String, _ words: [String], secrets: [UInt8]) -> NodeCommand {
    // systemd would expand `$` and backslashes in arguments, so they are part of the file. The script may call itself.
    let start =
      "[ $# != 0 ] || { trap 'rm -rf /run/imagegen-deploy' EXIT; echo $$ >\(switchProcess); \(NodeShell.setting(words)); }\n"
    let file = Array((NodeShell.path + start + script).utf8)
    let successes = NodeShell.Outcome.switched.map { "\($0.rawValue)" }.joined(separator: " ")
    return NodeCommand(
      script: Resource.beginSwitch,
      arguments: [
        "\(file.count)", NodeShell.secretsDirectory, "\(secrets.count)", "\(ExitCode.busy.rawValue)",
        successes,
      ],
      input: file + secrets)
  }
}
