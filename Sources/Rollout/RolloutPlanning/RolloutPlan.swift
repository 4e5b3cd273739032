public import FleetModel

/// The order in which the nodes of a running fleet change, so that every group that has a majority of its voters keeps it,
/// and every service most of its nodes.
///
/// A node that is down already takes no majority away, so it goes first: once it is back, its group can spare another one.
/// After that, all voters that can be up are up, and no order of the others would allow more than this one does.
public struct RolloutPlan: Hashable, Sendable {
  /// Nodes that change at the same time.
  public struct Wave: Hashable, Sendable {
    /// Why they change now.
    public enum Kind: String, Sendable {
      /// No node of the fleet has a release: the first members start together.
      case form
      /// They are down, so their groups lose nothing.
      case repair
      /// Their groups keep a majority without them.
      case update
      /// They become members of a cluster that exists.
      case join
    }

    /// Why they change now.
    public let kind: Kind
    /// In order of name.
    public internal(set) var nodes: [Name]
    /// Groups that lose their majority meanwhile, as the operator allowed.
    public fileprivate(set) var interrupts: [Name] = []
    /// Services that restart here for the first time, on one node.
    public fileprivate(set) var tries: [Name] = []
  }

  /// A node that restarts a service while the other nodes of that service are down or left out.
  public struct LastNode: Hashable, Sendable {
    /// The node.
    public let node: Name
    /// The service.
    public let service: Name
    /// Its other nodes, in order of name.
    public let others: [Name]
  }

  /// A node that cannot change without taking a majority away.
  public struct Refusal: Hashable, Sendable {
    /// What the group cannot do.
    public enum Kind: Sendable {
      /// Start for the first time.
      case start
      /// Do without the node while it restarts.
      case spare
      /// Count the node as one more voter before it is up.
      case grow
    }

    /// The node.
    public let node: Name
    /// The group that cannot spare it.
    public let group: Name
    /// Its voters that are down, in order of name.
    public let down: [Name]
    /// How many voters of the group must be up.
    public let majority: Int
    /// All voters of the group.
    public let size: Int
    public let kind: Kind
    /// Voters that the running group counts, and its profile no longer names.
    public let unnamed: Int
  }

  /// In order; empty if there is a refusal, or nothing to do.
  public private(set) var waves: [Wave] = []
  /// In order of node.
  public private(set) var refusals: [Refusal] = []
  /// In order of wave.
  public private(set) var lastNodes: [LastNode] = []

  private let elected: Set<Name>

  /// What decides the order besides the nodes themselves.
  public struct Choices: Sendable {
    /// The node that goes first, if it is up.
    public var canary: Name?
    /// How many nodes of one service restart together; `nil` for a third.
    public var atOnce: AtOnce?
    /// Nodes that the operator leaves out. Their services count them as down.
    public var without: Set<Name> = []
    /// Groups that may lose their majority.
    public var interrupted: Set<Name> = []
    /// Those of them whose voters all change in one step, as two versions of theirs cannot work together.
    public var together: Set<Name> = []
    /// How many voters each running group has; without an entry as many as its profile names.
    public var sizes: [Name: Int] = [:]

    /// See `Tiers`; 0 without an entry.
    public var tiers: [Name: Int] = [:]
    /// They go before the tiers, and after the needs of the groups. Of two that contradict each other, the first holds.
    public var precedences: [Precedence] = []

    /// Makes the default choices.
    public init() {}
  }

  /// Plans a rollout.
  ///
  /// - Parameters:
  ///   - nodes: All nodes of the fleet that vote or change.
  ///   - services: The services of each node of the fleet.
  ///   - starts: The steps in which a new fleet starts, used if no node has a release.
  public init(
    _ nodes: [RolloutNode], groups: [QuorumGroup], services: [Name: [Name]] = [:], starts: [[Name]],
    choices: Choices = Choices()
  ) {
    elected = Set(nodes.filter(\.leads).map(\.name))
    arrange(nodes, groups: groups, services: services, starts: starts, choices: choices)
    followTiers(of: choices)
    let isRunning: Bool = nodes.contains { $0.state == .ready || $0.state == .unready }
    guard isRunning, !choices.precedences.isEmpty else { return }
    let members: [Set<Name>] = groups.map { group in
      Set(group.voters.map(\.value)).union(services.filter { $1.contains(group.service.value) }.keys)
    }
    var order = WaveOrder(waves, groups: members, weak: Set(nodes.filter { !$0.downIn.isEmpty }.map(\.name)))
    for precedence in choices.precedences { order.add(precedence) }
    waves = order.result
  }

