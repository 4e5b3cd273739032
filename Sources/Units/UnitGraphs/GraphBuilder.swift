import SystemdUnits

/// Turns what units say into nodes and edges, names resolved, default and implied dependencies added.
struct GraphBuilder {
  var graph = UnitGraph()
  private let stockFacts: [String: DependencyFacts]
  private var packageLinks: [UnitName: [DependencyFacts.Declared]] = [:]
  private let manager: StockKnowledge.Manager
  private let isClosed: Bool
  private var version: SystemdVersion = .unknown
  private var countsInstall: Bool = true
  /// What is known of other packages' units; `nil` where there are none.
  private let others: StockKnowledge?
  /// How many nodes came with the stock units.
  private var stockCount = 0
  /// The nodes of the few units that default dependencies name.
  private var defaultNodes: [(name: String, node: Int32?)] = []
  /// Nodes of templates' instances whose facts are still to be read.
  private var pending: [(node: Int32, facts: DependencyFacts)] = []
  /// Edges from a target, or from a link or `[Install]` to one, that ask for default ordering.
  private var targetPulls: [(target: Int32, unit: Int32)] = []
  private var mounts: [String: Int32] = [:]
  /// `From` before `to`, for targets that contradict their default ordering.
  private var explicitOrder = Set<Int64>()

  /// For the stock units alone.
  init(
    stockFacts: [String: DependencyFacts], aliases: [String: String], manager: StockKnowledge.Manager,
    isClosed: Bool
  ) {
    self.manager = manager
    others = nil
    self.stockFacts = stockFacts
    self.isClosed = isClosed
    graph.aliases = aliases
  }

  /// For a set amid the stock units, whose part of the graph is taken over.
  init(_ set: UnitSet, stock: StockKnowledge) {
    stockFacts = stock.facts
    manager = stock.manager
    isClosed = stock.isClosed
    others = stock.isOpen ? stock : nil
    packageLinks = stock.packageLinks
    version = stock.systemdVersion
    countsInstall = stock.countsInstall
    graph = stock.base
    stockCount = graph.nodes.count
    graph.set = set
    graph.stockNumbers = graph.numbers
    graph.numbers = [:]
  }

  /// Continues with a finished graph.
  init(extending graph: UnitGraph, stock: StockKnowledge) {
    self.graph = graph
    stockFacts = stock.facts
    manager = stock.manager
    isClosed = stock.isClosed
    version = stock.systemdVersion
    countsInstall = stock.countsInstall
    others = nil
  }

  /// Adds dependencies to a finished graph, in which some nodes have become known since.
  mutating func replaceDefaultDependencies(of nodes: Set<Int32>, byAdding facts: [DependencyFacts]) {
    var isChanged = [Bool](repeating: false, count: graph.nodes.count)
    for node in nodes { isChanged[Int(node)] = true }
    // The copy would otherwise double its capacity for the first dependency that is added.
    graph.edges.reserveCapacity(graph.edges.count + 32 * facts.count)
    graph.edges.removeAll { isChanged[Int($0.owner)] && $0.origin == .standard }
    for edge in graph.edges
    where isChanged[Int(edge.from)] || isChanged[Int(edge.to)]
      || edge.kind.isOrdering && graph.isWrittenInOwnUnit(edge)
    {
      recordForTargetOrdering(edge.kind, from: edge.from, to: edge.to)
    }
    findMounts()
    for item in facts { add(item) }
    finish()
  }

  /// Adds the units of the stock table and what they say.
  mutating func build(stock facts: [DependencyFacts]) {
    for item in facts { declare(stock: item) }
    findMounts()
    for var item in facts {
      // The tables record `[Install]` only for the units that a package leaves disabled.
      item.installed = []
      add(item)
    }
    finish()
  }

  private mutating func declare(stock facts: DependencyFacts) {
    _ = append(
      UnitNode(name: facts.name, state: .stock, unit: nil), hasDefaults: facts.hasDefaultDependencies)
  }

  mutating func build() {
    let replaced = takeOverStockUnits()
    for (index, unit) in graph.set.units.enumerated() where graph.node(named: unit.name.description) == nil {
      let state = state(of: unit, as: unit.name)
      let hasDefaults =
        unit.hasFile ? state == .loaded : fileFacts(of: unit.name)?.hasDefaultDependencies == true
      _ = append(
        UnitNode(name: unit.name, state: state, unit: index),
        hasDefaults: unit.flag(.defaultDependencies, hasDefaults))
    }
    findMounts()
    for unit in graph.set.units where !unit.isMasked { add(facts(of: unit, as: unit.name)) }
    if graph.set.units.contains(where: { $0.name.type == .mount }) {
      addMounts(ofStockUnitsExcept: replaced)
    }
    // Every host has this instance, even if no unit names it.
    if others != nil, graph.set.index(of: "getty@.service") != nil,
      let console = UnitName("getty@tty1.service")
    {
      _ = node(console)
    }
    for (index, link) in graph.set.links.enumerated() {
      let from = node(link.dependent)
      add(link.kind, from, resolve(link.dependency, for: link.dependent), .link(Int32(index)), owner: from)
    }
    finish()
  }

