/// The keys of a parameter in a service's `parameters`.
enum ParameterKeys {
  static let schema: ObjectSchema = .init("a parameter", keys: [type, `default`])

  static let type: Key<ParameterType> = .init(
    "type", type: Grammar.cases(), isRequired: true, summary: "Type of the value.", example: "integer")

  static let `default`: Key<String> = .init(
    "default", type: Grammar.text, summary: "Default value.", example: "3")
}
