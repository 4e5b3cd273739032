internal import FleetModel

/// The keys that `join` and `setup` share: the form of their request, and how long they keep trying.
enum RequestKeys {
  static let all: [any KeyDeclaration] = [method, headers, retry, healthTimeout]

  static let method: DefaultedKey<RequestForm.Method> = .init(
    "method", type: Grammar.cases(), summary: "Method of the request.", default: "POST", example: "PUT")

  static let headers: Field = .init(
    "headers", type: .map(key: Grammar.headerName, value: .scalar(Grammar.text)),
    summary: "Headers of the request. They are readable on the node, so they must not contain secrets.",
    example: "{X-Cluster: store}")

  static let retry: Field = .init(
    "retry", type: .object(RetryKeys.schema), summary: "Number of attempts and the pauses between them.",
    example: "{attempts: 10, backoff: [2s, 30s]}")

  static let healthTimeout: DefaultedKey<TimeSpan> = .init(
    "health-timeout", type: Grammar.limit, summary: "How long to wait until the service is healthy.",
    default: "2min", origin: "step.health-timeout", example: "10min")
}
