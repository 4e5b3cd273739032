internal import FleetModel
internal import SystemdUnits

/// The keys of a task in a service's `tasks`.
enum TaskKeys {
  static let schema: ObjectSchema = .init(
    "a task",
    keys: [script, when, alsoBefore, runAs, oneWay, schedule, description, environment, example, timeout])

  static let script: Key<String> = .init(
    "script", type: Grammar.lines, isRequired: true,
    summary: "Shell script, run with `sh -eu` in the service's working directory and with its variables.",
    example: "'store backup \"$@\"'")

  static let when: DefaultedKey<ServiceTask.Trigger> = .init(
    "when", type: Grammar.cases(),
    summary: """
      When `imagegen deploy` runs it: on each node before its update, or after that and after its \
      rollback; on one node before or after a rollout; on the leader $MEMBER to hand over to $SUCCESSOR; \
      or on another voter to remove the node $MEMBER. A restore task brings a node's data back in `deploy \
      --restore`. The runbook's chaos drill uses a drill task to write and read.
      """,
    default: "manual", example: "before-update")

  static let alsoBefore: ListKey<ServiceTask.Step> = .init(
    "also-before", of: Grammar.cases(),
    summary: "With `when: before-update`: the steps that it runs before, besides a new release.",
    example: "[upgrade]")

  static let runAs: Key<ServiceTask.Runner> = .init(
    "run-as", type: Grammar.cases(),
    summary: "As whom it runs: the account that the service runs as, even a dynamic one, or root.",
    defaultDescription: "the service's `user`, or else root", example: "service")

  static let oneWay: DefaultedKey<Bool> = .init(
    "one-way", type: Grammar.boolean,
    summary: """
      With `when: before-rollout`: earlier releases cannot work with its result, so a rollback past it is \
      refused.
      """,
    default: "false", example: "true")

  static let schedule: Key<String> = .init(
    "schedule", type: calendarEvent, summary: "When a timer runs it on each node, as in OnCalendar=.",
    example: "\"03:00\"")

  static let description: Key<String> = .init(
    "description", type: Grammar.text, summary: "One-line description.", example: "Write a backup")

  static let environment: Field = .init(
    "environment", type: .map(key: Grammar.variable, value: .argument),
    summary: "More variables for the script.", example: "{NODE: {node: name}}")

  static let example: ListKey<String> = .init(
    "example", of: Grammar.text.asArgument, summary: "Arguments that the runbook shows.", example: "[--full]")

  static let timeout: DefaultedKey<TimeSpan> = .init(
    "timeout", type: Grammar.limit, summary: "Time after which the script is killed.", default: "5min",
    example: "30min")

  private static let calendarEvent: ScalarType = .init(
    "a time as systemd.time(7) writes it, such as daily or Mon 03:00"
  ) {
    Grammar.text.accepts($0) && CalendarEvent($0) != nil
  }
}
