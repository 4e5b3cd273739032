internal import Bundles
internal import InstallerCalls

/// systemd, as systemctl(1) gives access to it.
final class ServiceManager {
  let calls: any InstallerCalls
  let root: String
  /// What the last `look` has shown, by the name that was asked for. Any command ends that, and so does a second's time.
  private var seen: [String: History] = [:]
  private var seenAt: Int = 0

  init(calls: any InstallerCalls, root: String) { (self.calls, self.root) = (calls, root) }

  /// How long a command may take that waits for no service, in milliseconds.
  private static let patience = 180_000

  /// - Parameter seconds: How long the units may take.
  func run(_ words: [String], _ code: ExitCode = .rolledBack, seconds: Int = 0) throws(Activation.Failure) {
    let status = attempt(words, seconds: seconds)
    guard status != 0 else { return }
    let hint = root == "/" ? "" : "; use --no-start for a root that does not run"
    let end =
      status == Self.timedOut
      ? "took longer than \(Self.patience / 1000 + seconds) s" : "exited with status \(status)\(hint)"
    throw Activation.Failure(code: code, message: "systemctl \(words.joined(separator: " ")) \(end)")
  }

  /// ETIMEDOUT, as the status of a program that was ended.
  private static let timedOut: Int32 = -110

  /// With the root, which systemctl(1) refuses for these verbs: units of the running system are not those of another root.
  @discardableResult
  func attempt(_ words: [String], seconds: Int = 0, through wrapper: [String] = []) -> Int32 {
    seen = [:]
    let command = wrapper + ["systemctl"] + (root == "/" ? [] : ["--root=" + root]) + words
    return calls.run(command, input: [], outputLimit: 4096, milliseconds: Self.patience + seconds * 1000)
      .status
  }

  /// Has sshd read its settings again. One that got its socket from systemd may die of a reload, as it then binds the port
  /// itself. A restart ends no login.
  func reloadSSH() throws(Activation.Failure) {
    let unit: String = BundleManifest.HostChanges.sshUnit
    guard active(among: [unit, "ssh.socket"]).count == 2 else {
      return try run(["try-reload-or-restart", unit])
    }
    // If sshd fails to start, or starts too often, systemd closes the socket.
    guard calls.run(["/usr/sbin/sshd", "-t"], input: [], outputLimit: 0, milliseconds: 60_000).status == 0
    else {
      throw Activation.Failure(code: .rolledBack, message: "`sshd -t` refuses the settings", unit: unit)
    }
    attempt(["reset-failed", unit])
    try run(["try-restart", unit])
  }

  /// Stops units whose files are gone, without systemctl's advice to reload first.
  func stopRemoved(_ names: [String], seconds: Int) {
    attempt(["stop"] + names, seconds: seconds, through: ["env", "SYSTEMD_LOG_LEVEL=err"])
  }

  /// `active`, `failed` or another word of systemctl(1), is-active; empty if there is no manager to ask.
  func state(_ name: String) -> String { history(of: name).state }

  func active(among names: [String]) -> [String] {
    know(names)
    return names.filter { state($0) == "active" }
  }

  /// The account that a unit runs as; `nil` if systemd does not say.
  func user(of name: String) -> String? { history(of: name).user }

  /// The state of a firewall whose rules someone has flushed, or added to. Its unit has ended long ago, so systemd still calls it active.
  static let withoutRules: String = "active, but nftables does not have its rules"

  /// The same as `state(_:)`, or `withoutRules`. Only root may ask nft.
  func state(of unit: ReleaseUnit, _ history: History) -> String {
    let state: String = history.state
    guard unit.role == .firewall, state == "active", calls.user() == 0 else { return state }
    // nft lists rules in its own spelling, so their verdicts are compared.
    let script: String = """
      verdicts() { grep -v '^#' | grep -oE ' (accept|drop)$'; }
      [ "$(PATH=$PATH:/usr/sbin nft list table inet imagegen 2>/dev/null | verdicts)" = "$(verdicts <"$0")" ]
      """
    let run: NodeRun = calls.run(
      ["sh", "-c", script, "/" + BundleManifest.Unit.firewallRules], input: [],
      outputLimit: 0, milliseconds: 30_000)
    return run.status == 0 ? state : Self.withoutRules
  }