  private func state(of unit: LoadedUnit, as name: UnitName) -> UnitNode.State {
    if unit.isMasked { return .masked }
    if unit.hasFile { return .loaded }
    // Drop-ins alone say nothing of what the unit's own file has.
    if stockFacts.facts(of: name, aliases: graph.aliases) != nil { return .stock }
    return others == nil && name.type != .device && name.type != .slice ? .missing : state(ofUnknown: name)
  }

  /// Returns what is known of a unit without its file: systemd ships it, or it is a slice, which needs none.
  private func fileFacts(of name: UnitName) -> DependencyFacts? {
    stockFacts.facts(of: name, aliases: graph.aliases)
      ?? (name.type == .slice ? DependencyFacts(name: name) : nil)
  }

  /// - Parameter name: The unit's own name, or that of an instance if it is a template.
  private func facts(of unit: LoadedUnit, as name: UnitName) -> DependencyFacts {
    guard unit.hasFile else {
      return DependencyFacts(dropIns: unit, as: name, over: fileFacts(of: name), version: version)
    }
    var facts = DependencyFacts(unit, as: name, version: version)
    facts.declared += packageLinks[name] ?? []
    // In a whole system, the links say which of systemd's own units are enabled.
    if others == nil, !unit.isGenerated, stockFacts[name.description] != nil { facts.installed = [] }
    return facts
  }

  /// Makes the set's units, and its drop-ins, take the nodes of the stock units of their names. Returns those nodes.
  ///
  /// Their dependencies are removed, because `build` adds them again from the set.
  private mutating func takeOverStockUnits() -> Set<Int32> {
    var replaced = Set<Int32>()
    for (index, unit) in graph.set.units.enumerated() {
      // An alias of the set hides a stock unit of that name as well.
      replaced.formUnion(unit.aliases.compactMap { graph.stockNumbers[$0.description] })
      guard let number = graph.stockNumbers[unit.name.description] else { continue }
      let isShipped = graph.nodes[Int(number)].state == .stock
      let state = unit.hasFile || isShipped ? state(of: unit, as: unit.name) : .stock
      graph.nodes[Int(number)] = UnitNode(name: unit.name, state: state, unit: index)
      graph.hasDefaults[Int(number)] = unit.flag(
        .defaultDependencies, unit.hasFile || graph.hasDefaults[Int(number)])
      replaced.insert(number)
    }
    replaced.formUnion(takeOverStockInstances())
    guard !replaced.isEmpty else { return [] }
    // Whether a stock target waits for such a unit depends on what the unit says now.
    let nodes = graph.nodes
    graph.edges.removeAll { edge in
      replaced.contains(edge.owner)
        || edge.origin == .standard && edge.kind == .after && replaced.contains(edge.to)
          && nodes[Int(edge.from)].name.type == .target
    }
    for edge in graph.edges where replaced.contains(edge.to) || replaced.contains(edge.from) {
      recordForTargetOrdering(edge.kind, from: edge.from, to: edge.to)
    }
    return replaced
  }

  /// Lets the instances that stock units name follow the set's templates and their drop-ins. Returns their nodes.
  private mutating func takeOverStockInstances() -> [Int32] {
    guard graph.set.units.contains(where: \.name.isTemplate) else { return [] }
    var instances: [Int32] = []
    for (number, node) in zip(Int32(0)..., graph.nodes) where node.name.isInstance && node.unit == nil {
      guard let index = graph.set.index(providing: node.name) else { continue }
      let template = graph.set.units[index]
      let facts = facts(of: template, as: node.name)
      graph.nodes[Int(number)] = UnitNode(
        name: node.name, state: state(of: template, as: node.name), unit: index)
      graph.hasDefaults[Int(number)] = facts.hasDefaultDependencies
      if !template.isMasked { pending.append((number, facts)) }
      instances.append(number)
    }
    return instances
  }

  /// Makes the stock units wait for the set's mounts, which their own graph does not have.
  private mutating func addMounts(ofStockUnitsExcept replaced: Set<Int32>) {
    for number in 0..<Int32(stockCount)
    where graph.nodes[Int(number)].state == .stock && !replaced.contains(number) {
      guard let facts = fileFacts(of: graph.nodes[Int(number)].name) else { continue }
      addMounts(facts, number)
    }
  }

