import FleetModel
import Hardening
import Host
import Requirements
import SystemdUnits
import Testing

/// How exposed the project's fleets are, as `systemd-analyze security` says.
@Suite(.requires(.systemd)) struct ExposureTests {
  /// In tenths. Above 20, a preset or the profile has to say what needs more.
  private static let expected = [
    "chainfire-cluster-join": 16, "chainfire": 12, "cluster-health-check": 16, "fiberlb": 16,
    "flaredb-cluster-join": 16, "flaredb": 12, "flashdns": 16, "iam-initial-setup": 16, "iam": 12,
    "flaredb-awaits-chainfire": 16, "imagegen-mounts@": 8, "k8shost": 96,
    "lightningstor": 12, "plasmavmc": 21, "prismnet": 23, "membershipd-cluster": 12,
  ]

  @Test(arguments: ["plasmacloud", "unibus"])
  func `the example services have their scores, and a reason for a high one`(fleet: String) throws {
    for node in try ProjectFleet(fleet).nodes {
      let units = try ProjectFleet.units(of: node).filter { $0.name.hasSuffix(".service") }
      let scores = try Self.scores(of: units)
      for unit in units {
        let tenths = try #require(scores[unit.name])
        #expect(tenths == Self.expected[String(unit.name.dropLast(".service".count))], "\(unit.name)")
        #expect(tenths == Exposure.score(of: unit).tenths, "\(unit.name)")
        guard tenths > 20 else { continue }
        let sandbox = try #require(node.services.first { $0.unit == unit.name }).sandbox
        let preset = try #require(Hardening.preset(named: sandbox.preset.value))
        #expect(!preset.relaxations.isEmpty || !sandbox.exceptions.isEmpty, "\(unit.name)")
      }
    }
  }

  /// What the tool says of each, in tenths, by the unit's name.
  private static func scores(of units: [UnitFile]) throws -> [String: Int] {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-exposure")
    defer { try? HostFile.removeTree(folder) }
    for unit in units { try HostFile.write(Array(unit.text.utf8), to: "\(folder)/\(unit.name)", mode: 0o644) }
    let result = try HostProgram.run(
      ["systemd-analyze", "security", "--offline=true", "--no-pager"] + units.map { "\(folder)/\($0.name)" })
    var scores: [String: Int] = [:]
    for line in String(decoding: result.output, as: UTF8.self).split(separator: "\n") {
      guard let start = line.firstRange(of: "Overall exposure level for ") else { continue }
      let parts = line[start.upperBound...].split(separator: " ")
      guard parts.count > 1 else { continue }
      // The tool scores a template as an instance of its own choice.
      scores[String(parts[0].dropLast()).replacing("@i.", with: "@.")] = Int(parts[1].filter { $0 != "." })
    }
    return scores
  }
}
