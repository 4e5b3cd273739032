import Diagnostics
import FleetModel
import RolloutPlanning
import SeededRandom
import Testing

private func name(_ text: String) -> Name {
  guard let name = Name(text) else { preconditionFailure("not a name") }
  return name
}

/// A node by short names. Unless it says otherwise, it runs the service that its name begins with, and restarts it.
private struct Server {
  var node: RolloutNode
  let services: [Name]

  init(
    _ text: String, _ state: RolloutNode.State = .ready, runs: [String]? = nil, restarts: [String]? = nil,
    stopped: [String] = [], isStale: Bool = true
  ) {
    services = (runs ?? [String(text.prefix { $0.isLetter })]).map(name)
    node = RolloutNode(
      name(text), state, isStale: isStale,
      stopped: Set(state == .unready && stopped.isEmpty ? services : stopped.map(name)),
      restarts: restarts.map { Set($0.map(name)) })
  }
}

struct ServiceStepTests {
  private var choices = RolloutPlan.Choices()

  private func plan(_ servers: [Server], voters: [String] = []) -> RolloutPlan {
    let sourced = { Sourced(name($0), .standard("test")) }
    let groups = voters.prefix(1).map {
      QuorumGroup(
        name: sourced("db"), service: sourced("db"), voters: voters.map(sourced), leader: sourced($0))
    }
    let services = Dictionary(uniqueKeysWithValues: servers.map { ($0.node.name, $0.services) })
    return RolloutPlan(servers.map(\.node), groups: groups, services: services, starts: [], choices: choices)
  }

  private func steps(_ servers: [Server], voters: [String] = []) -> [String] {
    plan(servers, voters: voters).waves.map { $0.nodes.map(\.description).joined(separator: " ") }
  }

  private func web(_ numbers: ClosedRange<Int>) -> [Server] { numbers.map { Server("web\($0)") } }

  @Test func `each service has a first node of its own, and then loses a third at most`() {
    let servers = web(1...6) + ["lb1", "lb2", "db1"].map { Server($0) }
    #expect(steps(servers) == ["db1", "lb1", "web1", "lb2 web2 web3", "web4 web5", "web6"])
  }

