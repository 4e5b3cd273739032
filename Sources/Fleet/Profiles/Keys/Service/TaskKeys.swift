internal import Diagnostics
internal import FleetModel
internal import SystemdUnits
internal import YAMLSources

/// `tasks`.
extension ServiceSchema {
  static let task = ObjectSchema(
    "a task",
    [
      Field(
        "script", .scalar(Grammar.lines), required: true,
        "Shell script, run with `sh -eu` in the service's working directory and with its variables.",
        example: "'store backup \"$@\"'"),
      Field(
        "when", .scalar(Grammar.choice(ServiceTask.Trigger.self)),
        """
        When `imagegen deploy` runs it: on each node before its update, or after that and after its rollback; on one \
        node before or after a rollout; on the leader $MEMBER to hand over to $SUCCESSOR; or on another voter to remove \
        the node $MEMBER. A restore task brings a node's data back in `deploy --restore`. \
        The runbook's chaos drill uses a drill task to write and read.
        """, default: .value("manual"), example: "before-update"),
      Field(
        "also-before", .list(.scalar(Grammar.choice(ServiceTask.Step.self)), minimum: 0),
        "With `when: before-update`: the steps that it runs before, besides a new release.",
        example: "[upgrade]"),
      Field(
        "run-as", .scalar(Grammar.choice(ServiceTask.Runner.self)),
        "As whom it runs: the account that the service runs as, even a dynamic one, or root.",
        default: .described("the service's `user`, or else root"), example: "service"),
      Field(
        "one-way", .scalar(Grammar.boolean),
        "With `when: before-rollout`: earlier releases cannot work with its result, so a rollback past it is refused.",
        default: .value("false"), example: "true"),
      Field(
        "schedule", .scalar(schedule), "When a timer runs it on each node, as in OnCalendar=.",
        example: "\"03:00\""),
      Field("description", .scalar(Grammar.text), "One-line description.", example: "Write a backup"),
      Field(
        "environment", .map(key: Grammar.variable, value: word), "More variables for the script.",
        example: "{NODE: {node: name}}"),
      Field(
        "example", .list(.scalar(Grammar.text.asArgument), minimum: 0), "Arguments that the runbook shows.",
        example: "[--full]"),
      Field(
        "timeout", .scalar(Grammar.limit), "Time after which the script is killed.", default: .value("5min"),
        example: "30min"),
    ])

  private static let schedule: ScalarType = ScalarType(
    "a time as systemd.time(7) writes it, such as daily or Mon 03:00"
  ) {
    Grammar.text.accepts($0) && CalendarEvent($0) != nil
  }
}
