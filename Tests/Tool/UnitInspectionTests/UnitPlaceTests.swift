import Diagnostics
import Host
import Testing
import UnitGraphs

@testable import UnitInspection

/// Directories as projects have them: what is in them besides units, whose units they are, and where they are.
@Suite struct UnitPlaceTests {
  private static let right = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
  private static let wrong =
    "[Service]\nExecStart=/bin/true\nRestrat=always\n[Install]\nWantedBy=multi-user.target\n"

  /// Findings from warnings on, as code and file.
  private func findings(
    _ files: [String: String], _ path: String, isRoot: Bool = false, isPackage: Bool = false
  ) throws -> [String] {
    try UnitTree.with(files) { tree in
      var places = UnitPlaces(profiles: "")
      if isRoot { places.root = "\(tree.folder)/\(path)" } else { places.paths = ["\(tree.folder)/\(path)"] }
      places.isPackage = isPackage
      let answer = try LintRequest(places).answer()
      return answer.report.sorted.filter { $0.severity > .note }.map { finding in
        let file = finding.span.flatMap { answer.registry.path(of: $0.source) } ?? ""
        return "\(finding.code) " + file.replacing(tree.folder + "/", with: "")
      }
    }
  }

  @Test func `files of other programs are passed over`() throws {
    let files = [
      "u/a.service": Self.right, "u/org.a.service": "# comment\n[D-BUS Service]\nName=org.a\nExec=/bin/a\n",
      "u/http.service": "<?xml version=\"1.0\"?>\n<service-group/>\n",
      "u/ssh.service": "type _ssh._tcp\nport 22\n",
    ]
    #expect(try findings(files, "u") == [])
    #expect(try findings(files, "u/org.a.service") == [])
    for link in ["-> ../u/org.a.service", "../u/org.a.service"] {
      #expect(try findings(files.merging(["v/org.a.service": link]) { $1 }, "v") == [], "\(link)")
    }
    // systemd would read them there.
    let installed = [
      "r/etc/systemd/system/default.target": "",
      "r/etc/systemd/system/org.a.service": "[D-BUS Service]\nName=org.a\n",
    ]
    #expect(try findings(installed, "r", isRoot: true).contains("SY002 r/etc/systemd/system/org.a.service"))
  }

  @Test func `links that git wrote as text are links`() throws {
    let files = [
      "system/a.service": Self.wrong, "pkg/a.service": "../system/a.service",
      "pkg/b.service": "../deb/b.service\n",
      "deb/b.service": "../system/a.service", "pkg/gone.service": "../../elsewhere/gone.service",
      "pkg/off.service": "/dev/null",
    ]
    #expect(try findings(files, "pkg") == ["SY001 pkg/a.service", "SY001 pkg/b.service"])
  }

  @Test func `a repository's units are found below it`() throws {
    let files = [
      "p/src/user.service": "export class User = 1\n", "p/debian/a.service": Self.wrong,
      "p/etc/unit/a.service": Self.right,
      "p/.git/a.service": Self.wrong, "p/node_modules/x/a.service": Self.wrong,
      "p/tests/data/a.service": Self.wrong,
    ]
    #expect(try findings(files, "p") == ["SY001 p/debian/a.service", "SY001 p/tests/data/a.service"])
    #expect(throws: CommandFailure.self) { try findings(["p/src/user.service": "class User = 1\n"], "p") }
    #expect(try findings(["p/overlay.d/x/a.service": Self.wrong], "p") == ["SY001 p/overlay.d/x/a.service"])
    let hidden = ["p/.ci/a.service": Self.wrong, "p/.git/b.service": Self.wrong]
    #expect(try findings(hidden, "p") == ["SY001 p/.ci/a.service"])
  }

  @Test(arguments: ["in", "template", "notify", "v235.in"])
  func `the source of a unit is linted as the unit`(suffix: String) throws {
    let files = ["p/src/a.service.\(suffix)": "@comment@\n" + Self.wrong]
    for path in ["p", "p/src", "p/src/a.service.\(suffix)"] {
      #expect(try findings(files, path) == ["SY001 p/src/a.service.\(suffix)"], "\(path)")
    }
    // Beside what was built of it, it says the same once more.
    let built = try findings(files.merging(["p/src/a.service": Self.wrong]) { $1 }, "p")
    #expect(built == ["SY001 p/src/a.service"] + (suffix == "notify" ? ["SY001 p/src/a.service.notify"] : []))
  }

