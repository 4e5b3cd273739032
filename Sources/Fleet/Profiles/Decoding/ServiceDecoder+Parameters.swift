internal import Diagnostics
internal import FleetModel
internal import YAMLSources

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
