internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `join` and `setup`.
extension ServiceSchema {
  static let retry = ObjectSchema(
    "a retry policy",
    [
      Field(
        "attempts", .scalar(Grammar.integer(1...100, "a number from 1 to 100")), "Number of attempts.",
        default: .value("5"), example: "10"),
      Field(
        "backoff", .list(.scalar(Grammar.limit), minimum: 2, maximum: 2),
        "First and maximum pause. The pause doubles after each attempt.", default: .value("[1s, 16s]"),
        example: "[2s, 30s]"),
    ])

  /// How a request differs from a plain POST of JSON.
  private static let form = [
    Field(
      "method", .scalar(Grammar.choice(RequestForm.Method.self)), "Method of the request.",
      default: .value("POST"),
      example: "PUT"),
    Field(
      "headers", .map(key: Grammar.headerName, value: .scalar(Grammar.text)),
      "Headers of the request. They are readable on the node, so they must not contain secrets.",
      example: "{X-Cluster: store}"),
  ]

  /// How long a step of the first boot goes on trying.
  private static let patience = [
    Field(
      "retry", .object(retry), "Number of attempts and the pauses between them.",
      example: "{attempts: 10, backoff: [2s, 30s]}"),
    Field(
      "health-timeout", .scalar(Grammar.limit), "How long to wait until the service is healthy.",
      default: .value("2min"), example: "10min"),
  ]

  static let join = ObjectSchema(
    "a join step",
    [
      Field(
        "when", .scalar(Grammar.choice(JoinStep.Moment.self)),
        "When to join: before the service starts, once it is live, or once it is ready.",
        default: .value("after-live"), example: "after-ready"),
      Field(
        "post", .value(Grammar.urlPath), required: true, "URL path for the request.", example: "/members"),
      Field(
        "to", .scalar(Grammar.dependencyPort), "Leader and port to ask, such as leader.api.",
        default: .value("leader.api"), example: "leader.admin"),
      Field(
        "leader-srv", .scalar(Grammar.serviceRecords),
        "DNS SRV records that name the leader. Without any, the node asks the group's leader.",
        example: "_store._tcp.my.example"),
      Field(
        "json", .content, required: true, "JSON body of the request.",
        example: "{name: {node: name}, address: {address: raft}}"),
      Field(
        "address", .scalar(Grammar.name), "Port that peers use to reach this node.", default: .value("raft"),
        example: "peers"),
      Field("ok", statuses, "Statuses that mean success.", default: .value("[200, 201]"), example: "[204]"),
      Field(
        "member", statuses, "Statuses that mean the node is already a member.", default: .value("[409]"),
        example: "[409, 422]"),
    ] + form + patience)

  static let setup = ObjectSchema(
    "a setup step",
    [
      Field(
        "post", .value(Grammar.urlPath), required: true, "URL path for the request.", example: "/setup"),
      Field(
        "port", .scalar(Grammar.name), "Name of the port to ask.", default: .value("api"), example: "admin"),
      Field(
        "json", .content, required: true, "JSON body of the request.", example: "{cluster: {node: fleet}}"),
      Field("ok", statuses, "Statuses that mean success.", default: .value("[200, 201]"), example: "[204]"),
      Field(
        "done", statuses, "Statuses that mean the setup was already done.", default: .value("[409]"),
        example: "[409, 422]"),
    ] + form + patience)
}
