internal import SystemdUnits

extension UnitGraph {
  /// Returns the graph in which a template has the dependencies that name its instance, such as `After=db@%i.service`.
  ///
  /// They then mean the same as `After=db@.service`. The graph's nodes keep their numbers.
  public func addingDependenciesOnInstances(stock: StockKnowledge) -> UnitGraph {
    let additions = set.units.filter { $0.name.isTemplate && !$0.isMasked }.compactMap {
      unit -> DependencyFacts? in
      guard
        !unit.hasFile || unit.settings.contains(where: { $0.kind == .units && Self.namesInstance($0.value) })
      else {
        return nil
      }
      let facts = DependencyFacts(unit, as: unit.name)
      var added = DependencyFacts(name: unit.name)
      added.hasDefaultDependencies = false
      let shipped = unit.hasFile ? [] : stock.facts[unit.name.description]?.declared ?? []
      added.declared = Self.withBareTemplates(facts.declared + shipped)
      added.installed = Self.withBareTemplates(facts.installed)
      return added.declared.isEmpty && added.installed.isEmpty ? nil : added
    }
    guard !additions.isEmpty else { return self }
    var builder = GraphBuilder(extending: self, stock: stock)
    builder.replaceDefaultDependencies(of: [], byAdding: additions)
    return builder.graph
  }

  private static func namesInstance(_ text: String) -> Bool { text.utf8.contains(run: "@%i.".utf8) }

  private static func withBareTemplates(_ dependencies: [DependencyFacts.Declared]) -> [DependencyFacts
    .Declared]
  {
    dependencies.filter { namesInstance($0.name) }.map {
      DependencyFacts.Declared(
        kind: $0.kind, name: $0.name.replacing("@%i.", with: "@."), setting: $0.setting)
    }
  }
}
