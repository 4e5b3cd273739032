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

  /// Takes or renews the node's lease; without `seconds`, gives it back.
  public func hold(_ run: String, seconds: Int?, hasInstaller: Bool, on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    guard hasInstaller else {
      return try await nixos(
        ["hold", run, "\(ExitCode.busy.rawValue)"] + (seconds.map { ["\($0)"] } ?? []), on: host, seconds: 60)
    }
    return try await installer(
      seconds.map { ["hold", run, "--for", "\($0)"] } ?? ["hold", "--end", run], on: host)
  }

  /// Runs the installer.
  public func installer(
    _ words: [String], on host: RemoteHost, route: Route = .shared, seconds: Int = 60
  ) async throws(ConnectionFailure) -> Outcome {
    try await command(
      Self.installerScript, words, on: host, route: route, seconds: seconds)
  }

  /// Begins a script as a unit of the node's own, which no lost connection can end.
  ///
  /// - Parameter secrets: A tar archive, which the script finds unpacked in `secretsDirectory`.
  func begin(_ script: String, _ words: [String], secrets: [UInt8], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    // systemd would expand `$` and backslashes in arguments, so they are part of the file. The script may call itself.
    let start = "[ $# != 0 ] || { trap 'rm -rf /run/imagegen-deploy' EXIT; \(Self.setting(words)); }\n"
    let file = Array((Self.path + start + script).utf8)
    let successes = Outcome.switched.map { "\($0.rawValue)" }.joined(separator: " ")
    return try await command(
      Resource.beginSwitch,
      ["\(file.count)", Self.secretsDirectory, "\(secrets.count)", "\(ExitCode.busy.rawValue)", successes],
      input: file + secrets, on: host)
  }

  /// Runs a task of a service.
  ///
  /// - Parameters:
  ///   - variables: `NAME=VALUE`.
  ///   - isApart: Whether it gets a mount namespace of its own.
  public func runTask(
    _ name: String, script: String, arguments: [String], variables: [String], directory: String,
    user: String?,
    seconds: Int, isApart: Bool = false, relaying relay: Relay, on host: RemoteHost
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let words = [name, script, directory, user ?? "", "\(seconds)"] + variables + ["--"] + arguments
    guard !isApart else {
      // Through a descriptor, so that the process list shows none of the words.
      let text: String = Self.setting(words) + "\n" + Resource.runTask
      let call: String = """
        exec 4<&0
        printf %s "$1" | unshare --mount --propagation slave sh -c 'eval "$(cat <&3)"' 3<&0 <&4 4<&-

        """
      return try await run(call, [text], relaying: relay, on: host, seconds: seconds + 30)
    }
    return try await run(Resource.runTask, words, relaying: relay, on: host, seconds: seconds + 30)
  }

  /// While this file exists, the tasks after an update have yet to succeed.
  static let owedTasksMarker: String = "/var/lib/imagegen/after-update"

  /// Has the node remember whether they are due, for a run after one that was cut off.
  public func owe(tasks isOwed: Bool, on host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    let script: String =
      isOwed ? #"umask 022 && mkdir -p "${1%/*}" && : >"$1" && sync "$1" "${1%/*}""# : #"rm -f "$1""#
    return try await command(script + "\n", [Self.owedTasksMarker], on: host)
  }

  /// Has the node reboot after this command has ended.
  public func reboot(_ host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    try await command(
      "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms \"$(command -v systemctl)\" reboot\n",
      on: host)
  }
}
