import Encodings
import Host
import Testing

/// What a project says to the linter, and what the linter says that it has read.
@Suite struct LintSettingTests {
  private static let install = "[Install]\nWantedBy=multi-user.target\n"
  private static let right = "[Service]\nExecStart=/bin/true\n" + install
  private static let mount = "[Mount]\nWhat=/dev/vdb\nWhere=/srv/data\n" + install

  private func withProject(_ files: [String: String], _ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place throws in
      for (path, text) in files.merging([".git/HEAD": ""], uniquingKeysWith: { $1 }) {
        try write(text, to: path, place)
      }
      try body(place)
    }
  }

  private func write(_ text: String, to path: String, _ place: Workplace) throws {
    let file = place.folder + "/p/" + path
    try HostFile.makeDirectories(WorkingFolder.parent(of: file), mode: 0o755)
    try HostFile.write(Array(text.utf8), to: file, mode: 0o644)
  }

  private func findings(_ place: Workplace, _ words: String...) throws -> [JSONValue] {
    try #require(try place.run(["lint", "--format", "json"] + words).json()["diagnostics"]?.elements)
  }

  private func verdicts(_ findings: [JSONValue]) -> [String] {
    findings.filter { $0["severity"]?.text != "note" }.map {
      "\($0["code"]?.text ?? "") \($0["severity"]?.text ?? "")"
    }
  }

  @Test(arguments: [
    ("files/data.mount", mount), ("files/limits.service", "[Service]\nLimitNOFILE=4096\n"),
    ("files/worker.service", right.replacing("true", with: "true %i")),
    ("u/a.service", right.replacing("/bin", with: ":TARGET:")),
    ("u/a.service", right.replacing("/bin", with: "$PKG_PATH")),
    ("u/a.service", "[Unit]\nAfter=network-online.target\n" + right),
  ])
  func `the line that the help prints settles the finding`(path: String, text: String) throws {
    try withProject([path: text]) { place throws in
      let found = try findings(place, "p").filter { $0["severity"]?.text != "note" }
      let help = try #require(found.first?["help"]?.text)
      let start = try #require(help.firstRange(of: "add to .imagegen.yaml: "), "\(help)")
      try write(help[start.upperBound...] + "\n", to: ".imagegen.yaml", place)
      #expect(try verdicts(findings(place, "p")) == [], "\(help)")
    }
  }

  @Test func `a project raises, lowers and switches off a rule`() throws {
    let unit = "[Unit]\nAfter=network-online.target\nAftre=a.service\nDescription=On %i\n" + Self.right
    try withProject(["a.service": unit]) { place throws in
      #expect(try verdicts(findings(place, "p")) == ["GR024 warning", "SY001 error", "TP001 warning"])
      try write("lint: {severity: {GR024: error, SY001: warning, TP001: off}}\n", to: ".imagegen.yaml", place)
      #expect(try verdicts(findings(place, "p")) == ["GR024 error", "SY001 warning"])
      try write(
        "lint: {severity: {GR999: off}, installed-as: {gone: a.mount}}\n", to: ".imagegen.yaml", place)
      #expect(try Set(verdicts(findings(place, "p"))).isSuperset(of: ["SY094 error", "SY097 warning"]))
    }
  }

  @Test func `a baseline still matches a rule that was split from its code`() throws {
    let line = "ExecStart=/bin/true # the daemon\n"
    try withProject(["a.service": "[Service]\n" + line + Self.install]) { place throws in
      #expect(try verdicts(findings(place, "p", "--select", "SY")) == ["SY039 warning"])
      try write("lint: {ignore-in: {\"*.service\": [SY039]}}\n", to: ".imagegen.yaml", place)
      #expect(try findings(place, "p", "--select", "SY").isEmpty)
      try write("lint: {ignore-in: {\"*.service\": [all]}}\n", to: ".imagegen.yaml", place)
      #expect(try findings(place, "p").isEmpty)
      try write("lint: {baseline: known.json}\n", to: ".imagegen.yaml", place)
      // As 0.1.0 wrote it.
      let entry =
        #"{"file": "a.service", "code": "SY006", "fingerprint": "d9f7693fe862a58dd0d527fa474f662e:1"}"#
      try write(#"{"version": 1, "findings": [\#(entry)]}"#, to: "known.json", place)
      #expect(try findings(place, "p", "--select", "SY").isEmpty)
      try write("lint: {}\n", to: ".imagegen.yaml", place)
      try write("[Service]\n# imagegen: ignore[SY039] meant\n" + line + Self.install, to: "a.service", place)
      #expect(try findings(place, "p", "--select", "SY").isEmpty)
    }
  }

  @Test func `the last line says what was read and what was left out`() throws {
    let files = [
      "a.service": Self.right, "a.service.d/x.conf": "[Unit]\nDescription=A\n",
      ".deploy/b.service": Self.right,
      ".deploy/b.service.in": Self.right, "node_modules/c.service": Self.right,
      "bus/org.a.service": "[D-BUS Service]\nName=org.a\n",
    ]
    try withProject(files) { place throws in
      try HostFile.link(place.folder + "/p/profiles", to: "../profiles")
      let line = """
        read 2 units and 1 drop-in in 2 directories; left out p/profiles (link out of the tree), p/node_modules \
        (packages of others), p/.deploy/b.service.in (its result is beside it), p/bus/org.a.service (not for systemd)

        """
      for format in ["text", "sarif"] {
        let outcome = try place.run("lint", "p", "--format", format)
        #expect(outcome.status == 0 && outcome.errors.hasSuffix(line), "\(outcome.errors)")
      }
      #expect(try place.run("lint", "p", "--format", "json").json()["leftOut"]?.elements?.count == 4)
      #expect(try place.run("--quiet", "lint", "p").errors == "")
    }
  }

  @Test func `a root is a whole system, and a package is not`() throws {
    let unit =
      "[Unit]\nRequires=db.service\nAfter=db.service\n[Service]\nExecStart=/usr/bin/web\n" + Self.install
    try withProject(["usr/lib/systemd/system/web.service": unit]) { place throws in
      #expect(try verdicts(findings(place, "--root", "p")) == ["GR010 error", "EX001 error"])
      #expect(try place.run("lint", "--root", "p").errors.contains("use --package instead of --root"))
      #expect(try verdicts(findings(place, "--package", "p")) == [])
      #expect(try place.run("lint", "--package", "p", "--root", "p").status == 2)
    }
  }

  @Test func `a file is linted under the name that it will have`() throws {
    let edited = "web.service.d/.#override.conf1a2b3c4d5e6f7a8b"
    try withProject(["source": Self.mount, edited: "[Service]\nRestrat=always\n"]) { place throws in
      #expect(try verdicts(findings(place, "p/source", "--name", "data.mount")) == ["MT001 error"])
      #expect(try verdicts(findings(place, "p/source", "--name", "srv-data.mount")) == [])
      #expect(try verdicts(findings(place, "p/" + edited)) == ["SY001 error"])
      #expect(try place.run("lint", "p/source", "--name", "data").status == 2)
    }
  }
}
