internal import Bundles
internal import InstallerCalls

/// Controls and queries systemd through systemctl(1).
final class ServiceManager {
  /// The state of a firewall whose rules somebody has flushed or extended. Its process ended long ago, so systemd still
  /// calls it active.
  static let firewallWithoutRules: String = "active, but nftables does not have its rules"
  /// The timeout for a command that waits for no service.
  private static let baseTimeoutSeconds: Int = 180
  private static let cacheLifetimeMilliseconds: Int = 1000
  /// How often a stop is tried. An automatic restart or a connection to a socket can cancel a stop job that is still waiting.
  private static let stopAttempts: Int = 5
  /// The exit status of systemctl when a job has failed or was cancelled.
  private static let failedJobStatus: Int32 = 1
  private static var timedOutStatus: Int32 { -NodeErrno.timedOut.number }

  private let calls: any InstallerCalls
  private let root: String
  /// The answers to the last query, by the name that was asked for. Any command discards them.
  private var cachedStatuses: [String: UnitStatus] = [:]
  private var cacheTime: Int = 0

  init(calls: any InstallerCalls, root: String) {
    self.calls = calls
    self.root = root
  }

  // MARK: Commands

  /// Runs systemctl, and throws if it fails. `extraSeconds` extends the timeout by the time that the units may take.
  func run(
    _ arguments: [String], failureCode: ExitCode = .rolledBack, extraSeconds: Int = 0
  ) throws(InstallerError) {
    let status = attempt(arguments, extraSeconds: extraSeconds)
    guard status != 0 else { return }
    let hint = root == "/" ? "" : "; use --no-start for a root that does not run"
    let outcome =
      status == Self.timedOutStatus
      ? "took longer than \(Self.baseTimeoutSeconds + extraSeconds) s" : "exited with status \(status)\(hint)"
    throw InstallerError(failureCode, "systemctl \(arguments.joined(separator: " ")) \(outcome)")
  }

  /// Runs a systemctl command on units, unless there are none. If it fails for a single unit, the error names that unit.
  func run(_ arguments: [String], on units: [ReleaseUnit], extraSeconds: Int = 0) throws(InstallerError) {
    guard !units.isEmpty else { return }
    do throws(InstallerError) {
      try run(arguments + units.names, extraSeconds: extraSeconds)
    } catch {
      throw InstallerError(error.code, error.message, unit: units.count == 1 ? units[0].name : nil)
    }
  }

  /// Runs systemctl and returns its exit status.
  ///
  /// Another root is passed on so that systemctl refuses the command, and leaves the running system's units alone.
  @discardableResult
  func attempt(_ arguments: [String], extraSeconds: Int = 0, through wrapper: [String] = []) -> Int32 {
    cachedStatuses = [:]
    let command = wrapper + ["systemctl"] + (root == "/" ? [] : ["--root=" + root]) + arguments
    let timeout = (Self.baseTimeoutSeconds + extraSeconds) * 1000
    var attemptsLeft = arguments.first == "stop" ? Self.stopAttempts : 1
    while true {
      let status = calls.run(command, input: [], outputLimit: 4096, milliseconds: timeout).status
      attemptsLeft -= 1
      if status != Self.failedJobStatus || attemptsLeft == 0 { return status }
    }
  }

  /// Stops units whose files are gone, without systemctl's advice to reload first.
  func stopRemovedUnits(_ names: [String], extraSeconds: Int) {
    attempt(["stop"] + names, extraSeconds: extraSeconds, through: ["env", "SYSTEMD_LOG_LEVEL=err"])
  }

  /// Makes sshd read its settings again.
  ///
  /// If systemd has given it its socket, it is restarted, which ends no login. A reload could kill it, as it would then bind
  /// the port itself.
  func reloadSSH() throws(InstallerError) {
    let unit = BundleManifest.HostChanges.sshUnit
    guard activeUnits(among: [unit, "ssh.socket"]).count == 2 else {
      return try run(["try-reload-or-restart", unit])
    }
    // If sshd fails to start, or starts too often, systemd closes the socket.
    let test = calls.run(["/usr/sbin/sshd", "-t"], input: [], outputLimit: 0, milliseconds: 60_000)
    guard test.status == 0 else {
      throw InstallerError(.rolledBack, "`sshd -t` refuses the settings", unit: unit)
    }
    attempt(["reset-failed", unit])
    try run(["try-restart", unit])
  }