  /// What has become of a unit, and what is about to.
  struct History {
    let name: String
    /// See `state(_:)` and `user(of:)`.
    let state: String
    let user: String?
    /// How often systemd has started it again by itself.
    let restarts: Int
    /// It failed, or is down until systemd starts it again.
    let isDown: Bool
    /// How its process ended.
    let end: String
    /// Whether systemd has still to stop or start it.
    let hasJob: Bool
    /// When systemd last tried to start it, and when it last became active: microseconds of this boot, 0 for never.
    let tried: Int?
    let entered: Int?

    /// More than that and it is broken. A service that only waits for another one needs fewer.
    var isLoop: Bool { restarts >= 5 }

    /// How often its process has ended since it was started.
    var exits: Int { restarts + (isDown ? 1 : 0) }

    func failure(restarts: Int) -> Activation.Failure {
      Activation.Failure(
        code: .rolledBack,
        message: "\(name) \(end) (restarts: \(restarts)); its journal says why",
        unit: name)
    }
  }

  func history(of name: String) -> History {
    know([name])
    return seen[name] ?? Self.history(of: name, [:])
  }

  /// Asks for these units, unless the last look has shown them just now.
  func know(_ names: [String]) {
    guard calls.milliseconds() - seenAt >= 1000 || names.contains(where: { seen[$0] == nil }) else { return }
    look(at: names)
  }

  /// Asks for all these units with one process: each takes the node 10 ms.
  func look(at names: [String]) {
    guard !names.isEmpty else { return }
    let properties: String =
      "ActiveState,User,NRestarts,SubState,ExecMainCode,ExecMainStatus,Result,Job,ConditionTimestampMonotonic,ActiveEnterTimestampMonotonic"
    let run: NodeRun = calls.run(
      ["systemctl", "show", "--property=" + properties, "--"] + names, input: [],
      outputLimit: 512 * names.count,
      milliseconds: 30_000 + 100 * names.count)
    // A paragraph for each name, in order.
    var paragraphs: [[String: String]] = [[:]]
    for line in run.output.split(separator: 10, omittingEmptySubsequences: false).dropLast() {
      if line.isEmpty { paragraphs.append([:]) }
      for (key, value) in UnitText.assignments(Array(line)) { paragraphs[paragraphs.count - 1][key] = value }
    }
    var found: [String: History] = [:]
    for (index, name) in names.enumerated() {
      if run.status == 0, paragraphs.count == names.count {
        found[name] = Self.history(of: name, paragraphs[index])
      } else if names.count > 1, run.status != Self.timedOut {
        // systemctl stops at a name that it refuses.
        look(at: [name])
        found[name] = seen[name]
      } else {
        found[name] = Self.history(of: name, [:])
      }
    }
    (seen, seenAt) = (found, calls.milliseconds())
  }

  private static func history(of name: String, _ values: [String: String]) -> History {
    let number = { (key: String) in values[key].flatMap { Int($0) } }
    // 1 is CLD_EXITED of waitid(2); the others are signals.
    let how = number("ExecMainCode") == 1 ? "exit status" : "signal"
    let (status, result) = (number("ExecMainStatus") ?? 0, values["Result"] ?? "unknown")
    // The main process is not the cause if it never ran, or if systemd ended it after a timeout.
    let cause = status == 0 || result == "timeout" ? "result \(result)" : "\(how) \(status)"
    return History(
      name: name, state: values["ActiveState"] ?? "", user: values["User"].map { $0.isEmpty ? "root" : $0 },
      restarts: number("NRestarts") ?? 0,
      isDown: ["auto-restart", "failed"].contains(values["SubState"] ?? ""),
      end: result == "success" && status == 0 ? "does not keep running" : "fails with " + cause,
      hasJob: number("Job") ?? 0 > 0, tried: number("ConditionTimestampMonotonic"),
      entered: number("ActiveEnterTimestampMonotonic"))
  }

  /// When a unit became active, in seconds since 1970.
  func date(of entered: Int?) -> Int? {
    guard let moment = entered, moment > 0 else { return nil }
    return calls.seconds() - (calls.milliseconds() - moment / 1000) / 1000
  }

  /// The unit that fails most often: others may only have failed because they need it.
  func crash(among names: [String]) -> Activation.Failure? {
    know(names)
    var worst: History?
    for name in names {
      let found = history(of: name)
      if found.restarts > worst?.restarts ?? (found.isDown ? -1 : 0) { worst = found }
    }
    return worst.map { $0.failure(restarts: $0.restarts) }
  }
}
