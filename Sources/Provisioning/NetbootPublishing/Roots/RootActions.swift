internal import BootRoots
public import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

/// What is done to a root without the profiles: which machine may be wiped, which boots from its disk, and which
/// generation serves.
extension LocalRoot {
  public nonisolated(nonsending) func perform(_ action: RootAction, on nodes: [String])
    async throws(CommandFailure) -> RootOutcome
  {
    if rights.onlyPublishes || rights.isLimited && [.rollback, .collect].contains(action) {
      throw rights.refusal(to: "run `boot \(action.rawValue)`")
    }
    return try await with { root async throws(BootRootError) in
      let served: PublishedRoot.Served = try root.served()
      var plan = served.plan
      var outcome = RootOutcome()
      let done: String = "published generation \(try root.next())"
      switch action {
      case .collect: return try collect(root)
      case .rollback: return try await rollBack(to: nil, from: served, in: root)
      case .retire:
        plan.retire(try select(nodes, in: plan).all)
        outcome.summary = "retired \(nodes.joined(separator: ", ")); \(done)"
      case .installed:
        let (all, named): (Set<String>, Set<String>) = try select(nodes, in: plan)
        let chosen: Set<String> = all.intersection(plan.machines.map(\.identity)).union(named)
        for index in plan.machines.indices where chosen.contains(plan.machines[index].identity) {
          plan.machines[index].markInstalled()
        }
        for index in plan.departed.indices where chosen.contains(plan.departed[index].identity) {
          plan.departed[index].markInstalled()
        }
        outcome.summary = "\(Self.counted(chosen.count, "node")) boots from disk; \(done)"
      case .disarm:
        let count: Int = try disarm(nodes, in: &plan, notes: &outcome.notes)
        outcome.summary = "disarmed \(Self.counted(count, "node")); \(done)"
      }
      describeSiteChanges(from: served, to: plan, in: &outcome)
      try await write(plan, over: served, why: action.rawValue, in: root, outcome: &outcome)
      return outcome
    }
  }

  public nonisolated(nonsending) func withdraw(_ nonces: [String]) async throws(CommandFailure) {
    if rights.onlyPublishes { throw rights.refusal(to: "cancel pending installations") }
    try await with { root async throws(BootRootError) in
      let served: PublishedRoot.Served = try root.served()
      var plan: BootPlan = served.plan
      for (index, machine) in plan.machines.enumerated() where rights.covers(machine.fleet) {
        guard let order = machine.order, !order.isClaimed, nonces.contains(order.nonce) else { continue }
        plan.machines[index].endOrder()
      }
      if plan.machines != served.plan.machines {
        var outcome = RootOutcome()
        try await write(plan, over: served, why: "withdraw", in: root, outcome: &outcome)
      }
    }
  }

  /// Ends orders. An installed machine without one goes to the boot image, but only by its own name.
  private func disarm(_ nodes: [String], in plan: inout BootPlan, notes: inout [String]) throws(BootRootError)
    -> Int
  {
    let (all, named): (Set<String>, Set<String>) = try select(nodes, in: plan)
    var count: Int = 0
    for (index, machine) in plan.machines.enumerated()
    where (machine.state == .installed ? named : all).contains(machine.identity) {
      count += 1
      plan.machines[index].endOrder()
      if machine.state == .installed {
        plan.machines[index].holdInImage()
        notes.append(
          "\(machine.identity) was not armed, and now boots the image in place of its disk; "
            + "to undo that, run `\(imagegen: .bootInstalled, machine.identity, "--to", name)`")
      } else if machine.order?.isClaimed == true {
        notes.append("\(machine.identity) has begun its installation, so its former system is gone")
      }
    }
    return count
  }

  /// `FLEET/NODE` of the machines that the words mean, and of those that they name. A word names a fleet unless a node
  /// has that name.
  private func select(_ words: [String], in plan: BootPlan) throws(BootRootError)
    -> (all: Set<String>, named: Set<String>)
  {
    let machines: [BootMachine] = (plan.machines + plan.departed).filter { rights.covers($0.fleet) }
    var (all, named): (Set<String>, Set<String>) = (Set(words.isEmpty ? machines.map(\.identity) : []), [])
    let byWord: [String: [String]] = Dictionary(
      machines.flatMap { [("\($0.node)", [$0.identity]), ($0.identity, [$0.identity])] }, uniquingKeysWith: +)
    for word in words {
      let nodes: [String] = byWord[word] ?? []
      let meant: [String] = nodes.isEmpty ? machines.filter { "\($0.fleet)" == word }.map(\.identity) : nodes
      guard !meant.isEmpty, nodes.count <= 1 else {
        throw .unknownMachine(word, count: nodes.count, root: name)
      }
      all.formUnion(meant)
      named.formUnion(nodes)
    }
    return (all, named)
  }

  /// Removes what no generation of the last ten, or of the last day, needs. Generations with files that imagegen did not
  /// write stay.
  private func collect(_ root: borrowing PublishedRoot) throws(BootRootError) -> RootOutcome {
    var needs: [Int: [String]] = [:]
    for number in try root.root.numbers() { needs[number] = try root.plan(of: number)?.files.map(\.path) }
    let collected: BootRoot.Collected = try root.root.collect(
      keep: 10, hours: 24, now: HostClock.secondsSince1970, retired: try root.root.retired(),
      needs: { needs[$0] })
    return RootOutcome(
      summary: "removed \(Self.counted(collected.generations.count, "generation")) and "
        + "\(Self.counted(collected.files, "file")) of the store",
      notes: collected.foreign.map {
        "its generation stays, because imagegen did not write \($0): move it away to free the space"
      })
  }

  private static func counted(_ number: Int, _ word: String) -> String {
    "\(number) \(word)\(number == 1 ? "" : "s")"
  }
}
