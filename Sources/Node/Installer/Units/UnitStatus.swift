internal import Bundles
internal import InstallerCalls

/// The state of a unit and of its last start, as `systemctl show` reports them.
struct UnitStatus {
  /// The properties to ask systemd for.
  static let propertyNames: String =
    "ActiveState,User,NRestarts,SubState,ExecMainCode,ExecMainStatus,Result,Job,ConditionTimestampMonotonic,ActiveEnterTimestampMonotonic"
  /// A service that only waits for another one needs fewer restarts than this.
  private static let crashLoopRestarts: Int = 5
  /// `CLD_EXITED` of waitid(2). The other codes mean a signal.
  private static let exitedCode: Int = 1

  let name: String
  /// `active`, `failed` or another word of `systemctl is-active`. It is empty if systemd has not answered.
  let state: String
  /// The account that the unit runs as, or `nil` if systemd does not say.
  let user: String?
  /// The number of automatic restarts.
  let restartCount: Int
  /// Whether it has failed, or is down until systemd restarts it.
  let isDown: Bool
  /// The way its process ended, such as "fails with exit status 1".
  let exitDescription: String
  /// Whether systemd has yet to stop or start it.
  let hasJob: Bool
  /// The times at which systemd last tried to start it and it last became active, in microseconds since the boot, or 0.
  let lastStartAttempt: Int?
  let lastActivation: Int?

  init(name: String, properties: [String: String] = [:]) {
    func number(_ key: String) -> Int? { properties[key].flatMap { Int($0) } }
    let exitKind = number("ExecMainCode") == Self.exitedCode ? "exit status" : "signal"
    let exitStatus = number("ExecMainStatus") ?? 0
    let result = properties["Result"] ?? "unknown"
    // The main process is not the cause if it never ran, or if systemd ended it after a timeout.
    let cause = exitStatus == 0 || result == "timeout" ? "result \(result)" : "\(exitKind) \(exitStatus)"
    self.name = name
    state = properties["ActiveState"] ?? ""
    user = properties["User"].map { $0.isEmpty ? "root" : $0 }
    restartCount = number("NRestarts") ?? 0
    isDown = ["auto-restart", "failed"].contains(properties["SubState"] ?? "")
    exitDescription = result == "success" && exitStatus == 0 ? "does not keep running" : "fails with " + cause
    hasJob = (number("Job") ?? 0) > 0
    lastStartAttempt = number("ConditionTimestampMonotonic")
    lastActivation = number("ActiveEnterTimestampMonotonic")
  }

  var isActive: Bool { state == "active" || state == "reloading" }

  var isCrashLooping: Bool { restartCount >= Self.crashLoopRestarts }

  /// The number of times that its process has ended since the unit was started.
  var exitCount: Int { restartCount + (isDown ? 1 : 0) }

  /// Returns the error that describes how the unit has crashed.
  func crashError(restartCount: Int) -> InstallerError {
    InstallerError(
      .rolledBack, "\(name) \(exitDescription) (restarts: \(restartCount)); its journal says why", unit: name)
  }

  /// Returns the error for a service that has used up the start attempts that its profile allows.
  func attemptsError(restartCount: Int) -> InstallerError {
    let error = crashError(restartCount: restartCount)
    return error.replacing(message: error.message + ", and `start.attempts` can allow more starts")
  }
}
