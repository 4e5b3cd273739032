internal import SystemdUnits

extension UnitGraph {
  /// Returns the graph on a host that also has some packages. Its own nodes keep their numbers.
  func adding(_ packages: [SystemPackage], stock: StockKnowledge) -> UnitGraph {
    var builder = GraphBuilder(extending: self, stock: stock)
    builder.add(packages, stock: stock)
    return builder.graph
  }

  /// Keeps the units of the packages that others exclude from starting. This matters for those that systemd ships.
  mutating func disableAlternatives(to packages: [SystemPackage]) {
    let known = packages.filter { !$0.isUnknown }
    for alternative in SystemPackage.table where known.contains(where: alternative.excludes) {
      for number in alternative.units.compactMap(node(named:)) where nodes[number].state != .loaded {
        nodes[number] = UnitNode(name: nodes[number].name, state: .missing, unit: nodes[number].unit)
      }
    }
  }
}

extension GraphBuilder {
  /// Adds the units of packages, and the links that enable them. A unit that was read, or that systemd ships, stays.
  fileprivate mutating func add(_ packages: [SystemPackage], stock: StockKnowledge) {
    let isNamed = graph.nodesNamedByOwnUnits
    let instances = Dictionary(grouping: graph.nodes.lazy.map(\.name).filter(\.isInstance), by: \.template)
    var additions: [DependencyFacts] = []
    var declared = Set<Int32>()
    for package in packages {
      for var facts in package.facts {
        guard package.provides(facts.name) else {
          // The target has its default dependencies already, and only gains links.
          facts.hasDefaultDependencies = false
          additions.append(facts)
          continue
        }
        for name in facts.name.isTemplate ? instances[facts.name, default: []] : [facts.name] {
          guard let number = declare(name, with: facts, stock: stock) else { continue }
          declared.insert(number)
          var unit = facts
          unit.name = name
          unit.hasDefaultDependencies = graph.hasDefaults[Int(number)]
          // A unit that its package leaves disabled counts as enabled only where an own unit names it.
          if Int(number) >= isNamed.count || !isNamed[Int(number)] { unit.installed = [] }
          additions.append(unit)
        }
      }
    }
    replaceDefaultDependencies(of: declared, byAdding: additions)
  }

  /// Makes a node stand for a package's unit, and returns it. Returns `nil` if another unit of that name counts.
  private mutating func declare(_ name: UnitName, with facts: DependencyFacts, stock: StockKnowledge)
    -> Int32?
  {
    guard !StockKnowledge.standard.has(name), !stock.isInProject(name) else { return nil }
    let number = node(name)
    let former = graph.nodes[Int(number)]
    guard former.state != .loaded, former.state != .masked else { return nil }
    graph.nodes[Int(number)] = UnitNode(name: name, state: .stock, unit: former.unit)
    let dropIns = former.unit.map { graph.set.units[$0] }
    graph.hasDefaults[Int(number)] =
      dropIns?.flag(.defaultDependencies, facts.hasDefaultDependencies) ?? facts.hasDefaultDependencies
    return number
  }
}