  @Test func `several sources of one unit are each linted with its neighbours`() throws {
    let files = [
      "u/a.service.one": Self.wrong, "u/a.service.two": Self.wrong, "u/a.service.bak": Self.wrong,
      "u/a.service.md": "How to write a unit:\n\n" + Self.wrong,
      "u/a.socket": "[Socket]\nListenStream=/run/a\nSocktMode=0600\n[Install]\nWantedBy=sockets.target\n",
    ]
    #expect(
      try findings(files, "u").sorted() == [
        "SY001 u/a.service.one", "SY001 u/a.service.two", "SY001 u/a.socket",
      ])
    #expect(try findings(files, "u/a.service.two") == ["SY001 u/a.service.two"])
  }

  @Test func `lines that steer a build say nothing to systemd`() throws {
    let text = """
      [Unit]
      {% if late %}
      After=network.target
      {%- endif %}
      <% if x %>
      Before={{ other }}
      <% end -%>
      @extra@
      [Service]
      @user_key@=nobody
      ExecStart=/bin/true
      [Install]
      WantedBy=multi-user.target
      """
    #expect(try findings(["u/a.service.j2": text, "u/b.service": text], "u") == [])
    #expect(
      try Set(findings(["r/etc/systemd/system/b.service": text], "r", isRoot: true)).isSuperset(of: [
        "SY011 r/etc/systemd/system/b.service"
      ]))
  }

  @Test(arguments: [
    ("% if a >= 1:", "% else:", "% endif", "${' '.join(units)}"),
    ("%if 0%{?suse}", "%else", "%endif", "b.service"),
    ("%{ if a ~}", "%{ else ~}", "%{ endif ~}", "${var.unit}"),
    ("[% IF a %]", "[% ELSE %]", "[% END %]", "[% unit %]"),
    ("<#if a>", "<#else>", "</#if>", "${units['a']}"),
    ("<?php if ($a): ?>", "<?php else: ?>", "<?php endif ?>", "<?= $unit ?>"),
    ("#ifdef A", "#else", "#endif", "b.service"),
    ("m4_ifdef(`A',", "dnl or", ")m4_dnl", "b.service"),
    ("__BEGIN__", "$OTHER", "%(rest)s", "%(unit)s"),
  ])
  func `a template is recognised by its lines, and its mistakes are still found`(
    begin: String, other: String, end: String, unit: String
  ) throws {
    let text = """
      [Unit]
      After=\(unit)
      [Service]
      \(begin)
      ExecStart=/bin/a
      \(other)
      ExecStart=/bin/b
      \(end)
      Restrat=no
      """
    #expect(try findings(["u/a.service": text], "u") == ["SY001 u/a.service"])
  }

  @Test(arguments: [
    ("Restrat={{ restart }}", ["SY001"]), ("After=@unit@", ["SY003"]), ("user=<%= user %>", ["SY005"]),
    ("Environment=DB_PASSWORD={{ password }}", ["SE003"]), ("Environment=API_KEY={{ key_file }}", []),
    ("Restart={{ restart }}", []), ("Limit{{ kind }}={{ limit }}", []),
    ("StandardOutput=syslog", []),
    ("ExecStartPre=/bin/a --secret {{ home }}/jwt", []),
    ("ExecStartPre=/bin/a --secret {{ lookup('vault', 'kv/a') }}", ["SE001"]),
    ("StandardOutput=file:/home/a/log", []),
    ("ExecStop=/bin/a \\\n  $OPTIONS\nRestrat=no", ["SY001"]),
    ("BlockIOAccounting=yes", []),
    ("Restart=always\n[Unit]\nStartLimitIntervalSec=0", ["LC027"]),
  ])
  func `a template's line is a warning if it does harm with any value`(line: String, codes: [String]) throws {
    let text = "[Service]\nExecStart=/bin/a\n\(line)\n[Install]\nWantedBy=multi-user.target\n"
    #expect(try findings(["u/a.service.j2": text], "u") == codes.map { $0 + " u/a.service.j2" })
  }

  @Test func `a variable after a forgotten backslash makes no template`() throws {
    let text = "[Service]\nExecStart=/bin/a\n  $OPTIONS\n[Install]\nWantedBy=multi-user.target\n"
    #expect(try findings(["u/a.service": text], "u") == ["SY011 u/a.service"])
  }

  @Test func `a fix of a template leaves what the build fills in`() throws {
    let text = "{% if a %}\n[Service]\nExecStart=@bindir@/a\nNice=5 # low\n{% endif %}\n"
    try UnitTree.with(["u/a.service.in": text]) { tree in
      var places = UnitPlaces(profiles: "")
      places.paths = [tree.folder + "/u"]
      var request = LintRequest(places)
      request.task = .fix
      let answer = try request.answer()
      #expect(!answer.report.diagnostics.contains { $0.severity > .note }, "\(answer.report.sorted)")
      let fixed = try HostFile.read(tree.folder + "/u/a.service.in", limit: 1 << 20)
      #expect(String(decoding: fixed, as: UTF8.self) == text.replacing("Nice=5 # low", with: "# low\nNice=5"))
    }
  }

  @Test func `what a build may add is not missed`() throws {
    let files = [
      "u/a.socket.in": "[Socket]\n@listen_streams@\n[Install]\nWantedBy=sockets.target\n",
      "u/a.service.in":
        "[Unit]\nAfter=getty@tty${VT}.service\n[Service]\nType=notify\nRestrictAddressFamilies=@families@\n"
        + "ExecStart=@bindir@/a\n{% if x %}\nNice=1\n{% else %}\nNice=2\n{% endif %}\nRestrat=no\n",
    ]
    #expect(try findings(files, "u") == ["SY001 u/a.service.in"])
  }

  @Test func `units in debian have the names that the package installs`() throws {
    let timer = "[Timer]\nOnCalendar=daily\nUnit=%.service\n[Install]\nWantedBy=timers.target\n"
    let files = [
      "p/debian/control": "Source: web\n\nPackage: web-server\nArchitecture: any\n\nPackage: web\n",
      "p/debian/web-server.cleanup.service": "[Service]\nType=oneshot\nExecStart=/bin/true\n",
      "p/debian/web-server.cleanup.timer": timer.replacing("%", with: "cleanup"),
      "p/debian/web-server.service": Self.right,
      "p/debian/web.cleanups.timer": timer.replacing("%", with: "claenup"),
    ]
    #expect(try findings(files, "p").map { $0.dropFirst(6) } == ["p/debian/web.cleanups.timer"])
    #expect(try findings(files, "p/debian/web-server.cleanup.timer") == [])
  }

  @Test func `a directory of drop-ins can be named`() throws {
    let files = [
      "u/a.service": Self.right, "u/a.service.d/x.conf": "[Service]\nNcie=5\n", "u/b.service": Self.wrong,
    ]
    #expect(try findings(files, "u/a.service.d") == ["SY001 u/a.service.d/x.conf"])
  }

  @Test func `the directory tells whose units they are`() throws {
    let unit = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
    #expect(
      try findings([".config/systemd/user/a.service": unit], ".config/systemd/user") == [
        "IN006 .config/systemd/user/a.service"
      ])
    #expect(try findings(["etc/systemd/system/a.service": unit], "etc/systemd/system") == [])
  }

  @Test func `a package's tree lacks what other packages bring`() throws {
    let unit = """
      [Unit]
      Requires=postgresql.service
      After=postgresql.service
      [Service]
      User=foo
      EnvironmentFile=/etc/default/foo
      WorkingDirectory=/var/lib/foo
      ExecStartPre=/bin/sh -c 'true'
      ExecStart=/usr/bin/foo-server
      [Install]
      WantedBy=postgresql.service
      """
    let files = [
      "t/usr/lib/systemd/system/foo.service": unit, "t/usr/bin/foo-server": "#!/usr/bin/env python3\n",
    ]
    #expect(try findings(files, "t", isRoot: true, isPackage: true).filter { !$0.hasPrefix("EX002") } == [])
    // Its own program, misspelt.
    let typo = files.mapValues { $0.replacing("/usr/bin/foo-server\n", with: "/usr/bin/foo-sevrer\n") }
    #expect(
      try findings(typo, "t", isRoot: true, isPackage: true).contains(
        "EX001 t/usr/lib/systemd/system/foo.service"))
    let whole = files.merging(["t/etc/passwd": "root:x:0:0::/:/bin/sh\n"]) { $1 }
    #expect(try findings(files, "t", isRoot: true).contains("GR010 t/usr/lib/systemd/system/foo.service"))
    let found = try findings(whole, "t", isRoot: true)
    #expect(Set(found.map { $0.prefix(5) }).isSuperset(of: ["GR010", "SE007", "EN001", "EX001"]), "\(found)")
  }

  @Test(arguments: [
    ("a.service", "[Service]\nExecStart=/bin/a\n", "GR035"),
    ("a.service", "[Unit]\nPartOf=a.target\n[Service]\nExecStart=/bin/a\n", "GR034"),
    ("a.timer", "[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n", "TI001"),
  ])
  func `only a whole system shows that nothing starts a unit`(name: String, text: String, code: String) throws
  {
    let file = "r/etc/systemd/system/" + name
    let files = [file: text, "r/etc/passwd": "root:x:0:0::/:/bin/sh\n"]
    #expect(try findings(files, "r/etc/systemd/system") == [])
    #expect(try findings(files, "r", isRoot: true).contains("\(code) \(file)"))
  }

  @Test func `a file that only shares a section with units is passed over`() throws {
    let backend = "[Mount]\nType=smb\nExec=/usr/libexec/backend\nScheme=smb\nDefaultPort=445\n"
    #expect(
      try findings(["u/a.service": Self.right, "u/a.mount": backend, "u/b.mount.in": backend], "u") == [])
    let mistyped = "[Service]\nExecstart=/bin/a\nResart=always\n"
    #expect(try findings(["u/a.service": mistyped], "u").contains("SY001 u/a.service"))
  }

  @Test(arguments: ["p", "p/u", "p/u/a.service.d/x.conf.j2"])
  func `a template of a drop-in is linted as the drop-in`(path: String) throws {
    let file = "p/u/a.service.d/x.conf.j2"
    var files = [file: "[Service]\nRestrat={{ policy }}\n"]
    #expect(try findings(files, path) == ["SY001 " + file])
    files["p/u/a.service.d/x.conf"] = "[Service]\nRestart=always\n"
    #expect(try findings(files, "p") == [])
  }

  @Test(arguments: ["x.conf", "x.conf.j2"])
  func `a drop-in that cannot be read is not taken for empty`(name: String) throws {
    let files = [
      "u/a.service": Self.right, "u/a.service.d/" + name: String(repeating: "#\n", count: 1 << 24),
    ]
    #expect(throws: CommandFailure.self) { try findings(files, "u") }
  }

  @Test func `a drop-in for any unit is no unit`() throws {
    let files = [
      "u/a.service": Self.right, "u/override.scope.conf": "[Unit]\nPartOf=a.service\n[Scope]\n",
      "u/b.service.pid-override": "[Service]\nPIDFile=/run/b.pid\n",
    ]
    #expect(try findings(files, "u") == [])
  }

  @Test func `what udev starts is started`() throws {
    let unit = "[Service]\nExecStart=-/bin/a\n"
    let rules =
      "#ENV{SYSTEMD_WANTS}=\"b.service\"\nTAG+=\"systemd\", ENV{SYSTEMD_WANTS}+=\"a.service c.service\"\n"
    let files = [
      "r/etc/passwd": "root:x:0:0::/:/bin/sh\n", "r/usr/lib/udev/rules.d/9.rules": rules,
      "r/usr/lib/systemd/system/a.service": unit, "r/usr/lib/systemd/system/b.service": unit,
    ]
    #expect(
      try findings(files, "r", isRoot: true).filter { $0.hasPrefix("GR035") } == [
        "GR035 r/usr/lib/systemd/system/b.service"
      ])
  }

  @Test func `accounts of a system whose /usr is an image are known`() throws {
    let files = [
      "r/usr/lib/passwd": "root:x:0:0::/:/bin/sh\nweb:x:9:9::/:/bin/sh\n", "r/usr/lib/group": "web:x:9:\n",
      "r/usr/lib/userdb/db.user": "{}", "r/usr/lib/userdb/db.group": "{}",
      "r/usr/lib/systemd/system/a.service": "[Service]\nUser=web\nGroup=db\nExecStart=-/bin/a\n",
      "r/usr/lib/systemd/system/b.service": "[Service]\nUser=nobody-knows\nExecStart=-/bin/a\n",
    ]
    #expect(
      try findings(files, "r", isRoot: true).filter { $0.hasPrefix("SE007") } == [
        "SE007 r/usr/lib/systemd/system/b.service"
      ])
  }

  @Test func `units know the services of containers`() throws {
    let files = [
      "q/web.container":
        "[Unit]\nRequires=data-volume.service\nAfter=data-volume.service\n[Container]\nImage=nginx\n[Install]\nWantedBy=multi-user.target\n",
      "q/data.volume": "[Volume]\nVolumeName=data\n",
      "q/a.service": "[Unit]\nRequires=web.service\nAfter=web.service\n" + Self.right,
    ]
    try UnitTree.with(files) { tree in
      var places = UnitPlaces(profiles: "")
      places.paths = [tree.folder + "/q"]
      places.isClosed = true
      let graph = UnitGraph(try #require(try UnitSelection(places).host).set, stock: .none)
      for name in ["web.service", "data-volume.service"] {
        #expect(graph.node(named: name).map { graph.nodes[$0].state } == .loaded, "\(name)")
      }
    }
    #expect(try findings(files, "q") == [])
  }

  @Test func `a comment of a template may have several lines`() throws {
    let text = Self.wrong.replacing("Restrat", with: "{#\n  Tpye=simple is\n  the default.\n#}\nRestrat")
    #expect(try findings(["u/a.service.j2": text], "u") == ["SY001 u/a.service.j2"])
  }

  @Test func `a unit in another directory is no misspelling, and may have the order`() throws {
    var files = [
      "p/a/worker.service": "[Unit]\nRequisite=worler.service store.service\n" + Self.right,
      "p/b/x.service": Self.right,
    ]
    #expect(try findings(files, "p").sorted() == ["GR010 p/a/worker.service", "GR021 p/a/worker.service"])
    for name in ["worler", "store"] {
      files["p/b/\(name).service"] = "[Unit]\nBefore=worker.service\n" + Self.right
    }
    #expect(try findings(files, "p") == [])
  }

  @Test func `files with the suffix of a quadlet or a unit do not end the search`() throws {
    let large = String(repeating: "x", count: 2 << 20)
    let others = [
      "meson.build": "project('a')\n", "eth0.network": "[Match]\nName=eth0\n[Network]\nDHCP=yes\n",
      "conf.d/a.conf": "a=1\n", "data.d/blob": large, "disk.swap": large,
      "init.service": "#!/bin/sh\nA=1\nexec a\n",
      "app.service": "[Desktop Entry]\nType=Application\nExec=a\n", "java.path": "CLASSPATH=/a\n",
    ]
    for (name, text) in others {
      #expect(
        try findings(["p/" + name: text, "p/u/a.service": Self.wrong], "p") == ["SY001 p/u/a.service"],
        "\(name)")
    }
  }

  @Test func `a search finds drop-ins without their unit`() throws {
    let dropIn = "p/etc/systemd/system/docker.service.d/o.conf"
    #expect(try findings([dropIn: "[Service]\nResart=always\n"], "p") == ["SY001 " + dropIn])
  }

  @Test func `what a quadlet says to systemd is linted`() throws {
    let files = ["p/q/web.container": "[Container]\nImage=nginx\n[Service]\nResart=always\n"]
    for path in ["p", "p/q", "p/q/web.container"] {
      #expect(try findings(files, path) == ["SY001 p/q/web.container"], "\(path)")
    }
  }

  @Test func `a root has the services of its quadlets and init scripts`() throws {
    var files = [
      "r/etc/passwd": "root:x:0:0::/:/bin/sh\n",
      "r/etc/systemd/system/a.target": "[Unit]\nRequires=db.service old.service\n",
    ]
    func missing() throws -> Int { try findings(files, "r", isRoot: true).count { $0.hasPrefix("GR010") } }
    #expect(try missing() == 2)
    files["r/usr/share/containers/systemd/pg.container"] = "[Container]\nImage=postgres\nServiceName=db\n"
    files["r/etc/init.d/old"] = "#!/bin/sh\n"
    #expect(try missing() == 0)
  }

  @Test(arguments: [
    ("mssql", "mysql", false), ("app-render", "app-reader", false), ("redis", "redos", true),
    ("app_db", "app-db", true), ("web", "network-online", true), ("web", "network", false),
  ])
  func `a required name is an error only if it is a slip`(present: String, named: String, isError: Bool)
    throws
  {
    let files = [
      "u/\(present).service": Self.right,
      "u/a.service": "[Unit]\nRequires=\(named).service\nAfter=\(named).service\n" + Self.right,
    ]
    #expect(try findings(files, "u").contains("GR010 u/a.service") == isError)
  }

  @Test(arguments: [
    ("[Mount]\nWhat=/dev/vdb\nWhere=/srv/data\n", "srv-data.mount"), ("[Swap]\nWhat=/swap\n", "swap.swap"),
    ("[Service]\nExecStart=/bin/a %i\n", "stdin@.service"), ("[Unit]\nWants=a.service\n", "stdin.target"),
  ])
  func `a unit on standard input gets a name that fits it`(text: String, name: String) {
    #expect(FileContents.unitName(for: Array(text.utf8)) == name)
  }

  @Test func `the summary counts units, and nothing else in their directory`() throws {
    try UnitTree.with(["u/a.service": Self.right, "u/README.md": "a\n", "u/a.service.d/x.conf": "[Unit]\n"]) {
      tree in
      var places = UnitPlaces(profiles: "")
      places.paths = [tree.folder + "/u"]
      let summary = try LintRequest(places).answer().summary
      #expect(summary.map(\.1) == [1])
    }
  }
}