  private mutating func followTiers(of choices: Choices) {
    guard !choices.tiers.isEmpty else { return }
    // A part of a wave takes less away than the wave. The voters of a group share a tier, and so keep their order.
    let whole: [Wave] = waves
    waves = Set(whole.flatMap(\.nodes).map { choices.tiers[$0] ?? 0 }).sorted().flatMap { tier in
      whole.compactMap { wave in
        var part: Wave = wave
        part.nodes.removeAll { choices.tiers[$0] ?? 0 != tier }
        return part.nodes.isEmpty ? nil : part
      }
    }
  }

  private mutating func arrange(
    _ nodes: [RolloutNode], groups: [QuorumGroup], services: [Name: [Name]], starts: [[Name]],
    choices: Choices
  ) {
    var stale = nodes.filter { $0.isStale && $0.state != .silent }
    guard !stale.isEmpty else { return }
    var groups = groups.map { Group($0, size: choices.sizes[$0.name.value], nodes) }.sorted {
      $0.name < $1.name
    }
    if nodes.allSatisfy({ $0.state == .bare || $0.state == .silent }), !stale.contains(where: \.isJoining) {
      form(stale, starts, groups)
      return
    }
    let together = Set(groups.filter { choices.together.contains($0.name) }.flatMap(\.voters))
      .intersection(stale.filter { !$0.isJoining }.map(\.name))
    stale.removeAll { together.contains($0.name) }
    var limits = ServiceLimits(nodes, services: services, choices)
    repair(stale.filter { !$0.state.isUp && !$0.isJoining }, &groups, &limits, choices)
    // A new node in the place of a voter that was lost comes before the updates: its group still counts the lost one. One
    // that makes its group larger comes after them: the others know its name only then.
    let joining = stale.filter(\.isJoining).map(\.name).sorted()
    let voters = Set(groups.flatMap(\.voters))
    let replacing = Set(groups.filter { $0.size >= $0.voters.count }.flatMap(\.voters)).intersection(joining)
    // Each voter has caught up before the next one joins.
    waves += replacing.sorted().map { Wave(kind: .join, nodes: [$0]) }
    groups.repair(replacing)
    change(together: together, groups, choices)
    groups.repair(together)
    limits.repair(replacing.union(together))
    var running = stale.filter(\.state.isUp)
    // A node that is down in one group and serves another: its update may be what lets the first spare a voter.
    while let index = running.firstIndex(where: { node in
      !node.downIn.isEmpty
        && groups.allSatisfy { $0.spares([node.name]) || choices.interrupted.contains($0.name) }
    }) {
      let name = running.remove(at: index).name
      change([name], as: .update, groups, &limits, choices)
      groups.repair([name])
    }
    let undisturbed = running.filter { $0.restarts == [] && $0.name != choices.canary }.map(\.name)
    change(Set(running.map(\.name)).subtracting(undisturbed), as: .update, groups, &limits, choices)
    add(undisturbed: undisturbed)
    for name in joining where voters.contains(name) && !replacing.contains(name) {
      for group in groups where !group.admits(name) && !choices.interrupted.contains(group.name) {
        refusals.append(
          Refusal(.grow, of: name, group.grown, down: group.down.filter { !joining.contains($0) }))
      }
      waves.append(Wave(kind: .join, nodes: [name]))
      groups.repair([name])
    }
    let others = joining.filter { !voters.contains($0) }
    if !others.isEmpty { waves.append(Wave(kind: .join, nodes: others)) }
    if !refusals.isEmpty { (waves, lastNodes) = ([], []) }
  }

  private mutating func change(together names: Set<Name>, _ groups: [Group], _ choices: Choices) {
    guard let first = names.min() else { return }
    let short = groups.filter { !$0.spares(names) || choices.together.contains($0.name) }
    for group in short where !choices.interrupted.contains(group.name) {
      refusals.append(
        Refusal(.spare, of: group.losses(names).min() ?? first, group, down: group.down))
    }
    waves.append(Wave(kind: .update, nodes: names.sorted(), interrupts: short.map(\.name)))
  }

