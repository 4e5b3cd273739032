import Diagnostics
import Testing
import UnitGraphs

@testable import UnitLint

/// Lines that look wrong in a unit that works, each beside a line that does harm.
@Suite struct HarmlessLineTests {
  private static let install = "\n[Install]\nWantedBy=multi-user.target\n"

  /// Errors and warnings, by default among units of other packages.
  private func codes(
    _ text: String, _ stock: StockKnowledge = .standard.amongOthers, isTemplate: Bool = false,
    placeholders: [String] = []
  ) -> [String] {
    let entries = LintHarness.entries(text).map {
      UnitFolderEntry(
        path: $0.path, content: $0.content, source: $0.source, isTemplate: isTemplate, isBuilt: isTemplate)
    }
    var settings = LintSettings()
    (settings.isInstalled, settings.placeholders) = (!stock.isOpen, placeholders)
    return UnitLint.run(LintTarget(entries), settings, stock: stock).sorted
      .filter { $0.severity > .note }.map { "\($0.code) \($0.severity.rawValue)" }
  }

  private func service(unit: String = "", _ lines: String = "") -> String {
    "[Unit]\n\(unit)\n[Service]\nExecStart=/bin/a\n\(lines)" + Self.install
  }

  @Test(
    arguments: [
      ("LimitDATA=unlimited", ["SY013 error"]), ("TimeoutStopSec=default", ["SY013 error"]),
      ("StartLimitIntervalSec=10s", ["SY004 error"]), ("StartLimitBurst=3", []),
      ("TimeoutSec=%v", ["SY013 error"]),
      ("RuntimeDirectory=a # for the socket, see below", ["SY039 warning"]),
      ("Capabilities=CAP_IPC_LOCK+ep\nAmbientCapabilities=CAP_IPC_LOCK", ["SY001 error"]),
      ("LimitNOFILE=9\nLimitNOFILESoft=9", ["SY001 error"]), ("[Unit]\nNice=0", ["SY003 error"]),
      (".include /lib/systemd/system/b.service", ["SY011 error"]), ("EOF", ["SY011 error"]),
      ("PrivateTmp=\"no\"", ["SY013 error"]), ("Restart=once", ["SY013 error"]),
      ("PrivateDevices=no # for the TPM", ["SY006 error"]),
      ("User=a\nNoNewPrivileges=yes\nCapabilityBoundingSet=CAP_SET_UID", ["SY044 warning"]),
    ] as [(String, [String])])
  func `an ignored line is a finding even if the unit does the same without it`(
    lines: String, found: [String]
  ) {
    #expect(codes(service(lines)) == found)
  }

  @Test(
    arguments: [
      ("After=network-online.service network-online.target\nWants=network-online.target", []),
      ("After=network-online.service", ["GR012 warning"]),
      ("OnFailure=report@.service", []), ("After=report@.service", ["GR042 warning"]),
      ("OnFailure=redboot.target", []), ("OnFailure=rebooot.target", ["GR011 warning"]),
    ] as [(String, [String])])
  func `an odd line in [Unit] is a warning if it loses a dependency`(lines: String, found: [String]) {
    #expect(codes(service(unit: lines), .standard.amongOthers) == found)
  }

  @Test(arguments: ["auditd", "display-manager", "plymouth-quit"])
  func `a unit that systemd only names may be installed`(name: String) {
    #expect(codes(service(unit: "Requires=\(name).service\nAfter=\(name).service")) == [])
    #expect(codes(service() + "WantedBy=\(name).service\nAlso=\(name).service\n") == [])
    let set = UnitSet(entries: LintHarness.entries(service(unit: "Requires=\(name).service")))
    let states = [StockKnowledge.standard.amongOthers, .standard].map { stock in
      let graph = UnitGraph(set, stock: stock)
      return graph.node(named: name + ".service").map { graph.nodes[$0].state }
    }
    #expect(states == (name == "display-manager" ? [.stock, .stock] : [.assumed, .missing]))
  }

  @Test(arguments: [("", ["GR003 error"]), ("ConditionPathExists=/etc/initrd-release", [])])
  func `an initrd need not have the sockets of the system`(condition: String, found: [String]) {
    let order = "DefaultDependencies=no\nWants=sockets.target local-fs-pre.target\nAfter=sockets.target\n"
    #expect(codes(service(unit: order + "Before=local-fs-pre.target\n" + condition)) == found)
  }

