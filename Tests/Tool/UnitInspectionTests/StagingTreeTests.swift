import Diagnostics
import Testing

@testable import UnitInspection

/// The files of one package, and the same files in a whole system.
@Suite struct StagingTreeTests {
  private static let unit = "usr/lib/systemd/system/a.service"
  private static let service = "[Service]\nExecStart=-/bin/a\n"
  private static let install = "[Install]\nWantedBy=multi-user.target\n"

  /// The codes of warnings and errors.
  private func codes(_ files: [String: String], isWhole: Bool = false) throws -> [String] {
    try UnitTree.with(files.merging(isWhole ? ["etc/passwd": "root:x:0:0::/:/bin/sh\n"] : [:]) { $1 }) {
      tree in
      var places = UnitPlaces(profiles: "")
      (places.root, places.isPackage) = (tree.folder, !isWhole)
      return try LintRequest(places).answer().report.sorted.filter { $0.severity > .note }.map(
        \.code.description)
    }
  }

  @Test func `a package may have user units alone`() throws {
    let unit = "usr/lib/systemd/user/a.service"
    #expect(try codes([unit: Self.service + "[Install]\nWantedBy=default.target\n"]) == [])
    #expect(try codes([unit: Self.service + Self.install]) == ["IN006"])
    #expect(throws: CommandFailure.self) { try codes(["usr/bin/a": ""]) }
  }

  @Test func `an alias in a wants directory enables the unit`() throws {
    let text = Self.service + "[Install]\nAlias=multi-user.target.wants/"
    #expect(try codes([Self.unit: text + "a.service\n"], isWhole: true) == [])
    #expect(try codes([Self.unit: text + "b.service\n"]).contains("IN005"))
  }

  @Test(arguments: [
    ("GR034", "PartOf=multi-user.target"), ("GR035", "Description=a"), ("GR041", "RefuseManualStart=yes"),
    ("GR046", "StopWhenUnneeded=yes"),
  ])
  func `a device or another package may start a unit`(code: String, line: String) throws {
    var files = [Self.unit: "[Unit]\n\(line)\n" + Self.service]
    #expect(try codes(files) == [])
    #expect(try codes(files, isWhole: true).contains(code))
    files["usr/lib/udev/rules.d/9.rules"] = "ENV{SYSTEMD_WANTS}+=\"a.service\"\n"
    #expect(try codes(files, isWhole: true) == [])
  }

  @Test func `one rule of udev may start units of both managers`() throws {
    var files = ["usr/lib/systemd/user/a.service": Self.service]
    #expect(try codes(files, isWhole: true) == ["GR035"])
    files["usr/lib/udev/rules.d/9.rules"] =
      #"ENV{SYSTEMD_USER_WANTS}+="a.service", ENV{SYSTEMD_WANTS}="b.service""#
    #expect(try codes(files, isWhole: true) == [])
  }

  @Test(arguments: [("clustred", ["EX001"]), ("clusterfsd", [])])
  func `a similar program may be another package's`(name: String, expected: [String]) throws {
    let text = "[Service]\nExecStart=/usr/bin/\(name)\n" + Self.install
    #expect(try codes([Self.unit: text, "usr/bin/clusterd": ""]) == expected)
  }

  @Test func `units that conflict and start at boot are found in both`() throws {
    let text = Self.service + Self.install
    let files = [Self.unit: "[Unit]\nConflicts=b.service\n" + text, "usr/lib/systemd/system/b.service": text]
    #expect(try codes(files) == ["GR031"])
    #expect(try codes(files, isWhole: true) == ["GR031"])
  }

  @Test func `an administrator completes the environment file`() throws {
    let text = "[Service]\nEnvironmentFile=/etc/default/a\nExecStart=-/bin/a ${ADDRESS}\n" + Self.install
    #expect(try codes([Self.unit: text, "etc/default/a": "#ADDRESS=\n"]) == [])
    #expect(try codes([Self.unit: text, "etc/default/a": "#ADDRESS=\n"], isWhole: true) == ["EN002"])
    #expect(try codes([Self.unit: text, "etc/default/a": "ADRESS=a\n"]) == ["EN002"])
  }

  @Test(arguments: [("b.service", ["GR020"]), ("b.timer", [])])
  func `nothing needs to wait for a timer`(other: String, expected: [String]) throws {
    #expect(try codes([Self.unit: "[Unit]\nRequires=\(other)\n" + Self.service + Self.install]) == expected)
  }
}
