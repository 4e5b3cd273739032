import Diagnostics
import FleetModel
import SystemdUnits
import Testing
import UnitLint

@testable import Pipeline

/// Equal units are linted once, others are not taken for equal.
@Suite struct LintMemoTests {
  @Test(arguments: ["plasmacloud", "unibus"]) func `what is known of one node is true of the next`(
    folder: String
  ) throws {
    let fleet = try ProjectFleet(folder)
    let memo = LintMemo()
    for node in fleet.nodes {
      let units = try ProjectFleet.units(of: node)
      let fresh = UnitLint.run(generated: units)
      let known = memo.report(on: UnitShape(units), of: node) { fresh }
      #expect(known.diagnostics == fresh.diagnostics)
      // Another service on the same node is another set.
      var changed = units
      let first = try #require(units.firstIndex { $0.name.hasSuffix(".service") })
      changed[first].sections[1].directives.append(
        UnitFile.Directive("Restrat", "\(node.name.value)", .standard("test")))
      var isLinted = false
      _ = memo.report(on: UnitShape(changed), of: node) {
        isLinted = true
        return UnitLint.run(generated: changed)
      }
      #expect(isLinted)
    }
  }

  @Test(arguments: [("KillMode", "none", 1), ("Environment", "NODE", 3)])
  func `a finding is reused at each node's own line unless it quotes the node`(
    key: String, value: String, expectedRuns: Int
  ) throws {
    let memo = LintMemo()
    var runs = 0
    for node in try ProjectFleet("plasmacloud").nodes {
      let directives = [
        UnitFile.Directive("ExecStart", "/bin/true", .standard("test")),
        UnitFile.Directive(key, value.replacing("NODE", with: node.name.value.description), node.name.origin),
      ]
      let units = [UnitFile(name: "demo.service", sections: [UnitFile.Section("Service", directives)])]
      let fresh = UnitLint.run(generated: units)
      let remembered = memo.report(on: UnitShape(units), of: node) {
        runs += 1
        return fresh
      }
      #expect(!fresh.diagnostics.isEmpty)
      #expect(remembered.diagnostics == fresh.diagnostics)
    }
    #expect(runs == expectedRuns)
  }

  @Test func `nodes that differ in name and address alone share a verdict`() throws {
    let fleet = try ProjectFleet("plasmacloud")
    let node = try #require(fleet.nodes.last)
    let units = try ProjectFleet.units(of: node)
    let name = node.name.value.description
    var other = node
    other.name.value = try #require(Name("another"))
    let renamed = units.map { unit in
      var unit = unit
      for section in unit.sections.indices {
        for index in unit.sections[section].directives.indices {
          let value = unit.sections[section].directives[index].value
          unit.sections[section].directives[index].value = value.replacing(name, with: "another")
        }
      }
      return unit
    }
    let memo = LintMemo()
    var count = 0
    for (units, node) in [(units, node), (renamed, other)] {
      _ = memo.report(on: UnitShape(units), of: node) {
        count += 1
        return Report()
      }
    }
    #expect(count == 1)
  }
}