  // MARK: Queries

  /// Returns the status of a unit, from the cache if that is fresh.
  func status(of name: String) -> UnitStatus {
    prefetchStatus(of: [name])
    return cachedStatuses[name] ?? UnitStatus(name: name)
  }

  /// Returns `active`, `failed` or another word of `systemctl is-active`, or an empty string if systemd does not answer.
  func state(of name: String) -> String { status(of: name).state }

  /// Returns the account that a unit runs as, or `nil` if systemd does not say.
  func user(of name: String) -> String? { status(of: name).user }

  func activeUnits(among names: [String]) -> [String] {
    prefetchStatus(of: names)
    return names.filter { state(of: $0) == "active" }
  }

  /// Returns a unit's state, or `firewallWithoutRules` if nftables contradicts systemd. Only root can find that out.
  func verifiedState(of unit: ReleaseUnit, status: UnitStatus) -> String {
    guard unit.role == .firewall, status.state == "active", calls.user() == 0 else { return status.state }
    // nft lists rules in its own spelling, so their verdicts are compared.
    let script = """
      verdicts() { grep -v '^#' | grep -oE ' (accept|drop)$'; }
      [ "$(PATH=$PATH:/usr/sbin nft list table inet imagegen 2>/dev/null | verdicts)" = "$(verdicts <"$0")" ]
      """
    let result = calls.run(
      ["sh", "-c", script, "/" + BundleManifest.Unit.firewallRules], input: [], outputLimit: 0,
      milliseconds: 30_000)
    return result.status == 0 ? status.state : Self.firewallWithoutRules
  }

  /// Returns the error for the unit that has crashed most often, if any. Others may only have failed because they need it.
  func findWorstCrash(among names: [String]) -> InstallerError? {
    prefetchStatus(of: names)
    var worst: UnitStatus?
    for name in names {
      let candidate = status(of: name)
      let hasCrashed = candidate.exitCount > 0
      let isWorst = worst.map { candidate.restartCount > $0.restartCount } ?? hasCrashed
      if isWorst { worst = candidate }
    }
    return worst.map { $0.crashError(restartCount: $0.restartCount) }
  }

  /// Caches the status of the units, unless the cache is fresh and has them all.
  func prefetchStatus(of names: [String]) {
    let hasExpired = calls.milliseconds() - cacheTime >= Self.cacheLifetimeMilliseconds
    if hasExpired || names.contains(where: { cachedStatuses[$0] == nil }) { refreshStatus(of: names) }
  }

  /// Replaces the cache with the status of the units. It asks with one process, because each takes the node 10 ms.
  func refreshStatus(of names: [String]) {
    guard !names.isEmpty else { return }
    let result = calls.run(
      ["systemctl", "show", "--property=" + UnitStatus.propertyNames, "--"] + names, input: [],
      outputLimit: 512 * names.count, milliseconds: 30_000 + 100 * names.count)
    let paragraphs = Self.parseProperties(result.output)
    var statuses: [String: UnitStatus] = [:]
    for (index, name) in names.enumerated() {
      if result.status == 0, paragraphs.count == names.count {
        statuses[name] = UnitStatus(name: name, properties: paragraphs[index])
      } else if names.count > 1, result.status != Self.timedOutStatus {
        // systemctl stops at a name that it refuses.
        refreshStatus(of: [name])
        statuses[name] = cachedStatuses[name]
      } else {
        statuses[name] = UnitStatus(name: name)
      }
    }
    cachedStatuses = statuses
    cacheTime = calls.milliseconds()
  }

  /// Parses the output of `systemctl show`, which has a paragraph for each unit, in order.
  private static func parseProperties(_ output: [UInt8]) -> [[String: String]] {
    var paragraphs: [[String: String]] = [[:]]
    for line in output.split(separator: ASCII.newline, omittingEmptySubsequences: false).dropLast() {
      if line.isEmpty { paragraphs.append([:]) }
      for (key, value) in UnitText.assignments(Array(line)) { paragraphs[paragraphs.count - 1][key] = value }
    }
    return paragraphs
  }
}