  @Test(arguments: [("gpsd.service", []), ("timers.target", ["GR021 warning"])])
  func `a timer may start beside the unit that wants it`(wantedBy: String, found: [String]) {
    let timer = "# a.timer\n[Unit]\nRequisite=gpsd.service\n[Timer]\nOnCalendar=daily\n[Install]\nWantedBy="
    #expect(
      codes(timer + wantedBy + "\n# a.service\n[Service]\nExecStart=/bin/a\n", .standard.amongOthers) == found
    )
  }

  @Test(arguments: [("a.service", []), ("a", ["SY013 error"])])
  func `a timer names its unit with the suffix`(name: String, found: [String]) {
    let timer = "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=\(name)" + Self.install
    #expect(codes(timer + "# a.service\n[Service]\nExecStart=/bin/a\n") == found)
  }

  @Test(arguments: [
    ("Type=dbus", "EX013 error"), ("ExecStart=\nExecStart=/usr/bin/docker run -d app", "EX010 warning"),
    ("ExecStart=\nExecStart=/bin/a ; /bin/b", "EX020 error"), ("ExecStop=/bin/a ${HOME}", "EN013 warning"),
    ("Type=notify\nRestrictAddressFamilies=AF_INET", "SE019 warning"),
  ])
  func `a unit that was not read may have what its drop-in lacks`(lines: String, found: String) {
    let dropIn = "# a.service.d/x.conf\n[Service]\n\(lines)\n"
    #expect(codes(dropIn, .standard.amongOthers) == [])
    #expect(codes(dropIn + "# a.service\n" + service(), .standard.amongOthers) == [found])
  }

  @Test func `a drop-in that contradicts itself is wrong with any unit`() {
    let dropIn = "# a.service.d/x.conf\n[Service]\nType=simple\nExecStart=\nExecStart=/bin/a ; /bin/b\n"
    #expect(codes(dropIn, .standard.amongOthers) == ["EX020 error"])
  }

  @Test(arguments: [("yes", []), ("no", ["SE030 warning"])])
  func `with PermissionsStartOnly the other commands run outside the sandbox`(value: String, found: [String])
  {
    let lines = "ExecStartPre=/sbin/modprobe tun\nProtectKernelModules=yes\nPermissionsStartOnly=" + value
    #expect(codes(service(lines)) == found)
  }

  @Test(arguments: [
    ("((- if $a ))", "((- else ))"), ("{% if a %}", "{% else %}"), ("<< if a >>", "<< else >>"),
  ])
  func `each branch of a template may continue a command`(branch: String, other: String) {
    let lines = "ExecStop=/bin/a \\\n\(branch)\n  --port=1\n\(other)\n  --port=2\n  --tls\nRestrat=always"
    #expect(codes(service(lines), isTemplate: true) == ["SY001 error"])
  }

  @Test(arguments: [("(( printf \"%s\" $url ))", []), ("$(( 1 )) %s", ["SY019 warning"])])
  func `code between a project's own delimiters is not judged`(code: String, found: [String]) {
    #expect(codes(service("ExecStop=/bin/printf '\(code)'"), isTemplate: true) == found)
  }

  @Test(
    arguments: [
      ("ExecStartPre={{ bin }}/a >> {{ log }}", ["EX005 warning"]),
      ("ExecStartPre=/bin/a {{ b | default('c') }} {% if d > 1 %}-e{% endif %} <%= f || g %>", []),
      ("ExecStartPre=/bin/a --token {{ vault['token'] }}", ["SE001 warning"]),
      ("ExecStartPre=/bin/a --token {{ token_file }}", []),
      ("ExecStartPre=/usr/bin/docker run -e A_TOKEN={{ a }} -e B_TOKEN={{ b }} c", ["SE001 warning"]),
      ("ExecStartPre=/usr/bin/docker run -d -e TOKEN={{ a }} c", []),
      ("ExecStartPre=/bin/rm -f @dir@/*.pid", ["EX021 warning"]),
      ("Environment=DB=postgres://{{ user }}:{{ pass }}@db/a", ["SE002 warning"]),
      ("Environment=DB=postgres://{{ a | default('b:c') }}@db/a", []),
      ("Environment=PASSWORD={{ password_hash }}", []),
    ] as [(String, [String])])
  func `a template's commands are judged by the words that the build keeps`(line: String, found: [String]) {
    #expect(codes(service(line), isTemplate: true) == found)
  }

  @Test(
    arguments: [
      ("one\ntwo\n\n# a\nthree", ["SY011 error"]), ("Environment=PATH=/opt/bin:$PATH", ["EN005 warning"]),
      ("LimitCPU=25%", ["SY013 error"]), ("SystemCallFilter=~@clock ~@debug ~@mount", ["SY014 error"]),
      ("Type=oneshot\nWatchdogSec=30", ["LC030 warning"]),
      ("Type=oneshot\nWatchdogSec=30\nTimeoutSec=60", []),
      ("ExecStartPre=/usr/bin/autossh -i ~/.ssh/key a", []), ("ExecStartPre=/bin/cat ~/a", ["EX005 warning"]),
      ("ExecStartPre=/bin/rm -rf /run/a.lock || true", ["EX005 warning"]),
      ("User=root # for port 80", ["SY039 warning"]),
      ("Restart=always # NEVER less than <5> times", ["SY006 error"]),
      ("TimeoutSec=5 ; at most", ["SY006 error"]),
      ("ExecStop=/usr/bin/docker run -e A_TOKEN=admin -e B_TOKEN=${B} a\nEnvironment=B=1", ["SE001 warning"]),
      ("Restart=sometimes\nNice=5 # why", ["SY013 error", "SY006 error"]),
    ] as [(String, [String])])
  func `a mistake is one finding`(lines: String, found: [String]) {
    #expect(codes(service(lines)) == found)
  }

  @Test(arguments: [("", ["EX067 warning"]), ("User=%i", [])])
  func `killall in a template hits the other instances of its user`(line: String, found: [String]) {
    #expect(codes("# a@.service\n" + service("ExecStopPost=/usr/bin/killall a\n" + line)) == found)
  }

  @Test(arguments: [("ExecStop=/bin/b", []), ("", ["IN014 warning"])])
  func `a service that the shutdown stops may do its work then`(line: String, found: [String]) {
    #expect(codes(service(line) + "WantedBy=halt.target reboot.target\n") == found)
  }

  @Test(arguments: [
    ("", ["GR058 warning"]), ("[Install]\nWantedBy=default.target\n", ["GR003 error", "GR059 warning"]),
  ])
  func `the graphical session starts after a user's timers, unless the login pulls it in`(
    install: String, found: [String]
  ) {
    let timer = "# a.timer\n[Unit]\nAfter=graphical-session.target\n[Timer]\nOnCalendar=daily\n[Install]\n"
    let session = "# session.target\n[Unit]\nBindsTo=graphical-session.target\n" + install
    let job = "# a.service\n[Service]\nExecStart=/bin/a\n"
    #expect(
      codes(timer + "WantedBy=graphical-session.target\n" + job + session, .user.amongOthers)
        == found)
  }

  @Test(arguments: [("", []), ("DefaultInstance=all\n", ["GR002 error"])])
  func `an instance that is only mentioned closes no cycle`(line: String, found: [String]) {
    let units = [("on", "off"), ("off", "on")].map {
      "# \($0)@.service\n" + service(unit: "After=\($1)@all.service") + line
    }
    #expect(codes(units.joined()) == found)
  }

  @Test(arguments: [("", ["GR042 warning"]), ("After=a.service", [])])
  func `an order with a template holds if the template has it too`(line: String, found: [String]) {
    let text = "# a.service\n" + service(unit: "Before=b@.service") + "# b@.service\n" + service(unit: line)
    #expect(codes(text, .standard.amongOthers) == found)
  }

  @Test(
    arguments: ["After=network.target@more@", "Wants=a@suffix@ b.service", "Requires=a-@kind@.service@x@"])
  func `a build may fill in a place that follows a name`(line: String) {
    #expect(codes(service(unit: line), isTemplate: true) == [])
  }

  @Test(arguments: ["#more#", "((more))", "[more]", "^more^", "::more::"])
  func `a project may have marks of its own`(place: String) {
    let text = service(unit: "After=network.target" + place)
    #expect(codes(text, placeholders: [place]) == [])
    #expect(codes(text) == ["GR013 error"])
  }

  @Test(arguments: ["__PREFIX__/web", "DIR_PLACEHOLDER", "<DATA_DIR>/web"])
  func `a marker for sed is an error only on an installed system`(path: String) {
    let text = service("WorkingDirectory=" + path)
    #expect(codes(text, .standard.amongOthers) == [])
    #expect(codes(text, .standard) == ["SY015 error"])
    #expect(codes(service("WorkingDirectory=__cache__/web"), .standard.amongOthers) == ["SY015 error"])
  }

  @Test(
    arguments: [
      (
        "GR024", "a.service",
        "[Unit]\nAfter=network-online.target\n[Service]\nExecStart=/a\n[Install]\nWantedBy=%.target",
        "network-online", "multi-user"
      ),
      ("GR024", "a.%", "[Unit]\nAfter=network-online.target", "timer", "service"),
      ("GR025", "a.%", "[Unit]\nWants=network-online.target", "timer", "service"),
      (
        "GR037", "a.service",
        "[Unit]\nDefaultDependencies=no\nBefore=shutdown.target\n[Service]\nExecStart=/a\n%=/b\n[Install]\nWantedBy=sysinit.target",
        "ExecReload", "ExecStop"
      ),
      ("GR020", "a.%", "[Unit]\nRequires=other.service", "target", "service"),
      (
        "IN007", "a.service",
        "[Unit]\nAfter=%.target\n[Service]\nExecStart=/a\n[Install]\nWantedBy=network.target", "network",
        "local-fs"
      ),
      ("LC012", "a.service", "[Service]\nType=%\nExecStart=/a\nKillMode=none", "oneshot", "exec"),
      ("SE039", "a.socket", "[Socket]\nListenStream=/tmp/a\n[Install]\nWantedBy=%.target", "sockets", "app"),
    ])
  func `there is no warning where the unit shows that no harm is done`(
    code: String, name: String, text: String, harmless: String, harmful: String
  ) {
    for word in [harmless, harmful] {
      let found = codes("# \(name)\n\(text)".replacing("%", with: word), .standard.amongOthers)
      #expect(found.contains(code + " warning") == (word == harmful), "\(word)")
    }
  }

  @Test(arguments: [("", ["EX064 warning"]), ("ExecStop=/bin/web-dns stop\n", [])] as [(String, [String])])
  func `a drop-in may add a pair of steps`(stop: String, found: [String]) {
    #expect(codes("# web.service.d/a.conf\n[Service]\nExecStart=/bin/web-dns start\n" + stop) == found)
  }

  @Test(arguments: [("muti-user", ["IN006 error"]), ("multi-node", [])] as [(String, [String])])
  func `a slip in the target that starts a unit is an error`(target: String, found: [String]) {
    #expect(codes(service().replacing("multi-user", with: target)) == found)
  }

  @Test(arguments: [
    ("k3s --token K10a::b", ["SE001 warning"]), ("k3s --token ${A}", []),
    ("a --token ${A}", ["SE001 warning"]),
  ])
  func `a program that overwrites its arguments hides only what the unit does not show`(
    command: String, found: [String]
  ) {
    #expect(codes(service("EnvironmentFile=/etc/a\nExecStartPre=/bin/" + command)) == found)
  }

  @Test func `a target may stand for one run of a service`() {
    let text =
      "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/a\n# a.target\n[Unit]\nBindsTo=a.service\nAfter=a.service"
    #expect(codes(text) == [])
    #expect(codes(text + Self.install) == ["GR032 warning"])
  }

  @Test func `a value with a comment is a finding of its own if SY006 is off`() {
    var settings = LintSettings()
    settings.ignored = ["SY006"]
    let found = UnitLint.run(
      LintTarget(LintHarness.entries(service("Restart=always # keep it up"))), settings,
      stock: .standard.amongOthers)
    #expect(found.sorted.filter { $0.severity > .note }.map(\.code) == [Code("SY013")])
  }
}
