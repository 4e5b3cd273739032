public import Diagnostics

/// What is said of rollbacks and of the nodes' history.
public enum HistoryRules {
  /// A release that is not on the node.
  public static let notKept = Rule(
    "RO040", "release-not-kept",
    finds: "A rollback to a release that a node does not keep, or refuses by now.",
    why: "A rollback builds and copies nothing. A node keeps the last three releases besides the active one.",
    example: "imagegen rollback shop 0.1.0  # five releases later",
    instead: "restore those profiles, increase release.sequence, and run imagegen deploy shop")

  /// A release that comes again.
  public static let takenBack = Rule(
    "RO041", "release-was-taken-back", .warning,
    finds: "A rollout of a release that was rolled back.",
    why: "A rollback does not change the profiles, so the next `deploy` brings the same release again.",
    example: "imagegen rollback shop --yes; imagegen deploy shop --yes",
    instead: "fix or revert the change in the profiles, and increase release.sequence")

  /// A sequence that was not increased.
  public static let sameSequence = Rule(
    "RO042", "sequence-not-increased", .warning,
    finds: "A release with the sequence of the active one, but other content.",
    why: "The nodes cannot tell which of the two is newer, and a version no longer names one release.",
    example: "release: {version: 0.1.0, sequence: 1}  # before and after a change",
    instead: "release: {version: 0.1.1, sequence: 2}")

  /// Services that imagegen has not installed.
  public static let unmanaged = Rule(
    "RO043", "serves-without-release", .note,
    finds: "A node that runs services of its profile, but has no release.",
    why: """
      imagegen counts such a service as ready while its unit is active, and takes a quorum group over one voter at a \
      time. If the units are not one cluster yet, the first voter waits for the others in vain.
      """,
    example: "apt install etcd-server  # which starts a cluster of one on each machine",
    instead: "stop the units, or run imagegen deploy etcd --together etcd")

  /// A secret that would come back to life.
  public static let revival = Rule(
    "RO044", "rollback-revives-secret",
    finds: "A rollback to a release with a file that later ones lack, and whose secret was replaced since.",
    why: "The node has that file only with the former value, which may have leaked.",
    example: "rename a secret variable, replace its secret, and run imagegen rollback shop",
    instead: "restore the earlier profiles, increase release.sequence, and run imagegen deploy shop")

  /// A record in the checkout that cannot be used.
  public static let damagedRecord: Rule = .init(
    "RO045", "damaged-record", .warning,
    finds: "A damaged record of the last rollout or of removed nodes, in `out/.deploy/FLEET`.",
    why: """
      The command continues without the damaged part. Its plan may miss what the last rollout left unfinished, or \
      miscount the voters of a group.
      """,
    example: "truncate -s 10 out/.deploy/shop/last.json; imagegen deploy shop",
    instead: "compare the plan with imagegen history shop, and delete the file")

  /// Old code that may return past a migration.
  public static let bypassedTask: Rule = .init(
    "RO189", "release-bypasses-one-way-task",
    finds: """
      A release or a restart that would start a program from before a task with `one-way: true` that has run. A failed \
      rollout also warns about the nodes that still run such a program.
      """,
    why: """
      Data is not rolled back, and an earlier program may not understand what the task has made of it. If it does, add \
      `--skip ND049`.
      """,
    example: "git restore --source v1.3.0 app profiles/shop/services; imagegen deploy shop",
    instead: "fix the program, and deploy that")

  /// All of them, in order of code.
  public static let all = [notKept, takenBack, sameSequence, unmanaged, revival, damagedRecord, bypassedTask]
}
