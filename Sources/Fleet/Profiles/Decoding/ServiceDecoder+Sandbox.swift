internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  func sandbox() -> Sandbox {
    let node = tree["sandbox"]
    let exceptions = (node?["except"]?.entries ?? []).compactMap { entry -> Sandbox.Exception? in
      guard let value = entry.value["value"], let reason = entry.value.text("reason") else { return nil }
      let values = value.scalarText == nil ? value.elements : [value]
      let directive = ListOperator.split(entry.key).name
      guard
        let operation = Sandbox.Exception.Operation(rawValue: String(entry.key.dropFirst(directive.count)))
      else { return nil }
      return Sandbox.Exception(
        directive: Sourced(directive, entry.origin), operation: operation,
        values: values.compactMap { $0.sourced { $0 } }, reason: reason)
    }
    return Sandbox(
      preset: node?.text("preset") ?? Sourced("network-daemon", .standard("sandbox.preset")),
      exceptions: exceptions.sorted { $0.directive.value < $1.directive.value })
  }
}
