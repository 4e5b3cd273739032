public import Diagnostics

/// What is said about the start of a whole fleet.
public enum BringUpRules {
  static let never = Rule(
    "BR010", "never-comes-up",
    finds:
      "A service that never becomes ready, because too few of the nodes it needs start together with it.",
    why: """
      A lone node of a cluster has no majority: it accepts connections but fails its health check. If you \
      wait for that check before you start the next node, the cluster deadlocks.
      """,
    example: "imagegen bringup unibus --only magnus", instead: "imagegen bringup unibus")

  static let late = Rule(
    "BR011", "waits-for-time-out", .warning,
    finds: "A service that is ordered after another one that waits for it through other nodes.",
    why: "It starts only after systemd's start timeout ends the other service.",
    example: "wants: [store]  # in web, while store becomes ready only with a majority of web",
    instead: "after: [web]  # in store")

  static let endlessHealthWait: Rule = .init(
    "FL122", "endless-health-wait",
    finds:
      "A service that waits for another one to be healthy, although that needs the waiting service to run.",
    why: """
      When all nodes start together, the check can never pass. With `requires` the service never starts. With \
      `wants` or `after` it starts only after the timeout, which is a warning.
      """,
    example: "requires: [store.healthy]  # in web, while the check of store has `quorum: web`",
    instead: "requires: [store]")

  /// All of them, in order of code.
  public static let all = [never, late, endlessHealthWait]
}
