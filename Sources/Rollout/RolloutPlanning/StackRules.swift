public import Diagnostics

/// What is said of validation, leaders, packages, schedules and keys on running nodes.
public enum StackRules {
  /// A release that a service's own program refuses.
  public static let invalid: Rule = Rule(
    "RO100", "validation-failed",
    finds: "A staged release that the `validate` command of a service refuses.",
    why: """
      The service would not start with these files. No node has switched. If the command needs a file that the daemon's \
      first start makes, `--skip RO100` waives it on the nodes that do not run the service yet.
      """,
    example: "lisen 80;  # in the file of nginx", instead: "listen 80;")

  /// Nodes that cannot be ordered.
  public static let circle: Rule = Rule(
    "RO101", "nodes-require-each-other", .warning,
    finds: "Nodes, or voters of one group, whose services require each other's.",
    why:
      "A node changes as a whole, so no order has every required service first. The rollout ignores these requirements.",
    example:
      "services: [app, queue]     # web1; app requires db\nservices: [db, worker]    # db1; worker requires queue",
    instead: "services: [app, worker]   # web1\nservices: [db, queue]     # db1")

  /// A leader that stays.
  public static let handover: Rule = Rule(
    "RO102", "leader-stays",
    finds: "A service whose `step-down` task has succeeded, and that has no other leader afterwards.",
    why: "Its restart would cause the failover that the task is there to avoid. The node has not switched.",
    example: "tasks: {yield: {when: step-down, script: patronictl switchover --candidate pg2 --force}}",
    instead: "tasks: {yield: {when: step-down, script: patronictl switchover --candidate $SUCCESSOR --force}}"
  )

  /// A key from the manual.
  public static let exampleKey: Rule = Rule(
    "RO103", "example-key",
    finds: "The ssh key of the examples in a rollout outside the lab.",
    why: "The node would let in whoever has its private half, with sudo.",
    example: "access: {admins: {operator: [ssh-ed25519 AAAA…DZZ4 operator@example]}}",
    instead: "access: {admins: {operator: [ssh-ed25519 AAAA…]}}  # from ~/.ssh/id_ed25519.pub")

  /// A process that is older than its files.
  public static let outdated: Rule = Rule(
    "RO104", "outdated-process", .warning,
    finds: "A service that runs a program or a library which has been replaced since it started.",
    why: "It lacks the update, and may fail when it loads a part of the new version.",
    example: "apt-get upgrade  # on the node", instead: "imagegen upgrade shop")

  /// A timer's job.
  public static let failedSchedule: Rule = Rule(
    "RO105", "scheduled-task-failed",
    finds: "A task with a `schedule` whose last run has failed.",
    why: "Nothing else tells that the backups have stopped.",
    example: "pg_dump: error: could not write to output file",
    instead: "systemctl start postgresql-dump.service  # on the node, once it is fixed")

  /// A change that does not arrive.
  public static let keptLine: Rule = Rule(
    "RO131", "kept-line", .warning,
    finds:
      "A line of a file that the profile has added, changed or dropped, and that `keep` leaves to the daemon.",
    why: "The rollout succeeds, and the daemon goes on with the former line.",
    example: "sentinel monitor main 10.0.0.1 6379 3  # was 2, with keep: [sentinel monitor]",
    instead: "imagegen deploy cache --overwrite-kept 'sentinel monitor'")

  /// A release whose twin does not become ready.
  public static let failedTwin: Rule = Rule(
    "RO106", "twin-failed",
    finds:
      "A staged release of a service with `try-first` whose trial instance exits, does not become ready, or cannot be started.",
    why: """
      The service would fail in the same way, so the rollout ends before the node has stopped anything. If the release \
      only fails as a trial instance, such as one that needs a new service beside it, `--skip RO106` switches without trial instances.
      """,
    example: "import requets  # in the new release", instead: "import requests")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    invalid, circle, handover, exampleKey, outdated, failedSchedule, keptLine, failedTwin,
  ]
}