  private mutating func finish() {
    var index = 0
    while index < pending.count, index < 10_000 {
      add(pending[index].facts)
      index += 1
    }
    addSlicesOfInstances()
    addTargetOrdering()
  }

  // MARK: Names

  private mutating func append(_ node: UnitNode, hasDefaults: Bool) -> Int32 {
    let number = Int32(truncatingIfNeeded: graph.nodes.count)
    graph.nodes.append(node)
    graph.hasDefaults.append(hasDefaults)
    graph.numbers[node.name.description] = number
    return number
  }

  /// The node that a name in a unit's file leads to; `nil` when the name is none or holds what only
  /// the host knows.
  private mutating func resolve(_ text: String, for unit: UnitName) -> Int32? {
    guard let number = find(text, for: unit) else { return nil }
    // systemd's own units name some that other packages bring, such as auditd.service.
    if number < stockCount, graph.nodes[Int(number)].state == .missing {
      let node = graph.nodes[Int(number)]
      graph.nodes[Int(number)] = UnitNode(
        name: node.name, state: state(ofUnknown: node.name), unit: node.unit)
    }
    return number
  }

  private mutating func find(_ text: String, for unit: UnitName) -> Int32? {
    if text.utf8.contains(UInt8(ascii: "%")) {
      // What a template's own node depends on is known for its instances only.
      guard !unit.isTemplate, let expanded = Specifiers.expandNames(text, for: unit) else { return nil }
      return UnitName(expanded).map { resolve($0, for: unit) }
    }
    if let number = graph.numbers[text] ?? graph.stockNumbers[text],
      !graph.nodes[Int(number)].name.isTemplate,
      graph.set.index(of: text).map({ graph.set.units[$0].name.description == text }) ?? true
    {
      return number
    }
    return UnitName(text).map { resolve($0, for: unit) }
  }

  private mutating func resolve(_ name: UnitName, for unit: UnitName) -> Int32 {
    node(name.resolved(in: unit))
  }

  mutating func node(_ name: UnitName) -> Int32 {
    let text = name.description
    if let index = graph.set.index(of: text) {
      let own = graph.set.units[index].name.description
      if let number = graph.numbers[own] ?? graph.stockNumbers[own] { return number }
    }
    let canonical = graph.aliases[text] ?? text
    if let number = graph.numbers[canonical] ?? graph.stockNumbers[canonical] { return number }
    return makeNode(UnitName(canonical) ?? name)
  }

  private mutating func makeNode(_ name: UnitName) -> Int32 {
    let index = name.template.flatMap { graph.set.index(of: $0.description) }
    let template = index.map { graph.set.units[$0] }
    let facts = template.map { self.facts(of: $0, as: name) } ?? fileFacts(of: name)
    let isShipped = name.isInstance && facts != nil
    let state = template.map { self.state(of: $0, as: name) } ?? (isShipped ? .stock : state(ofUnknown: name))
    let number = append(
      UnitNode(name: name, state: state, unit: index), hasDefaults: facts?.hasDefaultDependencies ?? false)
    if let facts, state != .masked, !graph.nodes[Int(number)].isPerpetual { pending.append((number, facts)) }
    return number
  }

  private func state(ofUnknown name: UnitName) -> UnitNode.State {
    switch name.type {
    case .device, .slice, .scope: .dynamic
    case .mount, .swap, .automount: isClosed && name.description != "-.mount" ? .missing : .dynamic
    default: others.map { !$0.isNowhere(name, graph.set) } ?? false ? .assumed : .missing
    }
  }

  // MARK: Edges

  private mutating func add(_ facts: DependencyFacts) {
    let own = node(facts.name)
    for item in facts.declared {
      add(item.kind, own, resolve(item.name, for: facts.name), .file(item.setting), owner: own)
    }
    for item in facts.installed where countsInstall {
      guard let target = resolve(item.name, for: facts.name) else { continue }
      add(item.kind, target, own, .install(item.setting), owner: own)
    }
    for item in facts.implied {
      add(item.kind, own, resolve(item.name, for: facts.name), .implied(item.setting), owner: own)
    }
    for item in facts.triggeredBy {
      guard let socket = resolve(item.name, for: facts.name) else { continue }
      add(.triggers, socket, own, .implied(item.setting), owner: own)
    }
    if let triggered = facts.triggered, let unit = resolve(triggered.name, for: facts.name) {
      add(.triggers, own, unit, .implied(triggered.setting), owner: own)
      add(.before, own, unit, .implied(triggered.setting), owner: own)
    }
    addMounts(facts, own)
    addSlice(facts, own)
    if facts.hasDefaultDependencies { addDefaults(facts, own) }
  }

