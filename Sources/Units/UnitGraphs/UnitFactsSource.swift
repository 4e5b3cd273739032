import SystemdUnits

/// What there is to know of units before they are loaded: files and links of a set, stock units, and those
/// that the manager makes itself.
struct UnitFactsSource {
  /// What a unit is, and what it says.
  struct Found {
    let state: UnitNode.State
    /// Index in the set's units.
    let unit: Int?
    /// `nil` where nothing is read: the unit is missing.
    let facts: DependencyFacts?
  }

  /// A unit that `[Install]` of its file enables.
  struct Install {
    let unit: UnitName
    let kind: DependencyKind
    let setting: Int32
  }

  private let set: UnitSet
  private let stock: StockKnowledge
  private let countsInstall: Bool
  private var linksByUnit: [String: [Int32]] = [:]
  private var installsByUnit: [String: [Install]] = [:]

  init(_ set: UnitSet, stock: StockKnowledge, countsInstall: Bool) {
    self.set = set
    self.stock = stock
    self.countsInstall = countsInstall
    for (index, link) in set.links.enumerated() {
      linksByUnit[link.dependent.description, default: []].append(Int32(truncatingIfNeeded: index))
    }
    guard countsInstall else { return }
    // A drop-in can enable a unit whose own file was not read.
    for unit in set.units
    where (unit.hasFile || stock.has(unit.name)) && !unit.isMasked && !unit.name.isTemplate {
      for item in DependencyFacts(unit, as: unit.name, version: stock.systemdVersion).installed {
        guard let text = Specifiers.expandNames(item.name, for: unit.name), let name = UnitName(text) else {
          continue
        }
        let install = Install(unit: unit.name, kind: item.kind, setting: item.setting)
        installsByUnit[canonical(name).description, default: []].append(install)
      }
    }
  }

  /// The unit's own name where the given one is an alias.
  func canonical(_ name: UnitName) -> UnitName {
    if let unit = unit(named: name) {
      return unit.name.isTemplate && name.isInstance
        ? unit.name.instantiated(name.instance ?? "") ?? name : unit.name
    }
    if let template = name.template {
      let own = canonical(template)
      return own == template ? name : own.instantiated(name.instance ?? "") ?? name
    }
    return stock.aliases[name.description].flatMap { UnitName($0) } ?? name
  }

  /// Whether a unit was read, or ships with systemd.
  func has(_ name: UnitName) -> Bool { index(of: name) != nil || stock.has(name) }

  private func index(of name: UnitName) -> Int? {
    guard let index = set.index(of: name.description) else { return nil }
    let unit = set.units[index]
    return countsInstall || unit.name == name || unit.linkedNames.contains(name) ? index : nil
  }

  private func unit(named name: UnitName) -> LoadedUnit? { index(of: name).map { set.units[$0] } }

  /// What is known of a unit, by its own name.
  func facts(of name: UnitName) -> Found {
    let own = index(of: name)
    let drops = own.map { set.units[$0] }
    let isStock = stock.has(name)
    if let drops, !drops.hasFile, !isStock, state(ofUnknown: name) == .missing {
      return Found(state: .missing, unit: own, facts: nil)
    }
    guard let index = own ?? name.template.flatMap({ index(of: $0) }) else { return unwritten(name, isStock) }
    let unit = set.units[index]
    guard unit.hasFile else {
      let base = unwritten(name, isStock)
      guard base.state != .missing else { return base }
      let facts = DependencyFacts(dropIns: unit, as: name, over: base.facts, version: stock.systemdVersion)
      return Found(state: base.state, unit: index, facts: complete(facts))
    }
    var facts = DependencyFacts(unit, as: name, version: stock.systemdVersion)
    if unit.isMasked { return Found(state: .masked, unit: index, facts: facts) }
    facts.declared += stock.packageLinks[name] ?? []
    return Found(state: .loaded, unit: index, facts: complete(facts))
  }

  private func unwritten(_ name: UnitName, _ isStock: Bool) -> Found {
    if isStock, let facts = stock.facts(of: name) {
      return Found(state: .stock, unit: nil, facts: complete(facts))
    }
    let state = state(ofUnknown: name)
    guard state != .missing else { return Found(state: state, unit: nil, facts: nil) }
    var facts = DependencyFacts(name: name)
    if UnitNode.perpetual.contains(name.description) || name.type != .slice {
      facts.hasDefaultDependencies = false
    }
    return Found(state: state, unit: nil, facts: complete(facts))
  }

  /// Devices and slices are there when they are named, scopes when something makes them.
  private func state(ofUnknown name: UnitName) -> UnitNode.State {
    switch name.type {
    case .device, .slice: .dynamic
    default:
      UnitNode.perpetual.contains(name.description)
        ? .dynamic : stock.isOpen && !stock.isNowhere(name, set) ? .assumed : .missing
    }
  }

  private func complete(_ facts: DependencyFacts) -> DependencyFacts {
    var facts = facts
    facts.sliceName = facts.slice(under: stock.manager)
    return facts
  }

  /// Links in the folders of a unit, of its aliases and of its template.
  func links(of name: UnitName) -> [Int32] {
    guard !linksByUnit.isEmpty else { return [] }
    var names = [name]
    if let index = index(of: name) { names += set.units[index].linkedNames }
    if let template = name.template, let index = index(of: template) { names += set.units[index].linkedNames }
    return names.flatMap(UnitSetLoader.folders).flatMap { linksByUnit[$0] ?? [] }
  }

  /// Units that want to be started with a unit, if they are enabled.
  func installs(at name: UnitName) -> [Install] { installsByUnit[name.description] ?? [] }
}

extension DependencyFacts {
  /// The slice a unit lies in: the one it names, one for all instances of its template, or the system's.
  func slice(under manager: StockKnowledge.Manager) -> String? {
    let standard = manager == .user ? "app" : "system"
    switch name.type {
    case .slice: return Self.parent(ofSlice: name)
    case .scope: return name.description == "init.scope" ? "-.slice" : standard + ".slice"
    case .service, .socket, .mount, .swap:
      if let sliceName { return sliceName }
      if name.instance != nil { return standard + "-" + UnitEscaping.escape(name.prefix) + ".slice" }
      return name.description == "-.mount" || mount.outlivesSystem ? "-.slice" : standard + ".slice"
    default: return nil
    }
  }

  /// `a-b.slice` lies in `a.slice`, that in `-.slice`, which lies in none.
  static func parent(ofSlice name: UnitName) -> String? {
    guard name.description != "-.slice" else { return nil }
    guard let dash = name.prefix.lastIndex(of: "-") else { return "-.slice" }
    return name.prefix[..<dash] + ".slice"
  }
}
