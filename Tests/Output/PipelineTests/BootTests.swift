import BootSimulation
import FleetModel
import NodeUnits
import SystemdUnits
import Testing
import UnitGraphs

/// Boots of the project's fleets against what their first documents say of times and failures.
@Suite struct BootTests {
  private func boot(_ node: Node) throws -> Boot {
    let graph = UnitGraph(UnitSet(generated: try ProjectFleet.units(of: node)))
    let target = try #require(graph.node(named: "multi-user.target"))
    let estimates = StartTimes.estimates(for: node).map { ($0.unit, $0.milliseconds) }
    return Boot(
      graph, outcomes: BootTransaction.outcomes(of: graph, target: target),
      estimates: StartEstimates(Dictionary(uniqueKeysWithValues: estimates)))
  }

  /// The first-boot architecture's timelines, of a node with the three services it speaks of: up 40 s
  /// after the manager began where the cluster forms, 45 s where the node joins.
  @Test(arguments: [("plasmacloud", 40_000), ("examples/plasmacloud-growth", 45_000)])
  func theFirstBootTakesWhatItsTimelineSays(_ folder: String, _ total: Int) throws {
    for var node in try ProjectFleet(folder).nodes {
      node.services.removeAll { !["chainfire", "flaredb", "iam"].contains($0.name.value.description) }
      let timeline = try boot(node).timeline
      #expect(timeline.total == total)
      #expect(
        timeline.criticalChain == [
          "network-online.target", "chainfire.service", "chainfire-cluster-join.service", "flaredb.service",
          "flaredb-cluster-join.service", "iam.service", "iam-initial-setup.service",
          "cluster-health-check.service", "cluster-health-check.target", "multi-user.target",
        ])
    }
  }

  /// The timelines end with IAM. On a node with all nine services the chain of the three takes as long;
  /// PlasmaVMC (10 s) and K8sHost (15 s), which the dependency diagram puts behind IAM, come on top of
  /// the time IAM is started at.
  @Test(arguments: [("plasmacloud", 40_000, 55_000), ("examples/plasmacloud-growth", 45_000, 65_000)])
  func allServicesTakeLonger(_ folder: String, _ setup: Int, _ total: Int) throws {
    for node in try ProjectFleet(folder).nodes {
      let timeline = try boot(node).timeline
      #expect(timeline.entry(of: "iam-initial-setup.service")?.ready == setup)
      #expect(timeline.total == total)
      #expect(
        timeline.criticalChain.suffix(6) == [
          "iam.service", "plasmavmc.service", "k8shost.service", "cluster-health-check.service",
          "cluster-health-check.target", "multi-user.target",
        ])
    }
  }

  @Test func unibusIsUpWhenItsDaemonIsStarted() throws {
    for node in try ProjectFleet("unibus").nodes {
      let timeline = try boot(node).timeline
      #expect(timeline.total == 5000)
      #expect(timeline.entry(of: "membershipd-cluster.service")?.settled == 7000)
    }
  }

  /// The dependency diagram's "Failure Impact Matrix". It speaks of services in use; what a unit is to
  /// another is told by two lists: those that never start without it, and those that start and do
  /// without. Where the diagram says of a service that all fail, everybody is in one of the two; where it
  /// says that something is partly affected, nobody is in the first; where it says "no impact", in none.
  ///
  /// Differences, each the diagram's own: it says of FlareDB that "new VMs are blocked", which comes by way
  /// of IAM; LightningStor keeps its metadata in FlareDB and is only ordered after it, so systemd starts it
  /// all the same; the diagram's K8sHost asks for NovaNET (PrismNET), and does without it.
  @Test(arguments: [
    (
      "chainfire", ["flaredb", "iam"],
      ["fiberlb", "flashdns", "k8shost", "lightningstor", "plasmavmc", "prismnet"]
    ), ("flaredb", ["iam"], ["plasmavmc"]), ("iam", [], ["plasmavmc"]), ("plasmavmc", [], []),
    ("prismnet", [], ["k8shost"]), ("flashdns", [], []), ("fiberlb", [], []), ("lightningstor", [], []),
    ("k8shost", [], []),
  ])
  func failuresAreTheDiagrams(_ service: String, _ never: [String], _ without: [String]) throws {
    for folder in ["plasmacloud", "examples/plasmacloud-growth"] {
      let node = try #require(try ProjectFleet(folder).nodes.first)
      let boot = try boot(node)
      let services = Set(node.services.map { $0.unitName.value + ".service" })
      func own(_ effects: [FailureImpact.Effect]) -> [String] {
        effects.map(\.unit).filter(services.contains).map { String($0.dropLast(".service".count)) }
      }
      let impact = try #require(FailureModel(boot.jobs).impact(of: service + ".service"))
      #expect(own(impact.neverStart) == never)
      #expect(own(impact.doWithout) == without)
      #expect(own(impact.stop).isEmpty)
      #expect(impact.isRetried)
      // Decision record 0005: nothing stays down once it succeeds.
      #expect(impact.comeBack == impact.neverStart.map(\.unit))
    }
  }

  @Test func aStepThatFailsTakesAlongWhatBuildsOnIt() throws {
    let node = try #require(try ProjectFleet("plasmacloud").nodes.first)
    let impact = try #require(
      FailureModel(try boot(node).jobs).impact(of: "chainfire-cluster-join.service"))
    #expect(
      impact.neverStart.map(\.unit) == [
        "flaredb-cluster-join.service", "flaredb.service", "iam-initial-setup.service", "iam.service",
      ])
    #expect(impact.comeBack == impact.neverStart.map(\.unit))
  }

  @Test func unibusHasNobodyElse() throws {
    for node in try ProjectFleet("unibus").nodes {
      let matrix = FailureModel(try boot(node).jobs).matrix()
      #expect(
        matrix.map(\.unit) == ["imagegen-mounts@membershipd-cluster.service", "membershipd-cluster.service"])
      #expect(matrix.flatMap(\.neverStart).isEmpty)
      #expect(matrix.flatMap(\.restart).map(\.unit) == ["imagegen-mounts@membershipd-cluster.service"])
    }
  }

  /// Services stop in the reverse of their order, and within a minute and a half each.
  @Test func theChainStopsFromItsEnd() throws {
    for folder in ProjectFleet.folders {
      for node in try ProjectFleet(folder).nodes {
        let order = StopOrder(try boot(node).jobs)
        #expect(order.killed.isEmpty)
        #expect(order.longest != nil)
        func step(_ unit: String) -> Int? { order.entries.first { $0.unit == unit }?.step }
        for service in node.services {
          for dependency in service.dependencies {
            let (later, earlier) = (
              try #require(step(service.unitName.value + ".service")),
              try #require(step("\(dependency.service.value).service"))
            )
            #expect(later < earlier, "\(service.name.value) on \(dependency.service.value)")
          }
        }
      }
    }
  }
}
