internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns the services in `requires`, `wants` and `after`. Their units are filled in when a node is resolved.
  func decodeDependencies() -> [Dependency] {
    decodeDependencies(in: ServiceKeys.requires, strength: .requires)
      + decodeDependencies(in: ServiceKeys.wants, strength: .wants)
      + decodeDependencies(in: ServiceKeys.after, strength: .after)
  }

  private func decodeDependencies(in key: ListKey<DependencyName>, strength: Dependency.Strength)
    -> [Dependency]
  {
    tree[key].map { name in
      Dependency(
        strength: strength, service: name.map(\.service), point: name.value.point ?? .started, unit: "")
    }
  }

  /// Returns the resource limits, sorted by name.
  func decodeLimits() -> [(name: String, value: Sourced<String>)] {
    tree.section(ServiceKeys.limits).entries
      .compactMap { entry in entry.value.sourcedText.map { (name: entry.key, value: $0) } }
      .sorted { $0.name < $1.name }
  }

  /// Returns the directives under `unit` in the order in which they are written, with one for each value of a list.
  func decodeRawDirectives() -> [RawDirective] {
    tree.section(ServiceKeys.unit).entries.flatMap { section in
      section.value.entries.flatMap { directive in
        directive.value.sourcedTexts.map { RawDirective(section: section.key, key: directive.key, value: $0) }
      }
    }
  }
}