  @Test mutating func `a canary that restarts nothing does not replace the first node of a service`() {
    choices.canary = name("db1")
    #expect(
      steps(web(1...6) + [Server("db1", restarts: [])]) == ["db1", "web1", "web2 web3", "web4 web5", "web6"])
  }

  @Test func `nodes on which nothing restarts have no step of their own, and take no vote away`() {
    let idle = ["db1", "db2"].map { Server($0, restarts: []) }
    #expect(steps(web(1...2) + idle, voters: ["db1", "db2"]) == ["web1", "db1 db2 web2"])
    #expect(steps(idle, voters: ["db1", "db2"]) == ["db1 db2"])
  }

  @Test func `the elected leader goes last, whichever the profile names`() {
    var servers = ["db1", "db2", "db3"].map { Server($0) }
    #expect(steps(servers, voters: ["db1", "db2", "db3"]) == ["db2", "db3", "db1"])
    servers[1].node.leads = true
    #expect(steps(servers, voters: ["db1", "db2", "db3"]) == ["db3", "db1", "db2"])
  }

  private func tiers(_ servers: [Server], _ needs: [String: String]) -> [Name: Int]? {
    let services = Dictionary(uniqueKeysWithValues: servers.map { ($0.node.name, $0.services) })
    let required = services.mapValues { $0.compactMap { needs[$0.description] }.map(name) }
    return Tiers.of(services: services, needs: required, groups: [])
  }

  @Test mutating func `all nodes of a service change before any that requires it`() throws {
    let servers = ["app1", "app2", "lb1", "store1", "store2"].map { Server($0) }
    choices.tiers = try #require(tiers(servers, ["lb": "app", "app": "store"]))
    #expect(steps(servers) == ["store1", "store2", "app1", "app2", "lb1"])
  }

  private func chain(_ nodes: String...) -> [Precedence] {
    zip(nodes, nodes.dropFirst()).map { Precedence([name($0)], before: [name($1)]) }
  }

  @Test mutating func `of two precedences that contradict each other the first holds`() {
    choices.precedences = chain("c1", "b1", "a1", "c1")
    #expect(steps(["a1", "b1", "c1"].map { Server($0) }) == ["c1", "b1", "a1"])
  }

  @Test mutating func `a precedence reorders voters, but never puts one before a repair`() {
    let voters = ["db1", "db2", "db3"]
    choices.precedences = chain("db1", "db2")
    #expect(steps(voters.map { Server($0) }, voters: voters) == ["db1", "db2", "db3"])
    let weakened = voters.map { Server($0, $0 == "db2" ? .unready : .ready) }
    #expect(steps(weakened, voters: voters) == ["db2", "db3", "db1"])
  }

  @Test mutating func `a precedence does not part voters that come up together`() {
    let voters = ["db1", "db2", "db3"]
    choices.precedences = chain("db2", "db1") + chain("web1", "db3")
    #expect(
      steps(voters.map { Server($0, .unready) } + web(1...1), voters: voters) == ["web1", "db1 db2 db3"])
  }

  @Test func `nodes that require each other have no order`() {
    let servers = [Server("a1", runs: ["app", "queue"]), Server("b1", runs: ["db", "worker"])]
    #expect(tiers(servers, ["app": "db"]) == [name("a1"): 1])
    #expect(tiers(servers, ["app": "db", "worker": "queue"]) == nil)
  }

  @Test func `a group of one is not interrupted by another service of its voter`() {
    #expect(steps([Server("a1", runs: ["db", "web"], restarts: ["web"])], voters: ["a1"]) == ["a1"])
    #expect(plan([Server("a1", runs: ["db", "web"], restarts: ["db"])], voters: ["a1"]).refusals.count == 1)
  }

  @Test func `a node that stays down uses up the limit, and one that is repaired first does not`() {
    #expect(steps(web(1...5) + [Server("web6", .unready, isStale: false)]).count == 5)
    #expect(steps(web(1...5) + [Server("web6", .unready)]) == ["web6", "web1", "web2 web3", "web4 web5"])
  }

  @Test func `voters that are down do not restart another service together, unless their group needs them`() {
    let names = (1...5).map { "a\($0)" }
    let servers = { (down: Int) in
      names.enumerated().map {
        Server($1, $0 < down ? .unready : .ready, runs: ["db", "web"], stopped: $0 < down ? ["db"] : [])
      }
    }
    #expect(steps(servers(2), voters: names).prefix(2).sorted() == ["a1", "a2"])
    #expect(steps(servers(3), voters: names).first == "a1 a2 a3")
  }

  @Test mutating func `the last node of a service is named only if the service restarts`() {
    choices.without = [name("web2")]
    let away = Server("web2", isStale: false)
    #expect(plan([Server("web1"), away]).lastNodes.map(\.others) == [[name("web2")]])
    #expect(plan([Server("web1", restarts: []), away, Server("db1")]).lastNodes.isEmpty)
  }

  @Test mutating func `no plan starts a service on two nodes, or exceeds its limit later`() {
    var generator = SeededGenerator(seed: SeededGenerator.seed)
    let all = ["db", "lb", "web"]
    for _ in 0..<300 {
      let runs = (0..<Int.random(in: 1...14, using: &generator)).map { _ in
        all.filter { _ in .random(using: &generator) }
      }
      let restarts = runs.map { $0.filter { _ in .random(using: &generator) } }
      let limit = [nil, 1, 2, 5].randomElement(using: &generator) ?? nil
      choices.atOnce = limit.map(AtOnce.nodes)
      choices.canary = name("n\(Int.random(in: 0..<20, using: &generator))")
      let waves = plan(runs.indices.map { Server("n\($0)", runs: runs[$0], restarts: restarts[$0]) }).waves
        .map { wave in
          runs.indices.filter { wave.nodes.contains(name("n\($0)")) }
        }
      #expect(waves.joined().sorted() == Array(runs.indices))
      for service in all {
        let hit = waves.filter { $0.contains { restarts[$0].contains(service) } }
        #expect(hit.first?.count { !restarts[$0].isEmpty } ?? 1 == 1, "\(restarts) \(waves)")
        let most = limit ?? max(1, runs.count { $0.contains(service) } / 3)
        #expect(
          hit.allSatisfy { $0.count { restarts[$0].contains(service) } <= most }, "\(restarts) \(waves)")
      }
    }
  }
}
