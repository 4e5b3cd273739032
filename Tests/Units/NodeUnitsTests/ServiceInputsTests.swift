import Bundles
import Diagnostics
import FleetModel
import NodeUnits
import Testing

private let file = "/etc/web/site.conf"

/// Which service reads which file.
@Suite struct ServiceInputsTests {

  /// What restarts for web's file, on a node with db beside it.
  private func restarts(_ change: (inout Service, inout Fixture) throws -> Void) throws -> [String] {
    var fixture = Fixture()
    var (web, db) = (try fixture.service("web"), try fixture.service("db"))
    web.files = [try configuration(file, "", &fixture)]
    try change(&db, &fixture)
    return NodeUnits.table(for: try fixture.node([db, web])).effect(ofChanging: [
      String(file.dropFirst())
    ]).restarts
  }

  private func configuration(_ path: String, _ text: String, _ fixture: inout Fixture) throws
    -> ConfigurationFile
  {
    ConfigurationFile(
      name: try fixture.name("config"), path: try fixture.path(path), content: .text(fixture.sourced(text)),
      mode: fixture.sourced(FileMode(0o644)), owner: fixture.sourced(.root))
  }

  @Test(arguments: [
    (file, true), ("--config=\(file)", true), ("-c\(file)", true), ("cat '\(file)'; true", true),
    ("/a:\(file):/b", true), ("file://\(file)", true), ("/etc/web", false), ("\(file).old", false),
    ("/srv\(file)", false), ("https://example.org\(file)", false), ("\(file)/", false),
  ])
  func `another service reads a file only by its exact path`(text: String, reads: Bool) throws {
    let expected = (reads ? ["db.service"] : []) + ["web.service"]
    #expect(try restarts { $0.command.append(CommandWord($1.sourced(.text(text)))) } == expected)
    let variable = try restarts {
      $0.environment = [
        EnvironmentEntry(name: $1.sourced(try #require(VariableName("A"))), value: $1.sourced(text))
      ]
    }
    #expect(variable == expected)
    let directive = try restarts {
      $0.rawDirectives = [
        RawDirective(section: "Service", key: "ExecStartPre", value: $1.sourced("/bin/ls " + text))
      ]
    }
    #expect(directive == expected)
  }

  @Test func `a path in the text of a file makes no reader`() throws {
    #expect(try restarts { $0.files = [try configuration("/etc/db.conf", file, &$1)] } == ["web.service"])
  }

  @Test(arguments: [
    ("Requires", true), ("PartOf", true), ("BindsTo", true), ("Wants", false), ("After", false),
  ])
  func `a raw dependency restarts a service as systemd does`(key: String, follows: Bool) throws {
    let found = try restarts {
      $0.rawDirectives = [RawDirective(section: "Unit", key: key, value: $1.sourced("web.service"))]
    }
    #expect(found == (follows ? ["db.service"] : []) + ["web.service"])
  }

  @Test func `raw directives decide a unit's role and time limits`() throws {
    var fixture = Fixture()
    var service = try fixture.service("job")
    service.rawDirectives = [
      ("Type", "oneshot"), ("TimeoutStopSec", "10min"), ("TimeoutStartSec", "infinity"),
    ].map {
      RawDirective(section: "Service", key: $0, value: fixture.sourced($1))
    }
    let units = NodeUnits.table(for: try fixture.node([service])).units
    let conduct = try #require(units.first { $0.name == "job.service" }?.conduct)
    #expect((conduct.role, conduct.stopSeconds, conduct.startSeconds) == (.job, 600, 86_400))
  }
}