  private mutating func add(
    _ kind: DependencyKind, _ from: Int32, _ to: Int32?, _ origin: DependencyEdge.Origin, owner: Int32
  ) {
    // Nothing can delay a device.
    guard let to, from != to, kind != .before || graph.nodes[Int(to)].name.type != .device else { return }
    graph.edges.append(DependencyEdge(from: from, to: to, kind: kind, origin: origin, owner: owner))
    recordForTargetOrdering(kind, from: from, to: to)
  }

  private mutating func recordForTargetOrdering(_ kind: DependencyKind, from: Int32, to: Int32) {
    if graph.nodes[Int(from)].name.type == .target {
      if kind.pullsIn { targetPulls.append((from, to)) }
      if kind == .before { explicitOrder.insert(Self.pair(from, to)) }
    }
    if kind == .after, graph.nodes[Int(to)].name.type == .target { explicitOrder.insert(Self.pair(to, from)) }
  }

  private static func pair(_ first: Int32, _ second: Int32) -> Int64 { Int64(first) << 32 | Int64(second) }

  private mutating func addMounts(_ facts: DependencyFacts, _ own: Int32) {
    for mount in facts.mounts {
      let hasSpecifier = mount.path.utf8.contains(UInt8(ascii: "%"))
      var path = (hasSpecifier ? Specifiers.expandNames(mount.path, for: facts.name) : nil) ?? mount.path
      while path.utf8.count > 1 {
        if let number = mounts[path], number != own {
          add(.after, own, number, .implied(mount.setting), owner: own)
          add(mount.isRequired ? .requires : .wants, own, number, .implied(mount.setting), owner: own)
        }
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { break }
        path = String(path[..<slash])
      }
    }
  }

  /// Makes a unit wait for the slice that it names, and a slice for its parent.
  private mutating func addSlice(_ facts: DependencyFacts, _ own: Int32) {
    guard facts.sliceName != nil || facts.name.type == .slice else { return }
    add(own, toSlice: facts.slice(under: manager), origin: .implied(facts.sliceSetting))
  }

  /// Makes each instance wait for the slice of its template. It matters only if a unit names that slice.
  private mutating func addSlicesOfInstances() {
    guard
      graph.nodes.contains(where: {
        $0.name.type == .slice && $0.name.prefix.contains("-") && !$0.isPerpetual
      })
    else { return }
    let placed = Set(
      graph.edges.lazy.filter { [nodes = graph.nodes] in
        $0.kind == .requires && $0.origin.word == "implicit" && nodes[Int($0.to)].name.type == .slice
      }.map(\.from))
    for (number, node) in zip(Int32(0)..., graph.nodes)
    where node.name.isInstance && node.canStart && !placed.contains(number) {
      let slice = DependencyFacts(name: node.name).slice(under: manager)
      if slice.flatMap(graph.node(named:)) != nil { add(number, toSlice: slice, origin: .implied(-1)) }
    }
  }

  private mutating func add(_ own: Int32, toSlice slice: String?, origin: DependencyEdge.Origin) {
    guard let slice, !UnitNode.perpetual.contains(slice) else { return }
    let number = resolve(slice, for: graph.nodes[Int(own)].name)
    for kind in [DependencyKind.requires, .after] { add(kind, own, number, origin, owner: own) }
  }

  /// The mount units there are, by path.
  private mutating func findMounts() {
    for (number, node) in graph.nodes.enumerated() where node.name.type == .mount {
      guard node.state == .loaded || node.state == .stock, node.name.prefix != "-",
        let path = UnitEscaping.unescape(node.name.withoutType)
      else { continue }
      mounts["/" + String(decoding: path, as: UTF8.self)] = Int32(truncatingIfNeeded: number)
    }
  }

  private mutating func addDefaults(_ facts: DependencyFacts, _ own: Int32) {
    for (kind, name) in DefaultDependencies.of(facts, manager) where name != facts.name.description {
      let known = defaultNodes.firstIndex { $0.name == name } ?? defaultNodes.count
      if known == defaultNodes.count { defaultNodes.append((name, resolve(name, for: facts.name))) }
      add(kind, own, defaultNodes[known].node, .standard, owner: own)
    }
  }

  /// A target comes after all it pulls in, unless one of the two wants no defaults or the target is
  /// already ordered before the other (systemd.target(5), "Default Dependencies").
  private mutating func addTargetOrdering() {
    for (target, unit) in targetPulls where graph.hasDefaults[Int(target)] && graph.hasDefaults[Int(unit)] {
      guard !explicitOrder.contains(Self.pair(target, unit)) else { continue }
      // Of two targets that pull in one another only the first gets its order.
      explicitOrder.insert(Self.pair(unit, target))
      graph.edges.append(
        DependencyEdge(from: target, to: unit, kind: .after, origin: .standard, owner: target))
    }
  }
}
