internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns the declared parameters, with an error for each default that is not of its parameter's type.
  func decodeParameters() -> Checked<[Name: ServiceTemplate.Parameter]> {
    var parameters: [Name: ServiceTemplate.Parameter] = [:]
    var report = Report()
    for (name, node) in tree.namedEntries(in: ServiceKeys.parameters) {
      guard let type = node[ParameterKeys.type]?.value else { continue }
      let defaultValue = node[ParameterKeys.default]
      if let defaultValue, !type.grammar.accepts(defaultValue.value) {
        report.add(
          Diagnostic(
            ProfileRules.invalidValue, "\"\(defaultValue.value)\" is not \(type.grammar.expected)",
            at: defaultValue.span, help: "correct the default, or the `type` of the parameter"))
      }
      parameters[name.value] = ServiceTemplate.Parameter(name: name, type: type, standard: defaultValue)
    }
    return Checked(parameters, report)
  }
}
