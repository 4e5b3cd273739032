internal import SystemdUnits

extension UnitGraph {
  /// Returns the graph in which a template has the dependencies that name its instance, such as `After=db@%i.service`.
  ///
  /// They then mean the same as `After=db@.service`. The graph's nodes keep their numbers.
  public func addingDependenciesOnInstances(stock: StockKnowledge) -> UnitGraph {
    let templates = set.units.filter { $0.name.isTemplate && !$0.isMasked }
    let additions = templates.compactMap { DependencyFacts(onInstancesOf: $0, stock: stock) }
    guard !additions.isEmpty else { return self }
    var builder = GraphBuilder(extending: self, stock: stock)
    builder.replaceDefaultDependencies(of: [], byAdding: additions)
    return builder.graph
  }
}

extension DependencyFacts {
  /// Creates the dependencies of a template that name its instance, or returns `nil` if it has none.
  fileprivate init?(onInstancesOf template: LoadedUnit, stock: StockKnowledge) {
    let hasAny = template.settings.contains { $0.kind == .units && Self.namesInstance($0.value) }
    guard hasAny || !template.hasFile else { return nil }
    let written = DependencyFacts(template, as: template.name, version: stock.systemdVersion)
    let shipped = template.hasFile ? [] : stock.facts[template.name.description]?.declared ?? []
    self.init(name: template.name)
    hasDefaultDependencies = false
    declared = Self.withBareTemplates(written.declared + shipped)
    installed = Self.withBareTemplates(written.installed)
    if declared.isEmpty, installed.isEmpty { return nil }
  }

  private static func namesInstance(_ text: String) -> Bool { text.utf8.contains(run: "@%i.".utf8) }

  private static func withBareTemplates(_ dependencies: [Declared]) -> [Declared] {
    dependencies.filter { namesInstance($0.name) }.map {
      Declared(kind: $0.kind, name: $0.name.replacing("@%i.", with: "@."), setting: $0.setting)
    }
  }
}
