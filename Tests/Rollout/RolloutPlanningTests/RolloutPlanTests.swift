import Diagnostics
import FleetModel
import RolloutPlanning
import SeededRandom
import Testing

/// Plans of fleets by short names: `a1` to `a3` vote in the group `a`.
struct RolloutPlanTests {
  private func name(_ text: String) -> Name { Name(text) ?? fatalName }
  private var fatalName: Name { preconditionFailure("not a name") }
  private func sourced(_ text: String) -> Sourced<Name> { Sourced(name(text), .standard("test")) }

  private func group(_ group: String, _ voters: [String]) -> QuorumGroup {
    QuorumGroup(
      name: sourced(group), service: sourced(group), voters: voters.map(sourced), leader: sourced(voters[0]))
  }

  private func node(
    _ text: String, _ state: RolloutNode.State = .ready, isStale: Bool = true, joins: Bool = false
  ) -> RolloutNode {
    RolloutNode(name(text), state, isStale: isStale, joins: joins)
  }

  private func waves(_ plan: RolloutPlan) -> [String] {
    plan.waves.map { "\($0.kind.rawValue) " + $0.nodes.map(\.description).joined(separator: " ") }
  }

  @Test func `voters of a group change one at a time, and its leader last`() {
    let plan = RolloutPlan(
      ["a1", "a2", "a3"].map { node($0) }, groups: [group("a", ["a1", "a2", "a3"])], starts: [])
    #expect(waves(plan) == ["update a2", "update a3", "update a1"])
  }

  @Test func `a canary goes first`() {
    var choices = RolloutPlan.Choices()
    choices.canary = name("a3")
    let plan = RolloutPlan(
      ["a1", "a2", "a3"].map { node($0) }, groups: [group("a", ["a1", "a2", "a3"])], starts: [],
      choices: choices)
    #expect(waves(plan) == ["update a3", "update a2", "update a1"])
  }

  @Test func `a node that is down is repaired before the others change`() {
    let nodes = [node("a1"), node("a2", .unready), node("a3")]
    let plan = RolloutPlan(nodes, groups: [group("a", ["a1", "a2", "a3"])], starts: [])
    #expect(waves(plan) == ["repair a2", "update a3", "update a1"])
  }

  @Test func `a group with a silent voter cannot spare another one`() {
    let nodes = [node("a1"), node("a2", .silent), node("a3", isStale: false)]
    let plan = RolloutPlan(nodes, groups: [group("a", ["a1", "a2", "a3"])], starts: [])
    #expect(plan.waves.isEmpty)
    #expect(plan.refusals.map(\.node) == [name("a1")])
    #expect(plan.refusals.first?.down == [name("a2")])
  }

  @Test func `a group of one is interrupted only if the operator allows it`() {
    let groups = [group("a", ["a1"])]
    #expect(RolloutPlan([node("a1")], groups: groups, starts: []).refusals.count == 1)
    var choices = RolloutPlan.Choices()
    choices.interrupted = [name("a")]
    let plan = RolloutPlan([node("a1")], groups: groups, starts: [], choices: choices)
    #expect(plan.waves.map(\.interrupts) == [[name("a")]])
  }

  @Test func `a new fleet starts in the steps of its first start`() {
    let nodes = ["a1", "a2", "a3"].map { node($0, .bare) }
    let all = nodes.map(\.name)
    let plan = RolloutPlan(nodes, groups: [group("a", ["a1", "a2", "a3"])], starts: [all])
    #expect(waves(plan) == ["form a1 a2 a3"])
  }

  @Test func `a new fleet does not start without a majority`() {
    let nodes = [node("a1", .bare), node("a2", .bare, isStale: false), node("a3", .bare, isStale: false)]
    let plan = RolloutPlan(nodes, groups: [group("a", ["a1", "a2", "a3"])], starts: [nodes.map(\.name)])
    #expect(plan.waves.isEmpty)
    #expect(plan.refusals.first?.down == [name("a2"), name("a3")])
  }

  @Test func `voters that make a group larger join one at a time, after the updates`() {
    let nodes =
      ["a1", "a2", "a3"].map { node($0) } + ["a4", "a5", "b1", "b2"].map { node($0, .bare, joins: true) }
    var choices = RolloutPlan.Choices()
    choices.sizes = [name("a"): 3]
    let plan = RolloutPlan(
      nodes, groups: [group("a", ["a1", "a2", "a3", "a4", "a5"])], starts: [], choices: choices)
    #expect(
      waves(plan) == ["update a2", "update a3", "update a1", "join a4", "join a5", "join b1 b2"])
  }

  @Test func `a new node in the place of a lost voter joins before the updates`() {
    let nodes = [node("a1"), node("a2", .bare, joins: true), node("a3")]
    let plan = RolloutPlan(nodes, groups: [group("a", ["a1", "a2", "a3"])], starts: [])
    #expect(waves(plan) == ["join a2", "update a3", "update a1"])
  }

  @Test func `nodes without a group change side by side, after the first`() {
    var choices = RolloutPlan.Choices()
    choices.atOnce = .nodes(2)
    let plan = RolloutPlan(
      (1...5).map { node("w\($0)") }, groups: [], starts: [], choices: choices)
    #expect(waves(plan) == ["update w1", "update w2 w3", "update w4 w5"])
  }

  @Test func `a group grows only if the larger one has its majority without the new voter`() {
    var choices = RolloutPlan.Choices()
    choices.sizes = [name("a"): 3]
    let groups = [group("a", ["a1", "a2", "a3", "a4"])]
    let old = [node("a1", isStale: false), node("a2", isStale: false), node("a3", .silent, isStale: false)]
    let joining = RolloutPlan(
      old + [node("a4", .bare, joins: true)], groups: groups, starts: [], choices: choices)
    #expect(joining.refusals.map(\.kind) == [.grow] && joining.refusals.first?.down == [name("a3")])
    // A voter without a join step counts from its start: two of four are no majority.
    let nodes = [node("a1"), node("a2"), node("a3", .silent), node("a4", .bare)]
    #expect(RolloutPlan(nodes, groups: groups, starts: [], choices: choices).refusals.first?.majority == 3)
  }

  @Test func `voters that were only deleted from the profile still count`() {
    var choices = RolloutPlan.Choices()
    choices.sizes = [name("a"): 5]
    let names = ["a1", "a2", "a3"]
    let plan = RolloutPlan(names.map { node($0) }, groups: [group("a", names)], starts: [], choices: choices)
    #expect(plan.waves.isEmpty && plan.refusals.first?.unnamed == 2)
  }

  @Test func `voters change together only if all their groups may be interrupted`() {
    var choices = RolloutPlan.Choices()
    (choices.together, choices.interrupted) = ([name("a")], [name("a")])
    let names = ["a1", "a2", "a3"]
    let nodes = (names + ["w1"]).map { node($0) }
    let plan = RolloutPlan(nodes, groups: [group("a", names)], starts: [], choices: choices)
    #expect(waves(plan) == ["update a1 a2 a3", "update w1"] && plan.waves[0].interrupts == [name("a")])
    let shared = RolloutPlan(
      nodes, groups: [group("a", names), group("b", names)], starts: [], choices: choices)
    #expect(shared.refusals.map(\.group) == [name("b")])
  }
}
