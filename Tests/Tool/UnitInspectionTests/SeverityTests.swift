import Diagnostics
import Testing

@testable import UnitInspection

/// A mistake has one verdict, wherever its file lies and however it is named to the linter.
@Suite struct SeverityTests {
  private static let install = "[Install]\nWantedBy=multi-user.target\n"
  private static let timers = "[Install]\nWantedBy=timers.target\n"
  private static let other = service("")

  private static func service(_ lines: String, unit: String = "") -> String {
    "[Unit]\n\(unit)\n[Service]\nExecStart=/usr/bin/web\n\(lines)\n" + install
  }

  /// The verdict, and the files by their suffix.
  private static let mistakes: [(String, [String: String])] = [
    ("EX008 error", ["service": "[Service]\nUser=web\n" + install]),
    ("SY001 error", ["service": service("Restrat=always")]),
    ("SY013 error", ["service": service("Type=fork")]),
    ("SY013 error", ["service": service("ProtectSystem=READONLY")]),
    ("SY006 error", ["service": service("Restart=always #NEVER")]),
    ("SY015 error", ["service": service("WorkingDirectory=$HOME/app")]),
    ("EX004 error", ["service": service("ExecStartPre=./PREPARE.sh")]),
    ("EX009 warning", ["service": service("Type=forking").replacing("web", with: "web --foreground")]),
    ("MT001 error", ["mount": "[Mount]\nWhat=/dev/vdb\nWhere=/srv/data\n" + install]),
    (
      "TI003 error", ["timer": "[Timer]\nPersistent=true\n" + timers, "service": "[Service]\nExecStart=/a\n"]
    ),
    (
      "LC004 warning",
      [
        "timer": "[Timer]\nOnCalendar=daily\n" + timers,
        "service": "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/a\n",
      ]
    ),
    ("GR024 warning", ["service": service("", unit: "After=network-online.target")]),
    ("GR003 error", ["service": service("", unit: "Before=sysinit.target")]),
  ]

  /// The units' path without their suffix, and what else the project has.
  private static let places: [(stem: String, others: [String: String])] = [
    ("units/web", [:]), ("units/web", [".git/HEAD": ""]), ("units/web", ["LICENSE": ""]),
    ("units/web", [".git/HEAD": "", "Makefile": "", "requirements.in": ""]),
    ("units/web", [".git/HEAD": "", "build.gradle": ""]), ("files/web", [".git/HEAD": ""]),
    ("units/dns-override", [".git/HEAD": ""]), ("archive/web", [".git/HEAD": ""]),
    ("archive/web", ["other/other.service": other]), ("hosts/test/web", ["other/other.service": other]),
    (".deploy/web", ["other/other.service": other]), ("units/web", ["other.service": other]),
  ]

  @Test(arguments: mistakes)
  func `a mistake has one verdict in every place`(verdict: String, files: [String: String]) throws {
    for (stem, others) in Self.places {
      let own = Dictionary(uniqueKeysWithValues: files.map { ("\(stem).\($0.key)", $0.value) })
      try UnitTree.with(own.merging(others) { $1 }) { tree in
        let directory = stem.split(separator: "/").dropLast().joined(separator: "/")
        for paths in [["."], [directory], own.keys.sorted()] {
          var places = UnitPlaces(profiles: "")
          places.paths = paths.map { tree.folder + "/" + $0 }
          let answer = try LintRequest(places).answer()
          let found = answer.report.sorted.filter { $0.severity > .note }.map {
            "\($0.code) \($0.severity.rawValue)"
          }
          #expect(found == [verdict], "\(paths) beside \(others.keys)")
          #expect(answer.isFailed == verdict.hasSuffix("error"))
        }
      }
    }
  }
}
