internal import Diagnostics
internal import FleetModel

/// The keys of a service's `start`.
enum StartKeys {
  static let schema: ObjectSchema = .init(
    "the start settings",
    keys: [type, notifies, estimate, timeout, stopTimeout, restart, restartDelay, attempts, pidFile])

  static let type: DefaultedKey<StartPolicy.Kind> = .init(
    "type", type: Grammar.cases(), summary: "Type=.", default: "exec", origin: "start.type", example: "notify"
  )

  static let notifies: Key<StartPolicy.Notification> = .init(
    "notifies", type: Grammar.cases(),
    summary: "With type notify: whether the notification means live or ready.",
    defaultDescription: "`live`", effect: .fact, example: "ready")

  static let estimate: DefaultedKey<TimeSpan> = .init(
    "estimate", type: Grammar.duration, summary: "Estimated start time.", default: "1s",
    origin: "start.estimate",
    effect: .command("simulate"), example: "15s")

  static let timeout: DefaultedKey<TimeSpan> = .init(
    "timeout", type: Grammar.limit, summary: "TimeoutStartSec=.", default: "90s", origin: "start.timeout",
    example: "5min")

  static let stopTimeout: DefaultedKey<TimeSpan> = .init(
    "stop-timeout", type: Grammar.limit, summary: "TimeoutStopSec=.", default: "90s",
    origin: "start.stop-timeout",
    example: "2min")

  static let restart: DefaultedKey<StartPolicy.Restart> = .init(
    "restart", type: Grammar.cases(), summary: "Restart=.", default: "always", origin: "start.restart",
    example: "on-failure")

  static let restartDelay: DefaultedKey<TimeSpan> = .init(
    "restart-delay", type: Grammar.limit, summary: "RestartSec=.", default: "5s",
    origin: "start.restart-delay",
    effect: .restart, example: "10s")

  static let attempts: Key<Int> = .init(
    "attempts", type: Grammar.integer(1...100, "a number of starts"),
    summary: "How often a new release may exit before the node rolls back.",
    defaultDescription: "2, or 6 for members of clusters",
    effect: .outputs([.bundle]), example: "4")

  static let pidFile: Key<TargetPath> = .init(
    "pid-file", type: Grammar.path, summary: "PIDFile=, for type forking.", example: "/run/store/store.pid")
}