  /// The first start. A group whose majority does not take part would never serve.
  private mutating func form(_ stale: [RolloutNode], _ starts: [[Name]], _ groups: [Group]) {
    let chosen = Set(stale.map(\.name))
    for group in groups {
      let missing = group.voters.filter { !chosen.contains($0) }
      if let node = group.voters.first(where: chosen.contains),
        group.voters.count - missing.count < group.majority
      {
        refusals.append(Refusal(.start, of: node, group, down: missing))
      }
    }
    guard refusals.isEmpty else { return }
    waves = starts.map { $0.filter(chosen.contains).sorted() }.filter { !$0.isEmpty }.map {
      Wave(kind: .form, nodes: $0)
    }
  }

  /// Nodes that are down. One that still serves something waits for its turn, unless a group needs it for a majority.
  private mutating func repair(
    _ nodes: [RolloutNode], _ groups: inout [Group], _ limits: inout ServiceLimits, _ choices: Choices
  ) {
    let needed = Set(groups.filter { $0.up.count < $0.majority }.flatMap(\.voters))
    let first = nodes.map(\.name).filter { needed.contains($0) || !limits.isInterrupted(by: $0) }
    if !first.isEmpty { waves.append(Wave(kind: .repair, nodes: first.sorted())) }
    limits.repair(first)
    change(Set(nodes.map(\.name)).subtracting(first), as: .repair, groups, &limits, choices)
    groups.repair(nodes.map(\.name))
  }

  /// Puts nodes into waves that their groups and services can spare.
  private mutating func change(
    _ names: Set<Name>, as kind: Wave.Kind, _ groups: [Group], _ limits: inout ServiceLimits,
    _ choices: Choices
  ) {
    var memberships: [Name: [Group]] = [:]
    for group in groups { for voter in group.restarting { memberships[voter, default: []].append(group) } }
    let leaders = Set(groups.map(\.leader))
    var open = names.map { name in
      (
        rank: name == choices.canary
          ? 0 : elected.contains(name) ? 4 : leaders.contains(name) ? 3 : limits.isWeakened(name) ? 1 : 2,
        name
      )
    }.sorted(by: <).map { (name: $0.1, groups: memberships[$0.1] ?? []) }
    open.removeAll { node in
      let group = node.groups.first { !$0.spares([node.name]) && !choices.interrupted.contains($0.name) }
      if let group { refusals.append(Refusal(.spare, of: node.name, group, down: group.down)) }
      return group != nil
    }
    while !open.isEmpty {
      // Even a large group never spares two at once, as one of them may stay down.
      var taken = Set<Name>()
      let due = open.filter { node in node.groups.count { !taken.insert($0.name).inserted } == 0 }.map(\.name)
      let first = due.first { $0 == choices.canary || limits.isFirst($0) }
      let nodes = Set(first.map { [$0] } ?? limits.spared(of: due))
      let voting = open.filter { nodes.contains($0.name) }.flatMap(\.groups)
      waves.append(
        Wave(
          kind: kind, nodes: nodes.sorted(),
          interrupts: voting.filter { !$0.spares(nodes) }.map(\.name).sorted(),
          tries: first.map { limits.untried(on: $0) } ?? []))
      lastNodes += limits.lastNodes(among: nodes)
      limits.update(nodes)
      open.removeAll { nodes.contains($0.name) }
    }
  }

  /// Nodes on which no service restarts need no wave of their own. They join the last update, so that a release that fails
  /// before it leaves them as they are.
  private mutating func add(undisturbed names: [Name]) {
    guard !names.isEmpty else { return }
    if let last = waves.indices.last, waves[last].kind == .update {
      waves[last].nodes = (waves[last].nodes + names).sorted()
    } else {
      waves.append(Wave(kind: .update, nodes: names.sorted()))
    }
  }

  /// Why nodes cannot be away together now; `nil` if they can.
  public static func refusal(
    toSpare away: Set<Name>, among nodes: [RolloutNode], groups: [QuorumGroup], choices: Choices
  ) -> Refusal? {
    for group in groups.lazy.map({ Group($0, size: choices.sizes[$0.name.value], nodes) })
    where !choices.interrupted.contains(group.name) && !group.spares(away) {
      return group.losses(away).min().map { Refusal(.spare, of: $0, group, down: group.down) }
    }
    return nil
  }
}

extension RolloutPlan.Refusal {
  fileprivate init(_ kind: Kind, of node: Name, _ group: Group, down: [Name]) {
    self.init(
      node: node, group: group.name, down: down.sorted(), majority: group.majority, size: group.size,
      kind: kind,
      unnamed: max(0, group.size - group.voters.count))
  }
}
