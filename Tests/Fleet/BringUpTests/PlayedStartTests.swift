import Diagnostics
import FleetModel
import SeededRandom
import Testing

@testable import BringUp

/// Random fleets, held against a start that is played tick by tick.
@Suite struct PlayedStartTests {
  /// What has happened, by node, service and moment: `a/store/live`.
  private struct Played {
    let small: SmallFleet
    let starts: [Int?]
    var times: [String: Int] = [:]

    init(_ small: SmallFleet, starts: [Int?]) {
      self.small = small
      self.starts = starts
      // Nothing waits for longer than all estimates together.
      for tick in 0...100 {
        while step(tick) {}
      }
    }

    private func has(_ node: Name, _ service: Name, _ moment: String, by tick: Int) -> Bool {
      times["\(node)/\(service)/\(moment)"].map { $0 <= tick } ?? false
    }

    private func hasStarted(_ node: StartingNode, _ name: Name, by tick: Int) -> Bool {
      guard let service = node.services.first(where: { $0.name == name }) else { return true }
      switch service.started {
      case .begun: return has(node.name, name, "begun", by: tick)
      case .live: return has(node.name, name, "live", by: tick)
      default: return has(node.name, name, "ready", by: tick)
      }
    }

    private func hasMajority(_ name: Name, by tick: Int) -> Bool {
      guard let group = small.fleet.groups[name] else { return true }
      let up = group.voters.filter { voter in
        let isMember = small.nodes.first { $0.name == voter.value }?.isMember ?? false
        return has(voter.value, group.service.value, isMember ? "live" : "joined", by: tick)
      }
      return 2 * up.count > group.voters.count
    }

    private mutating func step(_ tick: Int) -> Bool {
      let before = times.count
      for (place, node) in small.nodes.enumerated() {
        guard let start = starts[place], start <= tick else { continue }
        for service in node.services {
          func note(_ moment: String, when condition: Bool) {
            let key = "\(node.name)/\(service.name)/\(moment)"
            if condition, times[key] == nil { times[key] = tick }
          }
          let comesFirst = service.join?.moment == .beforeStart && !node.isMember
          note(
            "begun",
            when: (!comesFirst || has(node.name, service.name, "joined", by: tick))
              && service.needs.filter(\.isRequired).allSatisfy {
                $0.point != .started
                  ? !node.services.map(\.name).contains($0.service)
                    || has(node.name, $0.service, $0.point == .joined ? "joined" : "ready", by: tick)
                  : hasStarted(node, $0.service, by: tick)
              })
          note("live", when: has(node.name, service.name, "begun", by: tick - service.estimate))
          let isLive = has(node.name, service.name, "live", by: tick)
          let isTakenIn =
            node.isMember || service.join?.moment != .afterLive
            || has(node.name, service.name, "joined", by: tick)
          note(
            "ready", when: isLive && isTakenIn && (service.quorum.map { hasMajority($0, by: tick) } ?? true))
          let isReady = has(node.name, service.name, "ready", by: tick)
          guard let join = service.join else {
            note("joined", when: hasStarted(node, service.name, by: tick))
            continue
          }
          if node.isMember {
            note("joined", when: isReady)
          } else {
            let group = small.fleet.groups[join.group]
            let isAnswered =
              group.map { group in
                group.leader.value != node.name
                  && has(group.leader.value, group.service.value, "ready", by: tick)
              } ?? true
            let isDue = join.moment == .beforeStart || (join.moment == .afterLive ? isLive : isReady)
            note("joined", when: isAnswered && isDue)
          }
        }
      }
      return times.count > before
    }
  }

  private static func random(_ random: inout SeededGenerator) -> SmallFleet {
    let services = ["p", "q", "r"]
    let count = Int.random(in: 1...4, using: &random)
    let names = ["a", "b", "c", "d"].prefix(count)
    var small = SmallFleet()
    for service in services.prefix(2) {
      let voters = names.filter { _ in Bool.random(using: &random) }
      small.add(
        group: service, of: service, voters: voters.isEmpty ? ["a"] : Array(voters),
        leader: names.randomElement(using: &random))
    }
    let shape = services.enumerated().map { place, name in
      StartingNode.Service(
        name,
        needs: services.prefix(place).filter { _ in Bool.random(using: &random) }
          .map { $0 + ["", ".joined", ".healthy"][random.below(3)] },
        estimate: Int.random(in: 0...5, using: &random),
        started: [.begun, .live, .ready][random.below(3)],
        quorum: ["p", "q", nil][random.below(3)],
        joins: [nil, .beforeStart, .afterLive, .afterReady][random.below(4)],
        group: ["p", "q"][random.below(2)])
    }
    for name in names {
      small.add(
        node: name, isMember: Int.random(in: 0...3, using: &random) > 0,
        shape.filter { _ in Int.random(in: 0...4, using: &random) > 0 })
    }
    return small
  }

  @Test func whatIsWorkedOutIsWhatHappens() {
    let seed = SeededGenerator.seed
    var random = SeededGenerator(seed: seed)
    var (never, late) = (0, 0)
    for round in 0..<400 {
      let small = Self.random(&random)
      let starts = small.nodes.map { _ in [0, 0, 7, nil][random.below(4)] }
      let start = FleetStart(small.nodes, groups: small.fleet.groups, starts: starts, countsOrder: false)
      let played = Played(small, starts: starts)
      for event in small.nodes.indices.flatMap({ start.events(of: $0) }) {
        let node = small.nodes[event.node]
        let key = "\(node.name)/\(node.services[event.service].name)/\(event.moment)"
        #expect(start[event] == played.times[key], "seed \(seed), round \(round): \(key)")
        if start[event] == nil { never += 1 } else { late += 1 }
      }
    }
    #expect(never > 500 && late > 500, "both must be tried: \(never), \(late)")
  }
}
