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
          key: Grammar.directive,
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
              ]))), "Directives that differ from the preset, each with a reason.",
        example: "{PrivateDevices: {value: no, reason: opens /dev/kvm}}"),
    ])
}

extension ServiceDecoder {
  func sandbox() -> Sandbox {
    let node = tree["sandbox"]
    let exceptions = (node?["except"]?.entries ?? []).compactMap { entry -> Sandbox.Exception? in
      guard let value = entry.value["value"], let reason = entry.value.text("reason") else { return nil }
      let values = value.scalarText == nil ? value.elements : [value]
      return Sandbox.Exception(
        directive: Sourced(entry.key, entry.origin), values: values.compactMap { $0.sourced { $0 } },
        reason: reason)
    }
    return Sandbox(
      preset: node?.text("preset") ?? Sourced("network-daemon", .standard("sandbox.preset")),
      exceptions: exceptions.sorted { $0.directive.value < $1.directive.value })
  }
}
