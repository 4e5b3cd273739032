internal import Diagnostics
internal import FleetModel
internal import YAMLSources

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
