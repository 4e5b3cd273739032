internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `sandbox`.
extension ServiceSchema {
  static let sandbox = ObjectSchema(
    "a sandbox",
    [
      Field(
        "preset", .scalar(Grammar.name),
        "Name of the preset. Use `application` for a program that was not written for a sandbox.",
        default: .value("network-daemon"),
        example: "container-host"),
      Field(
        "except",
        .map(
          key: exceptionKey,
          value: .object(
            ObjectSchema(
              "an exception",
              [
                Field(
                  "value", .either(.scalar(Grammar.text), .list(.scalar(Grammar.text), minimum: 0)),
                  required: true, "Value of the directive for this service.", example: "no"),
                Field(
                  "reason", .scalar(Grammar.text), required: true, "Why the service needs it.",
                  example: "opens /dev/kvm"),
              ]))),
        "Directives that differ from the preset, each with a reason. For a list, `DIRECTIVE+` adds, `DIRECTIVE-` removes and `DIRECTIVE=` replaces.",
        example: "{PrivateDevices: {value: no, reason: opens /dev/kvm}}"),
    ])

  private static let exceptionKey: ScalarType = .init(
    "a systemd directive such as ProtectSystem or SystemCallFilter+", pattern: "^[A-Z][A-Za-z0-9]*[+=-]?$",
    keepsListOperator: true
  ) { Grammar.directive.accepts(ListOperator.split($0).name) }
}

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
