import Diagnostics
import FleetModel
import RolloutPlanning
import SeededRandom
import Testing

/// A player that shares no code with the planner: it knows who is up, and tries every order.
private struct Player {
  /// Voters of each group, as bits.
  let groups: [Int]
  /// Nodes that are up, for each group.
  var up: [Int]

  mutating func repair(_ nodes: Int) { up = up.map { $0 | nodes } }

  /// Whether nodes may be away at the same time: no group that they are up in may be left without more than half.
  func allows(_ away: Int) -> Bool {
    zip(groups, up).allSatisfy { group, up in
      group & up & away == 0 || 2 * (group & up & ~away).nonzeroBitCount > group.nonzeroBitCount
    }
  }

  /// Whether some order changes all of them.
  func canFinish(_ open: Int) -> Bool {
    if open == 0 { return true }
    for index in 0..<8 where open & 1 << index != 0 && allows(1 << index) {
      var next = self
      next.repair(1 << index)
      if next.canFinish(open & ~(1 << index)) { return true }
    }
    return false
  }
}

struct RolloutPlayerTests {
  @Test func `no plan takes a majority away, and none is refused that has an order`() throws {
    var generator = SeededGenerator(seed: SeededGenerator.seed)
    var (planned, refused) = (0, 0)
    while planned + refused < 1000 {
      let count = Int.random(in: 1...7, using: &generator)
      let names = try (0..<count).map { try #require(Name("n\($0)")) }
      let sources = names.map { Sourced($0, .standard("test")) }
      let states = names.map { _ in
        [RolloutNode.State.ready, .ready, .ready, .unready, .silent, .bare].randomElement(using: &generator)
          ?? .ready
      }
      // Without any release the fleet starts for the first time, which has its own order.
      guard states.contains(.ready) || states.contains(.unready) else { continue }
      let stale = names.map { _ in Int.random(in: 0..<4, using: &generator) > 0 }
      let masks = (0..<Int.random(in: 0...3, using: &generator)).map { _ in
        Int.random(in: 1..<(1 << count), using: &generator)
      }
      let groups = try masks.enumerated().map { number, mask in
        let voters = sources.indices.filter { mask & 1 << $0 != 0 }.map { sources[$0] }
        let name = Sourced(try #require(Name("g\(number)")), .standard("test"))
        return QuorumGroup(name: name, service: name, voters: voters, leader: voters[0])
      }
      // The service of one group may be down on a node that serves others.
      let failed = names.map { _ in
        masks.indices.filter { _ in Int.random(in: 0..<6, using: &generator) == 0 }
      }
      var choices = RolloutPlan.Choices()
      choices.atOnce = .nodes(Int.random(in: 1...3, using: &generator))
      let plan = RolloutPlan(
        names.indices.map {
          RolloutNode(
            names[$0], states[$0], isStale: stale[$0], joins: states[$0] == .bare,
            downIn: Set(failed[$0].map { groups[$0].name.value }))
        },
        groups: groups, starts: [], choices: choices)

      var player = Player(groups: masks, up: masks.map { _ in 0 })
      var open = 0
      for index in names.indices {
        for group in masks.indices where states[index] == .ready && !failed[index].contains(group) {
          player.up[group] |= 1 << index
        }
        if stale[index], states[index] != .silent { open |= 1 << index }
      }
      guard plan.refusals.isEmpty else {
        refused += 1
        #expect(plan.waves.isEmpty)
        #expect(!player.canFinish(open), "an order exists: \(states) \(masks) \(open)")
        continue
      }
      planned += 1
      for wave in plan.waves {
        let away = wave.nodes.reduce(0) { $0 | 1 << (names.firstIndex(of: $1) ?? 0) }
        #expect(player.allows(away), "\(states) \(masks) \(wave)")
        #expect(away & ~open == 0, "changed twice, or for nothing")
        player.repair(away)
        open &= ~away
      }
      #expect(open == 0, "left out: \(states) \(masks) \(open)")
    }
    #expect(planned > 200 && refused > 200)
  }
}
