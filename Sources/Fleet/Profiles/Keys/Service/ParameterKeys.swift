internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `parameters`.
extension ServiceSchema {
  static let parameter = ObjectSchema(
    "a parameter",
    [
      Field(
        "type", .scalar(Grammar.choice(ParameterType.self)), required: true, "Type of the value.",
        example: "integer"),
      Field("default", .scalar(Grammar.text), "Default value.", example: "3"),
    ])
}

extension ServiceDecoder {
  mutating func parameters() -> [Name: ServiceTemplate.Parameter] {
    var parameters: [Name: ServiceTemplate.Parameter] = [:]
    for (name, node) in tree.named("parameters") {
      guard let type = node["type"]?.scalarText.flatMap(ParameterType.init(rawValue:)) else { continue }
      let standard = node.text("default")
      if let standard, !type.grammar.accepts(standard.value) {
        report.add(
          Diagnostic(
            ProfileRules.invalidValue, "\"\(standard.value)\" is not \(type.grammar.expected)",
            at: standard.span, help: "correct the default, or the `type` of the parameter"))
      }
      parameters[name.value] = ServiceTemplate.Parameter(name: name, type: type, standard: standard)
    }
    return parameters
  }
}

/// Types of parameters.
enum ParameterType: String, CaseIterable {
  case integer, number, string, boolean, network, address, size, duration

  var grammar: ScalarType {
    switch self {
    case .integer: Grammar.integer(Int.min...Int.max, "an integer").scalarType
    case .number:
      ScalarType("a number such as 3 or 0.5") { Grammar.decimal($0) != nil || PlainScalar.isFraction($0) }
    case .string: Grammar.text
    case .boolean:
      ScalarType(Grammar.boolean.scalarType.expected, .boolean) { Grammar.booleanSpellings[$0] != nil }
    case .network: Grammar.name.scalarType
    case .address: Grammar.address.scalarType
    case .size: Grammar.passedSize
    case .duration: Grammar.passedDuration
    }
  }
}
