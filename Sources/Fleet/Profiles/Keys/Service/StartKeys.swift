internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `start`.
extension ServiceSchema {
  static let start = ObjectSchema(
    "the start settings",
    [
      Field(
        "type", .scalar(Grammar.choice(StartPolicy.Kind.self)), "Type=.", default: .value("exec"),
        example: "notify"),
      Field(
        "notifies", .scalar(Grammar.choice(StartPolicy.Notification.self)),
        "With type notify: whether the notification means live or ready.", default: .described("`live`"),
        effect: .fact, example: "ready"),
      Field(
        "estimate", .scalar(Grammar.duration), "Estimated start time.", default: .value("1s"),
        effect: .command("simulate"), example: "15s"),
      Field("timeout", .scalar(Grammar.limit), "TimeoutStartSec=.", default: .value("90s"), example: "5min"),
      Field(
        "stop-timeout", .scalar(Grammar.limit), "TimeoutStopSec=.", default: .value("90s"), example: "2min"),
      Field(
        "restart", .scalar(Grammar.choice(StartPolicy.Restart.self)), "Restart=.", default: .value("always"),
        example: "on-failure"),
      Field(
        "restart-delay", .scalar(Grammar.limit), "RestartSec=.", default: .value("5s"), effect: .restart,
        example: "10s"),
      Field(
        "attempts", .scalar(Grammar.integer(1...100, "a number of starts")),
        "How often a new release may exit before the node rolls back.",
        default: .described(
          "2 in a fleet with `imagegen: 0.3.0` or later, but for members of clusters; otherwise 6"),
        effect: .outputs([.bundle]), example: "4"),
      Field(
        "pid-file", .scalar(Grammar.path), "PIDFile=, for type forking.", example: "/run/store/store.pid"),
    ])
}

extension ServiceDecoder {
  func start() -> StartPolicy {
    let start = tree["start"] ?? YAMLNode(content: .mapping([]), span: tree.span)
    let time = { (key: String, seconds: Int) in
      start.sourced(key, TimeSpan.init, default: .seconds(seconds), named: "start.\(key)")
    }
    var policy = StartPolicy(
      kind: start.sourced("type", StartPolicy.Kind.init(rawValue:), default: .exec, named: "start.type"),
      estimate: time("estimate", 1), timeout: time("timeout", 90), stopTimeout: time("stop-timeout", 90),
      restart: start.sourced(
        "restart", StartPolicy.Restart.init(rawValue:), default: .always, named: "start.restart"),
      restartDelay: time("restart-delay", 5), pidFile: start.sourced("pid-file", TargetPath.init))
    policy.notifies = start.sourced("notifies", StartPolicy.Notification.init(rawValue:))
    return policy
  }
}

extension ServiceResolution {
  func attempts() -> Int? {
    template.tree["start"]?.sourced("attempts", Grammar.decimal)?.value
      ?? (shortensStart(with: .fewerStartAttempts) ? 2 : nil)
  }

  /// A profile that states how long the start may take gets all of that time.
  func failsFast() -> Bool {
    evaluation.service.start.timeout.span == nil && shortensStart(with: .fastHealthFailure)
  }

  /// Returns whether the change applies. Cluster members are exempt, as they may fail until their peers start.
  private func shortensStart(with change: Compatibility.Change) -> Bool {
    let fleet: Fleet = evaluation.context.fleet
    guard fleet.compatibility.includes(change), template.tree["join"] == nil,
      evaluation.service.health.live?.quorum == nil, evaluation.service.health.ready?.quorum == nil
    else { return false }
    return !fleet.groups.values.contains { $0.service.value == template.fixed.name.value }
  }
}
