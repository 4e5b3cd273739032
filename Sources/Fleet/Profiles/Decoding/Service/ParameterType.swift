internal import FleetModel
internal import YAMLSources

/// The type of a parameter, which decides what values it accepts.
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
