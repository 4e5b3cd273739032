internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `unit`.
extension ServiceSchema {
  private static let rawSection = SchemaType.map(
    key: Grammar.directive, value: .either(.scalar(Grammar.text), .list(.scalar(Grammar.text), minimum: 0)))

  static let raw = ObjectSchema(
    "a unit",
    [
      Field("Unit", rawSection, "Directives of [Unit].", example: "{ConditionPathExists: /etc/store}"),
      Field("Service", rawSection, "Directives of [Service].", example: "{OOMScoreAdjust: -500}"),
      Field("Install", rawSection, "Directives of [Install].", example: "{Alias: kv.service}"),
    ])
}

extension ServiceDecoder {
  func rawDirectives() -> [RawDirective] {
    (tree["unit"]?.entries ?? []).flatMap { section in
      section.value.entries.flatMap { entry in
        (entry.value.scalarText == nil ? entry.value.elements : [entry.value]).compactMap { value in
          value.sourced { $0 }.map { RawDirective(section: section.key, key: entry.key, value: $0) }
        }
      }
    }
  }
}
