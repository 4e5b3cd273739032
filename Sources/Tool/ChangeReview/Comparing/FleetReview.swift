internal import Building
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretStore
internal import UnitInspection

/// What a change does to the fleets of the repository: the base is built without secrets, and the head compared with that.
struct FleetReview {
  let trees: TreePair
  let places: FleetPlaces
  /// The temporary directory that has both copies.
  let scratch: String
  let jobs: Int

  private(set) var changes: [Change] = []
  /// Fleets that cannot be compared, and whose own files stay the same. Only a source elsewhere could change them.
  private(set) var passedOver: [Change] = []

  init(_ trees: TreePair, places: FleetPlaces, scratch: String, jobs: Int) {
    (self.trees, self.places, self.scratch, self.jobs) = (trees, places, scratch, jobs)
  }

  nonisolated(nonsending) mutating func run() async throws(CommandFailure) {
    let paths = { (tree: Snapshot) in
      tree.marks.keys.map { String(decoding: $0, as: UTF8.self) }.filter { tree.obstacles[$0] == nil }
    }
    let (old, new) = (places.fleets(among: paths(trees.base)), places.fleets(among: paths(trees.head)))
    if !old.isEmpty { try trees.base.makeCheckout() }
    if !new.isEmpty { try trees.head.makeCheckout() }
    var pairs: [(old: String?, new: String?)] = old.map { directory in
      let next = trees.next(FleetPlaces.file(of: directory)).directory
      return (directory, new.contains(next) && (next == directory || !old.contains(next)) ? next : nil)
    }
    pairs += new.filter { directory in !pairs.contains { $0.new == directory } }.map { (nil, $0) }
    for (old, new) in pairs {
      var (base, head): (FleetVersion?, FleetVersion?) = (nil, nil)
      if let old { base = try FleetVersion(old, in: trees.base, places: places) }
      if let new { head = try FleetVersion(new, in: trees.head, places: places) }
      // Other tools have a fleet.yaml too.
      let isOurs = [base, head].compactMap { $0 }.contains {
        $0.name != nil || places.isExpected($0.directory)
      }
      if isOurs { try await review(base, head) }
    }
  }

  private nonisolated(nonsending) mutating func review(
    _ base: FleetVersion?, _ head: FleetVersion?
  ) async throws(CommandFailure) {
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
    if head.part == nil, base == nil || base?.part != nil {
      changes.append(
        Change(
          .broken,
          "\(name: head.name ?? head.directory) \(own: base == nil ? "does not pass" : "no longer passes") `imagegen check`, so its nodes are not compared",
          at: Place(file: FleetPlaces.file(of: head.directory)),
          ["fleet": .string(head.name ?? head.directory)]))
      return [:]
    }
    guard let base else { return [:] }
    guard let former = base.part, let next = head.part else {
      let (side, error) =
        head.part == nil ? ("before and after", head.firstError) : ("at the base", base.firstError)
      let cause: Sentence = error.map { ": \($0.summary)" } ?? ""
      omit(base, head, "it fails `imagegen check` \(own: side)\(cause)")
      return [:]
    }
    guard !former.context.fleet.hasOwnFlake, !next.context.fleet.hasOwnFlake else {
      omit(
        base, head, "only Nix knows what its `flake` does to the nodes, and review does not run Nix",
        gap: .systems)
      return [:]
    }
    var formerNames: [String: String] = [:]
    do throws(CommandFailure) {
      let nodes = try await difference(from: former, base.registry, to: next, head.registry)
        .filter { $0.status != .added }
      for node in nodes where node.status != .removed {
        let formerName =
          "\(former.context.fleet.name.value)/\((node.status.formerName ?? node.node).fileName)"
        if formerName != node.node { formerNames[node.node] = formerName }
      }
      changes += NodeEffects.changes(of: nodes)
      let changedNodes = nodes.filter { !$0.entries.isEmpty && $0.status != .removed }
      changes += try boots(of: changedNodes, formerNames: formerNames, base, head)
    } catch {
      let message = trees.head.plain(trees.base.plain(error.message))
      omit(base, head, "its nodes cannot be compared: \(name: message)")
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

  private nonisolated(nonsending) func difference(
    from former: FleetSelection.Part, _ formerFiles: SourceRegistry, to next: FleetSelection.Part,
    _ nextFiles: SourceRegistry
  ) async throws(CommandFailure) -> [NodeChanges] {
    let out = scratch + "/out"
    defer { try? HostFile.removeTree(out) }
    var settings = BuildSettings(
      secrets: SecretStores(scratch + "/secrets"), out: out, signatures: nil, jobs: jobs)
    settings.steps = nil
    return try await HostWorkspace(scratch).enter { () async throws(CommandFailure) -> [NodeChanges] in
      var report = try await FleetBuild(former, registry: formerFiles, settings: settings).run().report
      if !report.hasErrors {
        // A renamed fleet still has the same machines.
        let (formerName, nextName) = (former.context.fleet.name.value, next.context.fleet.name.value)
        if formerName != nextName {
          try onHost { () throws(HostError) in
            try HostFile.rename("\(out)/\(formerName)", to: "\(out)/\(nextName)")
          }
        }
        let found = try FleetDifference(
          next, registry: nextFiles, settings: settings, against: out, scratch: scratch
        )
        .nodes()
        if let nodes = found.value { return nodes }
        report = found.report
      }
      throw CommandFailure(status: .findings, message: report.errors.sorted.first?.message ?? "", help: nil)
    }
  }

  private func boots(
    of nodes: [NodeChanges], formerNames: [String: String], _ base: FleetVersion, _ head: FleetVersion
  ) throws(CommandFailure) -> [Change] {
    guard !nodes.isEmpty else { return [] }
    let old = try base.hosts(nodes.map { formerNames[$0.node] ?? $0.node }, in: trees.base)
    let new = try head.hosts(nodes.map(\.node), in: trees.head)
    return nodes.flatMap { node -> [Change] in
      let before = old.hosts[formerNames[node.node] ?? node.node].flatMap {
        HostVersion($0, registry: old.registry, in: trees.base)
      }
      let after = new.hosts[node.node].flatMap { HostVersion($0, registry: new.registry, in: trees.head) }
      guard let before, let after else { return [.notReviewed(node.node, "its boot cannot be simulated")] }
      var boot = BootChanges(base: before, head: after)
      boot.announced = Set(node.starts + node.stops)
      return boot.changes.map { $0.on([node.node]) }
    }
  }
}
