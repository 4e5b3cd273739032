internal import FleetModel

/// The keys of `retry` in `join` and `setup`.
enum RetryKeys {
  static let schema: ObjectSchema = .init("a retry policy", keys: [attempts, backoff])

  static let attempts: DefaultedKey<Int> = .init(
    "attempts", type: Grammar.integer(1...100, "a number from 1 to 100"), summary: "Number of attempts.",
    default: "5", origin: "retry.attempts", example: "10")

  static let backoff: ListKey<TimeSpan> = .init(
    "backoff", of: Grammar.limit, minimum: 2, maximum: 2,
    summary: "First and maximum pause. The pause doubles after each attempt.",
    default: .values(["1s", "16s"], origin: "retry.backoff"), example: "[2s, 30s]")
}
