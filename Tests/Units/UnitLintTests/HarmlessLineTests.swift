import Diagnostics
import Testing
import UnitGraphs

@testable import UnitLint

/// Lines that look wrong in a unit that works, each beside a line that does harm.
@Suite struct HarmlessLineTests {
  private static let install = "\n[Install]\nWantedBy=multi-user.target\n"

  /// Errors and warnings, by default for a directory of sources.
  private func codes(
    _ text: String, _ stock: StockKnowledge = .standard.forDirectory(.sources), isTemplate: Bool = false
  ) -> [String] {
    let entries = LintHarness.entries(text).map {
      UnitFolderEntry(path: $0.path, content: $0.content, source: $0.source, isTemplate: isTemplate)
    }
    return UnitLint.run(LintTarget(entries), stock: stock).sorted
      .filter { $0.severity > .note }.map { "\($0.code) \($0.severity.rawValue)" }
  }

  private func service(unit: String = "", _ lines: String = "") -> String {
    "[Unit]\n\(unit)\n[Service]\nExecStart=/bin/a\n\(lines)" + Self.install
  }

  @Test(
    arguments: [
      ("LimitDATA=unlimited", []), ("TimeoutStopSec=default", []),
      ("LimitNOFILE=unlimited", ["SY013 warning"]),
      ("StartLimitIntervalSec=10s", []), ("TimeoutSec=%v", []),
      ("Environment=DIRS=/a:$DIRS", []), ("Environment=PATH=/a:$PATH", ["EN005 warning"]),
      ("RuntimeDirectory=a # for the socket, see below", ["SY006 warning"]),
      ("Capabilities=CAP_IPC_LOCK+ep\nAmbientCapabilities=CAP_IPC_LOCK", []),
      ("Capabilities=CAP_IPC_LOCK+ep", ["SY001 warning"]),
      ("User=a\nNoNewPrivileges=yes\nCapabilityBoundingSet=CAP_SET_UID", []),
      ("User=a\nCapabilityBoundingSet=CAP_SET_UID", ["SY014 warning"]),
      ("NoNewPrivileges=yes\nCapabilityBoundingSet=CAP_SET_UID", ["SY014 warning"]),
      ("Restart=always\nRestartSec=10\nStartLimitIntervalSec=0", []),
      ("Restart=always\nRestartSec=10\nStartLimitIntervalSec=300", ["SY004 warning"]),
      ("Restart=always\nStartLimitIntervalSec=0", ["SY004 warning"]),
      ("RestartSec=10\nStartLimitIntervalSec=0", ["SY004 warning"]),
      ("StartLimitBurst=0\nStartLimitIntervalSec=0", []),
      ("LimitNOFILE=9\nLimitNOFILESoft=9", []), ("LimitNOFILE=9\nLimitNOFILESoft=5", ["SY001 warning"]),
    ] as [(String, [String])])
  func `an ignored line is a note if the unit does the same without it`(lines: String, found: [String]) {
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

  @Test(arguments: [("a", []), ("b", ["SY013 warning"])])
  func `a timer starts the service of its own name anyway`(name: String, found: [String]) {
    let timer = "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=\(name)" + Self.install
    #expect(codes(timer + "# a.service\n[Service]\nExecStart=/bin/a\n") == found)
  }

  @Test(arguments: [("a_socket", false), ("a", true)])
  func `a source that calls itself a socket is installed as one`(name: String, isWrong: Bool) {
    let text = "# \(name).service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
    #expect(codes(text).isEmpty != isWrong)
    #expect(codes(text, .standard.amongOthers).contains("SY002 error"))
  }

  @Test(arguments: [("a.override", []), ("a", ["SE017 warning"])])
  func `a drop-in adds to the lists of its unit`(name: String, found: [String]) {
    let lines = "User=a\nAmbientCapabilities=CAP_NET_RAW CAP_CHOWN\nCapabilityBoundingSet=CAP_CHOWN"
    #expect(codes("# \(name).service\n" + service(lines)) == found)
  }

  @Test(arguments: [
    ("Type=dbus", "EX013 error"), ("ExecStart=\nExecStart=/usr/bin/docker run -d app", "EX010 error"),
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

  @Test func `a file that resets a command completes another`() {
    #expect(codes("[Service]\nExecStartPre=" + Self.install) == [])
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
      ("ExecStartPre=/bin/rm -f @dir@/*.pid", ["EX021 warning"]), ("ExecStartPre=/bin/rm @dir@/*.pid", []),
      ("Environment=DB=postgres://{{ user }}:{{ pass }}@db/a", ["SE002 warning"]),
      ("Environment=DB=postgres://{{ a | default('b:c') }}@db/a", []),
      ("Environment=PASSWORD={{ password_hash }}", []),
    ] as [(String, [String])])
  func `a template's commands are judged by the words that the build keeps`(line: String, found: [String]) {
    #expect(codes(service(line), isTemplate: true) == found)
  }

  @Test(
    arguments: [
      ("Environment=PASSWORD=admin", "SE003"), ("ExecStartPre=/bin/a --password admin", "SE001"),
      ("MemoryLimit=1G", "SY020"), ("Environment=PATH=/usr/bin:~/bin", "EN005"),
      ("ExecStop=/bin/b 1 # red", "SY006"), ("UMask=0000", "SE014"),
      (".include /lib/systemd/system/b.service", "SY011"), ("EOF", "SY011"), ("```", "SY011"),
      ("Environment=API_KEY=REDACTED", "SE003"), ("Environment=URL=db://app:***@db/app", "SE002"),
      ("ExecStartPre=/bin/rm -rf /run/a.lock || true", "EX005"), ("PrivateTmp=\"no\"", "SY013"),
    ])
  func `a line that may be harmless in sources is a warning once installed`(line: String, code: String) {
    #expect(codes(service(line)) == [])
    #expect(codes(service(line), .standard.amongOthers) == [code + " warning"])
  }

  @Test(
    arguments: [
      ("one\ntwo\n\n# a\nthree", ["SY011 warning"]), ("Environment=PATH=/opt/bin:/usr/bin:$PATH", []),
      ("Restart=once", []), ("Restart=sometimes", ["SY013 warning"]), ("LimitCPU=25%", ["SY013 warning"]),
      ("SystemCallFilter=~@clock ~@debug ~@mount", ["SY014 warning"]),
      ("Type=oneshot\nWatchdogSec=30", ["LC013 warning"]),
      ("Type=oneshot\nWatchdogSec=30\nTimeoutSec=60", []),
      ("ExecStartPre=/usr/bin/autossh -i ~/.ssh/key a", []), ("ExecStartPre=/bin/cat ~/a", ["EX005 warning"]),
      ("ExecStartPre=/bin/mkdir -p /run/a || true", ["EX005 warning"]),
      ("PrivateDevices=no # for the TPM", []),
      ("PrivateDevices=yes\nPrivateDevices=no # for the TPM", ["SY006 warning"]),
      ("DynamicUser=yes\nPrivateTmp=no # shared", ["SY006 warning"]),
      ("User=root # for port 80", ["SY006 warning"]), ("---\n  --port 80", ["SY011 warning"]),
      ("Restart=always # NEVER less than <5> times", ["SY006 warning"]),
      ("TimeoutSec=5 ; at most", ["SY006 warning"]),
      ("ExecStop=/usr/bin/docker run -e A_TOKEN=admin -e B_TOKEN=${B} -e C_TOKEN=${C} a", ["SE001 warning"]),
      ("Environment=\u{2019}OPTS=-a -b\u{2019}", ["SY029 warning"]),
      ("Environment=A-B=1 # why", ["EN004 warning", "SY006 warning"]),
      ("Restart=sometimes\nNice=5 # why", ["SY013 warning", "SY006 warning"]),
      ("[Unit]\nNice=0", []), ("[Unit]\nNice=5", ["SY003 warning"]),
    ] as [(String, [String])])
  func `a mistake is one warning, if it changes what the unit does`(lines: String, found: [String]) {
    #expect(codes(service(lines)) == found)
  }

  @Test(arguments: [("", ["EX031 warning"]), ("User=%i", [])])
  func `killall in a template hits the other instances of its user`(line: String, found: [String]) {
    #expect(codes("# a@.service\n" + service("ExecStopPost=/usr/bin/killall a\n" + line)) == found)
  }

  @Test(arguments: [("", ["IN006 warning"]), ("# a.timer\n[Timer]\nOnCalendar=daily\n", [])])
  func `a timer's service needs no valid WantedBy`(timer: String, found: [String]) {
    #expect(codes("# a.service\n" + service("Type=oneshot") + timer, .user.forDirectory(.sources)) == found)
  }

  @Test(arguments: [("ExecStop=/bin/b", []), ("", ["IN014 warning"])])
  func `a service that the shutdown stops may do its work then`(line: String, found: [String]) {
    #expect(codes(service(line) + "WantedBy=halt.target reboot.target\n") == found)
  }

  @Test(arguments: [("", []), ("[Install]\nWantedBy=default.target\n", ["GR003 error"])])
  func `the graphical session starts after a user's timers, unless the login pulls it in`(
    install: String, found: [String]
  ) {
    let timer = "# a.timer\n[Unit]\nAfter=graphical-session.target\n[Timer]\nOnCalendar=daily\n[Install]\n"
    let session = "# session.target\n[Unit]\nBindsTo=graphical-session.target\n" + install
    let job = "# a.service\n[Service]\nExecStart=/bin/a\n"
    #expect(
      codes(timer + "WantedBy=graphical-session.target\n" + job + session, .user.forDirectory(.sources))
        == found)
  }

  @Test(arguments: [("[Service]\nUser=a" + install, ["EX008 warning"]), (install + "[Service]\nUser=a", [])])
  func `a script may append the command to a file that ends with its section`(text: String, found: [String]) {
    #expect(codes(text) == found)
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

  @Test(arguments: [(true, []), (false, ["GR010 error"])])
  func `a template may be installed with other separators in its name`(isTemplate: Bool, found: [String]) {
    let text =
      "# a.service\n" + service(unit: "Requires=web_cron.service") + "# web.cron.service\n" + service()
    #expect(codes(text, isTemplate: isTemplate) == found)
  }

  @Test(
    arguments: ["After=network.target@more@", "Wants=a@suffix@ b.service", "Requires=a-@kind@.service@x@"],
    [true, false])
  func `a build may fill in a place that follows a name`(line: String, isTemplate: Bool) {
    #expect(codes(service(unit: line), isTemplate: isTemplate) == [])
  }

  @Test(arguments: [("worker", []), ("web", ["GR011 warning"])])
  func `a unit loses nothing by misspelling its own name`(name: String, found: [String]) {
    let text = "# \(name).service\n" + service(unit: "Wants=wroker.service")
    #expect(codes(name == "worker" ? text : text + "# worker.service\n" + service()) == found)
  }

  @Test(arguments: ["#more#", "((more))", "[more]", "^more^", "::more::"])
  func `a template may have marks of its own`(place: String) {
    let text = service(unit: "After=network.target" + place)
    #expect(codes(text, isTemplate: true) == [])
    #expect(codes(text, .standard.amongOthers) == ["GR013 error"])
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
  func `a warning is a note where the unit shows that no harm is done`(
    code: String, name: String, text: String, harmless: String, harmful: String
  ) {
    for word in [harmless, harmful] {
      let found = codes("# \(name)\n\(text)".replacing("%", with: word), .standard.amongOthers)
      #expect(found.contains(code + " warning") == (word == harmful), "\(word)")
    }
  }

  @Test(arguments: [("", ["EX007 warning"]), ("ExecStop=/bin/web-dns stop\n", [])] as [(String, [String])])
  func `a drop-in may add a pair of steps`(stop: String, found: [String]) {
    #expect(codes("# web.service.d/a.conf\n[Service]\nExecStart=/bin/web-dns start\n" + stop) == found)
  }

  @Test(arguments: [("muti-user", ["IN006 error"]), ("multi-node", [])] as [(String, [String])])
  func `a slip in the target that starts a unit is an error`(target: String, found: [String]) {
    #expect(codes(service().replacing("multi-user", with: target)) == found)
  }

  @Test func `a cycle that needs a timer and its service enabled is no error in a project`() {
    let timer =
      "# a.timer\n[Unit]\nAfter=multi-user.target\n[Timer]\nOnBootSec=1min\n[Install]\nWantedBy=timers.target\n"
    let both = timer + "# a.service\n" + service()
    #expect(codes(both) == [])
    #expect(codes(both, .standard).contains("GR004 error"))
    #expect(codes(both + "Also=a.timer\n") == ["GR004 error"])
    #expect(codes(timer + "# a.service\n" + service(unit: "Wants=a.timer")) == ["GR004 error"])
  }

  @Test func `a target may stand for one run of a service`() {
    let text =
      "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/a\n# a.target\n[Unit]\nBindsTo=a.service\nAfter=a.service"
    #expect(codes(text) == [])
    #expect(codes(text + Self.install) == ["GR032 error"])
  }

  @Test func `a value with a comment is a warning of its own if SY006 is off`() {
    var settings = LintSettings()
    settings.ignored = ["SY006"]
    let found = UnitLint.run(
      LintTarget(LintHarness.entries(service("Restart=always # keep it up"))), settings,
      stock: .standard.forDirectory(.sources))
    #expect(found.sorted.filter { $0.severity > .note }.map(\.code) == [Code("SY013")])
  }

  @Test(arguments: [
    ("k3s --token K10a::b", "warning", "with `systemctl show`"),
    ("k3s --token ${A}", "note", "in the process list"),
    ("mysqldump --password=${A}", "warning", "in the process list"),
    ("a --token ${A}", "warning", "in the process list"),
  ])
  func `a program that overwrites its arguments hides only what the unit does not show`(
    command: String, severity: String, place: String
  ) throws {
    let found = UnitLint.run(LintTarget(LintHarness.entries(service("ExecStartPre=/bin/" + command))))
    let finding = try #require(found.sorted.first { $0.code == Code("SE001") })
    #expect(finding.severity.rawValue == severity)
    #expect(finding.message.hasSuffix(place))
  }

  @Test(arguments: [("/home/__USER__/b", "warning"), ("/bin/b", "error")])
  func `a script that edits start commands may choose one`(program: String, severity: String) {
    #expect(codes(service("ExecStart=" + program)) == ["EX006 " + severity])
  }

  @Test func `an installed unit has a warning for the comment and one for the value`() {
    #expect(
      codes(service("Restart=always # why"), .standard.amongOthers) == ["SY013 warning", "SY006 warning"])
  }
}
