/// The keys of an exception in a sandbox's `except`.
enum SandboxExceptionKeys {
  static let schema: ObjectSchema = .init("an exception", keys: [value, reason])

  static let value: Field = .init(
    "value", type: .either(.scalar(Grammar.text), .list(.scalar(Grammar.text), minimum: 0)), isRequired: true,
    summary: "Value of the directive for this service.", example: "no")

  static let reason: Key<String> = .init(
    "reason", type: Grammar.text, isRequired: true, summary: "Why the service needs it.",
    example: "opens /dev/kvm")
}
