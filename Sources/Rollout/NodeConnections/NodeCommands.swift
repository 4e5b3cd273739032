internal import Encodings
internal import Host

/// The steps of a rollout that all nodes share, each a script that can be repeated.
extension NodeShell {
  /// How far a switch is.
  public enum Progress: Hashable, Sendable {
    /// It has not ended.
    case running
    /// With its exit status.
    case ended(Int32)
    /// The node has rebooted since.
    case forgotten
  }

  /// Where a switch finds the secrets that came with it: in memory, for root alone, and only while it runs.
  public static let secretsDirectory = "/run/imagegen-deploy/secrets"

  /// The journal's identifier of "Failed with result …".
  private static let unitFailed = "d9b373ed55a64feb8242e02dbe79a49c"

  /// Installs or replaces `imagegen-install`. On NixOS it takes precedence over the system's own, for rollouts alone.
  public func install(_ program: [UInt8], digest: String, on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      """
      target=$(command -v imagegen-install || echo /usr/local/bin/imagegen-install)
      [ ! -e /etc/NIXOS ] || target=/var/lib/imagegen/bin/imagegen-install
      umask 022
      mkdir -p "${target%/*}" && new=$(mktemp "$target.XXXXXX") || exit
      trap 'rm -f "$new"' EXIT
      cat >"$new" && echo "$1  $new" | sha256sum --check --quiet >&2 &&
        chmod 755 "$new" && "$new" --version >/dev/null && sync "$new" && mv -f "$new" "$target"

      """, [digest], input: program, on: host, seconds: 300)
  }

  /// Writes a public file that does not exist yet.
  public func add(_ bytes: [UInt8], as path: String, on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      """
      umask 022
      [ ! -e "$1" ] || exit 0
      mkdir -p "${1%/*}" && cat >"$1.new" && [ "$(stat -c %s "$1.new")" = "$2" ] && sync "$1.new" && mv -f "$1.new" "$1"

      """, [path, "\(bytes.count)"], input: bytes, on: host)
  }

  /// Takes or renews the node's lease.
  public func hold(_ run: String, seconds: Int, on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await installer(["hold", run, "--for", "\(seconds)"], on: host, route: .shared)
  }

  /// Gives the lease back.
  public func release(_ run: String, on host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    try await installer(["hold", "--end", run], on: host, route: .shared)
  }

  /// Runs the installer, by default over a connection of its own.
  public func installer(
    _ words: [String], on host: RemoteHost, route: Route = .fresh, seconds: Int = 60
  ) async throws(ConnectionFailure) -> Outcome {
    try await command(
      "exec imagegen-install \"$@\" --json >/dev/null\n", words, on: host, route: route, seconds: seconds)
  }

  /// Begins a script as a unit of the node's own, which no lost connection can end.
  ///
  /// - Parameter secrets: A tar archive, which the script finds unpacked in `secretsDirectory`.
  func begin(_ script: String, _ words: [String], secrets: [UInt8], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    // systemd would expand `$` and backslashes in arguments, so they are part of the file.
    let file =
      Self.path + """
        if [ $# = 0 ]; then
          trap 'rm -rf /run/imagegen-deploy' EXIT
          set -- \(words.map(shellWord).joined(separator: " "))
        fi

        """ + script
    return try await command(
      """
      unit=imagegen-deploy.service
      if [ "$(systemctl show --property=SubState --value $unit)" = running ]; then
        echo 'another switch is in progress' >&2
        exit 32
      fi
      systemctl stop $unit 2>/dev/null
      systemctl reset-failed $unit 2>/dev/null
      umask 077
      rm -rf /run/imagegen-deploy
      mkdir -p "$2" && head -c "$1" >/run/imagegen-deploy/script &&
        [ "$(stat -c %s /run/imagegen-deploy/script)" = "$1" ] &&
        { [ "$3" = 0 ] || tar -C "$2" --no-same-owner -xpf -; } &&
        systemd-run --quiet --unit=$unit --property=RemainAfterExit=yes --property='SuccessExitStatus=34 50' \\
          --description='imagegen deploy' /bin/sh /run/imagegen-deploy/script ||
        { rm -rf /run/imagegen-deploy; exit 1; }

      """, ["\(file.utf8.count)", Self.secretsDirectory, "\(secrets.count)"],
      input: Array(file.utf8) + secrets,
      on: host, route: .fresh)
  }

  /// Waits some seconds for the end of what `begin` began. Each answer proves that the node can still be reached.
  public func progress(on host: RemoteHost) async throws(ConnectionFailure) -> Progress {
    let result = try await run(
      """
      show() { systemctl show --property="$1" --value imagegen-deploy.service; }
      for _ in 1 2 3 4 5; do [ "$(show SubState)" = running ] && sleep 1 || break; done
      echo "$(show SubState) $(show ExecMainStatus)"

      """, on: host, route: .fresh, seconds: 90)
    let words = String(decoding: result.output, as: UTF8.self).split(whereSeparator: \.isWhitespace).suffix(2)
    switch words.first {
    case "exited", "failed": return .ended(words.last.flatMap { Int32($0) } ?? 1)
    case "dead": return .forgotten
    default: return .running
    }
  }

  /// The last lines of each unit before it last failed during the switch, or else its last lines of all; then those of the
  /// switch. By now the release before may be writing to the same journal.
  public func journal(of units: [String], on host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    let result = try await run(
      """
      log() { journalctl --no-pager --quiet --output=cat "$@" 2>/dev/null; }
      since=$(systemctl show --property=ExecMainStartTimestamp --value imagegen-deploy.service)
      for unit; do
        failure=$(log --since "$since" --show-cursor UNIT="$unit" MESSAGE_ID=\(Self.unitFailed) | sed -n 's/^-- cursor: //p')
        log --unit "$unit" ${failure:+--cursor "$failure"} --reverse | head -n 20 | tac
      done
      log --since "$since" _SYSTEMD_UNIT=imagegen-deploy.service | tail -n 10

      """, units,
      on: host, route: .fresh)
    return result.output.split(separator: 10).map { line in
      (try? JSONReader.parse(Array(line)))?["message"]?.text ?? String(decoding: line, as: UTF8.self)
    }
  }

  /// Has the node reboot after this command has ended.
  public func reboot(_ host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    try await command(
      "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms \"$(command -v systemctl)\" reboot\n",
      on: host, route: .fresh)
  }
}
