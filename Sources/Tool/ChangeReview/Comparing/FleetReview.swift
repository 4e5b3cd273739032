internal import Building
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import UnitInspection

/// What a change does to the fleets of the repository. It compares the descriptions of their nodes, and builds nothing.
struct FleetReview {
  let trees: TreePair
  let places: FleetPlaces
  let jobs: Int

  private(set) var changes: [Change] = []
  /// Fleets that cannot be compared, and whose own files stay the same. Only a source elsewhere could change them.
  private(set) var passedOver: [Change] = []

  init(_ trees: TreePair, places: FleetPlaces, jobs: Int) {
    (self.trees, self.places, self.jobs) = (trees, places, jobs)
  }

  nonisolated(nonsending) mutating func run() async throws(CommandFailure) {
    let paths = { (tree: Snapshot) in
      tree.marks.keys.map { String(decoding: $0, as: UTF8.self) }.filter { tree.obstacles[$0] == nil }
    }
    let (old, new) = (places.fleets(among: paths(trees.base)), places.fleets(among: paths(trees.head)))
    if !new.isEmpty { try trees.head.makeCheckout() }
    var pairs: [(old: String?, new: String?)] = old.map { directory in
      let next = trees.next(FleetPlaces.file(of: directory)).directory
      return (directory, new.contains(next) && (next == directory || !old.contains(next)) ? next : nil)
    }
    pairs += new.filter { directory in !pairs.contains { $0.new == directory } }.map { (nil, $0) }
    var hasBaseCheckout = false
    for (old, new) in pairs {
      let next = try new.flatMap { directory throws(CommandFailure) in
        try LoadedFleet.load(directory, in: trees.head, places: places)
      }
      if old == new, next?.isUnaffected(by: trees) == true { continue }
      if old != nil, !hasBaseCheckout {
        try trees.base.makeCheckout()
        hasBaseCheckout = true
      }
      let former = try old.flatMap { directory throws(CommandFailure) in
        try LoadedFleet.load(directory, in: trees.base, places: places)
      }
      let versions = await [former, next].sideBySide(width: jobs) { $0.map(FleetVersion.init) }
      let (base, head) = (versions[0], versions[1])
      // Other tools have a fleet.yaml too.
      let isOurs = [base, head].compactMap { $0 }.contains {
        $0.name != nil || places.isExpected($0.directory)
      }
      if isOurs { await review(base, head) }
    }
  }

  private nonisolated(nonsending) mutating func review(
    _ base: FleetVersion?, _ head: FleetVersion?
  ) async {
    let found = head?.findings.without(base?.findings ?? [], file: trees.next) ?? []
    changes += found.map { $0.change() }
    let formerNames = await compareNodes(base, head)
    // A fleet that cannot be read still has its nodes.
    guard [base, head].allSatisfy({ $0 == nil || $0?.name != nil }) else { return }
    let (old, new) = (base?.nodes ?? [], head?.nodes ?? [])
    let removed = old.subtracting(new).subtracting(formerNames.values)
    let added = new.subtracting(old).subtracting(formerNames.keys)
    changes += removed.map { Change(.nodeGoes, "removed from the fleet", [:]).on([$0]) }
    changes += added.map { Change(.nodeComes, "added to the fleet", [:]).on([$0]) }
    changes += formerNames.sorted { $0.key < $1.key }.map { name, formerName in
      Change(.nodeRenamed, "renamed from \(name: formerName)", ["renamedFrom": .string(formerName)]).on([name]
      )
    }
  }

  /// Adds what the change does to the nodes that both sides have, and returns the former names of those that are renamed.
  private nonisolated(nonsending) mutating func compareNodes(
    _ base: FleetVersion?, _ head: FleetVersion?
  ) async -> [String: String] {
    guard let head else { return [:] }
    if head.described == nil, base == nil || base?.described != nil {
      changes.append(
        Change(
          .broken,
          "\(name: head.name ?? head.directory) \(own: base == nil ? "does not pass" : "no longer passes") `imagegen check`, so its nodes are not compared",
          at: Place(file: FleetPlaces.file(of: head.directory)),
          ["fleet": .string(head.name ?? head.directory)]))
      return [:]
    }
    guard let base else { return [:] }
    guard let former = base.described, let next = head.described else {
      let (side, error) =
        head.described == nil ? ("before and after", head.firstError) : ("at the base", base.firstError)
      let cause: Sentence = error.map { ": \($0.summary)" } ?? ""
      omit(base, head, "it fails `imagegen check` \(own: side)\(cause)")
      return [:]
    }
    guard !base.hasOwnFlake, !head.hasOwnFlake else {
      omit(
        base, head, "only Nix knows what its `flake` does to the nodes, and review does not run Nix",
        gap: .systems)
      return [:]
    }
    let nodes = next.changes(since: former).filter { $0.status != .added }
    var formerNames: [String: String] = [:]
    for node in nodes where node.status != .removed {
      let formerName = (base.name ?? "").child((node.status.formerName ?? node.node).fileName)
      if formerName != node.node { formerNames[node.node] = formerName }
    }
    changes += NodeEffects.changes(of: nodes)
    do throws(CommandFailure) {
      changes += try await boots(
        of: nodes.filter { !$0.entries.isEmpty && $0.status != .removed }, formerNames: formerNames, base,
        head)
    } catch {
      let message = trees.head.plain(trees.base.plain(error.message))
      omit(base, head, "the boots of its nodes cannot be compared: \(name: message)")
    }
    return formerNames
  }

  private mutating func omit(
    _ base: FleetVersion, _ head: FleetVersion, _ reason: Sentence, gap: Change.Gap = .nodes
  ) {
    let inputs = base.inputs + head.inputs
    let change = Change.notReviewed(head.directory, reason, gap: gap)
    if trees.changed.contains(where: { inputs.contains(where: $0.isWithin) }) {
      changes.append(change)
    } else {
      passedOver.append(change)
    }
  }

  private nonisolated(nonsending) func boots(
    of nodes: [NodeChanges], formerNames: [String: String], _ base: FleetVersion, _ head: FleetVersion
  ) async throws(CommandFailure) -> [Change] {
    guard !nodes.isEmpty else { return [] }
    let sides = [
      (base, trees.base, nodes.map { formerNames[$0.node] ?? $0.node }),
      (head, trees.head, nodes.map(\.node)),
    ]
    let results = await sides.sideBySide(width: jobs) { fleet, tree, names in
      Result { () throws(CommandFailure) in try fleet.hosts(names, in: tree) }
    }
    let (old, new) = (try results[0].get(), try results[1].get())
    let trees = trees
    let announcements = nodes.map { (name: $0.node, units: Set($0.starts + $0.stops)) }
    return await announcements.sideBySide(width: jobs) { name, announced -> [Change] in
      let before = old.hosts[formerNames[name] ?? name].flatMap {
        HostVersion($0, registry: old.registry, in: trees.base)
      }
      let after = new.hosts[name].flatMap { HostVersion($0, registry: new.registry, in: trees.head) }
      guard let before, let after else { return [.notReviewed(name, "its boot cannot be simulated")] }
      var boot = BootChanges(base: before, head: after)
      boot.announced = announced
      return boot.changes.map { $0.on([name]) }
    }.flatMap(\.self)
  }
}
