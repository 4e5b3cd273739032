import Diagnostics
import Testing
import UnitGraphs

@testable import UnitLint

/// What is said of units whose packages are not at hand.
@Suite struct SurroundingsTests {
  private static let service = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"

  private func codes(_ text: String, _ stock: StockKnowledge = .standard.amongOthers) -> [String] {
    UnitLint.run(LintTarget(LintHarness.entries(text)), stock: stock).sorted.filter { $0.severity > .note }
      .map { "\($0.code) \($0.severity.rawValue)" }
  }

  @Test(arguments: ["Requires", "BindsTo", "Wants"])
  func `a unit of another package is no mistake, in a whole system it is missing`(key: String) {
    let text = "[Unit]\n\(key)=docker.service\nAfter=docker.service\n" + Self.service
    #expect(codes(text) == [])
    if key != "Wants" { #expect(codes(text, .standard) == ["GR010 error"]) }
    #expect(codes(text, .none).contains("GR010 error") == (key != "Wants"))
  }

  @Test func `a name that is nearly a unit's own is a mistake everywhere`() {
    let text =
      "# a.service\n[Unit]\nRequires=databse.service\nAfter=databse.service\n\(Self.service)"
      + "# database.service\n\(Self.service)"
    #expect(codes(text) == ["GR010 error"])
  }

  @Test(arguments: [
    ("mongod", "mongos"), ("ssh", "sshd"), ("rsyslog", "syslog"), ("node1", "node2"),
    ("postgres", "postgresql"),
    ("container", "containerd"), ("app-a", "app-b"), ("nfs-server", "nfs-servers"),
  ])
  func `names that differ on purpose are two units`(one: String, other: String) {
    for (name, own) in [(one, other), (other, one)] {
      let text = "# \(own).service\n[Unit]\nRequires=\(name).service\nAfter=\(name).service\n\(Self.service)"
      #expect(codes(text) == [], "\(name), \(own)")
    }
  }

  @Test func `drop-ins alone bring no default dependencies`() {
    let text = """
      # hi.service
      [Unit]
      Wants=splash-start.service
      After=splash-start.service
      \(Self.service)
      # splash-start.service.d/x.conf
      [Unit]
      Before=sysinit.target
      [Service]
      ExecStartPre=-/bin/true
      """
    #expect(codes(text) == [])
  }

  @Test(arguments: [
    ("docker", "/usr/bin/dockerd --bip=10.9.0.1/16", true), ("step", "/bin/touch /run/done", false),
  ])
  func `a drop-in that runs the daemon again was meant to replace its command`(
    name: String, command: String, isWrong: Bool
  ) {
    let text = "# \(name).service.d/x.conf\n[Service]\nExecStart=\(command)\n"
    #expect(codes(text) == (isWrong ? ["EX064 warning"] : []))
    #expect(codes(text.replacing("ExecStart=", with: "ExecStart=\nExecStart=")) == [])
  }

  @Test func `a cycle that defaults close has a place`() throws {
    let text = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=local-fs-pre.target\n"
    let found = UnitLint.run(LintTarget(LintHarness.entries(text)), stock: .standard.amongOthers).sorted
    let cycle = try #require(found.first { $0.code.description == "GR003" })
    let start = try #require(cycle.span).start
    #expect(
      String(decoding: text.utf8.dropFirst(Int(start)), as: UTF8.self) == "WantedBy=local-fs-pre.target\n")
    #expect(try !#require(cycle.help).contains("from sysinit.target"))
  }

  @Test(arguments: ["@bindir@", "{{ bindir }}", "{bindir}", "{BIN_DIR}", "#BINDIR#"])
  func `what a build fills in is not judged`(place: String) {
    let text =
      "[Unit]\nRequires=\(place)\n[Service]\nExecStart=\(place)/a\nUMask=\(place)\n[Install]\nWantedBy=\(place)\n"
    #expect(codes(text) == [])
    #expect(codes(text.replacing(place, with: "x y@z@")).contains("SY013 error"))
  }

  /// Orders that a host cannot keep, though no unit at hand starts the targets.
  @Test(arguments: [
    ("network-online.target", "network.target"), ("network.target", "network-pre.target"),
    ("remote-fs.target", "remote-fs-pre.target"), ("network-online.target", "network-pre.target"),
  ])
  func `an order against that of the boot is a cycle`(after: String, before: String) {
    let text = "[Unit]\nWants=\(after)\nAfter=\(after)\nBefore=\(before)\n" + Self.service
    // Only the client of a network file system starts remote-fs-pre.target.
    let cycle = before == "remote-fs-pre.target" ? "GR002 warning" : "GR002 error"
    #expect(codes(text) == [cycle] + (before == "network-pre.target" ? ["GR050 warning"] : []))
    #expect(codes(text.replacing("Before=\(before)\n", with: "")) == [])
  }

  @Test func `what a path or a timer starts is in no cycle of the boot`() {
    for (late, found) in [
      ("systemd-ask-password-wall.service", ["GR058 warning"]), ("systemd-tmpfiles-clean.service", []),
    ] {
      let socket = "[Socket]\nListenStream=/run/a\n[Install]\nWantedBy=sockets.target\n"
      let text = "# a.socket\n[Unit]\nAfter=\(late)\n\(socket)# a.service\n[Service]\nExecStart=/bin/true\n"
      #expect(codes(text) == found, "\(late)")
    }
  }

  @Test func `a service before one of the early boot is a cycle`() {
    #expect(codes("[Unit]\nBefore=systemd-resolved.service\n" + Self.service) == ["GR003 error"])
    let early = "[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=systemd-resolved.service\n"
    #expect(codes(early + Self.service) == [])
  }

  @Test func `users' units are judged by the manager of a user`() {
    let text =
      "[Unit]\nRequires=multi-user.target\nAfter=multi-user.target network-online.target\n" + Self.service
    let user = StockKnowledge.user.amongOthers
    #expect(codes(text, user) == ["GR010 error", "IN006 error"])
    let right =
      "[Unit]\nRequires=pipewire.service dbus.socket\nAfter=pipewire.service dbus.socket graphical-session.target\n"
      + "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=default.target\n"
    #expect(codes(right, user) == [])
  }

  @Test func `two units of which one is enabled are a choice`() {
    let text =
      "# a.service\n[Unit]\nConflicts=b.service\n\(Self.service)# b.service\n[Unit]\nConflicts=a.service\n\(Self.service)"
    #expect(codes(text) == [])
    #expect(codes(text, .standard).contains("GR031 warning"))
  }

  @Test(arguments: [
    ("rpcbind.service", "rpcbind.target", []), ("NetworkManager.service", "network-online.target", []),
    ("postgresql.service", "network.target", ["GR020 warning"]),
    ("rpcbind.service", "network.target", ["GR020 warning"]),
  ])
  func `whoever starts after a target starts after those who provide it`(
    required: String, target: String, found: [String]
  ) {
    let text = "[Unit]\nRequires=\(required)\nWants=\(target)\nAfter=\(target)\n" + Self.service
    #expect(codes(text) == found)
  }

  @Test func `an administrator enables a service or its socket`() {
    let socket =
      "# a.socket\n[Unit]\nConflicts=a.service\n[Socket]\nListenStream=22\nAccept=yes\n[Install]\nWantedBy=sockets.target\n"
      + "# a@.service\n[Service]\nExecStart=/bin/a -i\nStandardInput=socket\n"
    #expect(!codes("\(socket)# a.service\n" + Self.service).contains("GR031 warning"))
    let other = "\(socket)# b.service\n\(Self.service)".replacing("Conflicts=a.", with: "Conflicts=b.")
    #expect(codes(other).contains("GR031 warning"))
  }

  @Test func `a drop-in of an early unit of systemd does not make it wait for the bus`() {
    for name in ["systemd-timesyncd", "systemd-networkd"] {
      #expect(codes("# \(name).service.d/x.conf\n[Unit]\nAfter=a.service\n") == [], "\(name)")
    }
  }

  @Test func `a service that follows an unknown one may wait for the network with it`() {
    let text =
      "[Unit]\nWants=network-online.target\nRequires=docker.service\nAfter=docker.service\n" + Self.service
    #expect(codes(text) == [])
    #expect(codes(text.replacing("Requires=docker.service\n", with: "")) == ["GR025 warning"])
  }

  @Test(arguments: [("/usr/lib/systemd/system/modem.service", []), ("modem.service", ["IN001 warning"])])
  func `a link may lead to a unit of another package`(target: String, found: [String]) {
    let text = "# dbus-org.modem.service -> \(target)\n# a.service\n\(Self.service)"
    #expect(codes(text) == found)
    #expect(codes(text, .standard) == ["IN001 warning"])
  }

  @Test func `services start after sockets`() {
    let text = "[Unit]\nRequires=other.socket\n"
    #expect(codes(text + Self.service) == [])
    let early = "DefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n"
    #expect(codes(text + early + Self.service) == ["GR020 warning"])
  }

  @Test(arguments: [("always", "LC005 warning"), ("on-failure", nil), ("no", nil)])
  func `a service that may end may stay active`(restart: String, found: String?) {
    let text = "[Service]\nExecStart=/bin/a\nRestart=\(restart)\nRemainAfterExit=yes\n"
    #expect(codes(text + "[Install]\nWantedBy=multi-user.target\n") == [found].compactMap(\.self))
  }

  @Test(arguments: [("\n# For mail.\n", []), ("\n", ["SY016 warning"]), ("# For mail.\n", ["SY016 warning"])])
  func `a later value with a paragraph of its own is meant`(between: String, found: [String]) {
    let text = "[Service]\nExecStart=/bin/a\nNoNewPrivileges=yes\n\(between)NoNewPrivileges=no\n"
    #expect(codes(text + "[Install]\nWantedBy=multi-user.target\n") == found)
  }

  @Test(arguments: [
    ("# a.service\n[Unit]\nWants=\n", []),
    (
      "# a.service.d/x.conf\n[Unit]\nRequiresMountsFor=\n# a.service\n[Unit]\nRequiresMountsFor=/a\n",
      ["DR004 warning"]
    ),
    ("# a.service\n[Unit]\nWants=b.service\nWants=\n", ["DR004 warning"]),
    ("# a.service.d/x.conf\n[Unit]\nWants=\n# a.service\n[Unit]\nWants=b.service\n", ["DR004 warning"]),
    ("# a.service.d/x.conf\n[Unit]\nWants=\n# a.service\n[Unit]\nDescription=a\n", []),
  ])
  func `an empty dependency is a mistake where there is something to remove`(text: String, found: [String]) {
    #expect(codes(text + Self.service) == found)
  }

  @Test(arguments: [
    ("ExecStart=/bin/a\n", []), ("ExecStart=/bin/a\nExecStop=/bin/b\n", ["GR037 warning"]),
    ("ExecStart=/bin/a\nStateDirectory=a\n", ["GR037 warning"]),
    ("Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/mount /a\nExecStop=/bin/umount /a\n", []),
  ])
  func `a service that has something to do at its end is stopped at shutdown`(text: String, found: [String]) {
    let unit = "[Unit]\nDefaultDependencies=no\n[Service]\n\(text)[Install]\nWantedBy="
    #expect(codes(unit + "sysinit.target\n") == found)
    #expect(codes(unit + "reboot.target\n") == [])
  }

  /// NixOS has the target of a link of systemd under the link's name.
  @Test func `a second copy of a unit of systemd is none of its own`() {
    let reboot = "[Unit]\nDescription=Reboot\nDefaultDependencies=no\n[Install]\nAlias=ctrl-alt-del.target\n"
    #expect(codes("# reboot.target\n\(reboot)# ctrl-alt-del.target\n\(reboot)", .standard) == [])
  }

  @Test(
    arguments: [
      ("[Service]\nNice=5\n", "EX008 error"),
      ("[Unit]\nWants=network-online.target\n" + service, "GR025 warning"),
      (service.replacing("true", with: "true >/dev/null 2>&1"), "EX005 warning"),
      ("[Unit]\nDescription=On %i\n" + service, "TP001 warning"),
      (service.replacing("true", with: "a ${ARGS}"), "EN002 warning"),
      (service.replacing("/bin", with: "$TOP"), "EX004 error"),
      ("[Service]\nEnvironment=A=${TOP}/a\n" + service, "EN005 warning"),
      ("[Unit]\nAfter=network-online.target\n" + service, "GR024 warning"),
      ("[Service]\nRestart=always\nRestart=no\n" + service, "SY016 warning"),
      ("[Unit]\nAfter=DATABASE\n" + service, "GR013 error"),
    ])
  func `a finding weighs the same with and without other packages`(text: String, found: String) {
    #expect(codes(text) == [found])
    #expect(codes(text, .standard).contains(found))
  }

  @Test(arguments: [
    ("PYTHONPATH", "/opt/a", []), ("PYTHONPATH", "/tmp", ["EN020 warning"]),
    ("LD_LIBRARY_PATH", "/opt/a", ["EN020 warning"]),
  ])
  func `a script may find its modules in its own directory`(name: String, directory: String, found: [String])
  {
    #expect(
      codes("[Service]\nEnvironment=\(name)=.\nWorkingDirectory=\(directory)\n" + Self.service) == found)
  }

  @Test(arguments: [("", ["LC012 warning"]), ("ExecStop=/bin/stop\n", [])])
  func `a stop command may end the processes itself`(line: String, found: [String]) {
    #expect(codes("[Service]\nKillMode=none\n" + line + Self.service) == found)
  }

  @Test func `a missing order after the network is one finding`() {
    #expect(codes("[Unit]\nRequires=network-online.target\n" + Self.service) == ["GR025 warning"])
  }

  @Test func `an order after a socket is one after its service`() {
    let text = "[Unit]\nRequires=other.service\n"
    #expect(codes(text + "After=other.socket\n" + Self.service) == [])
    #expect(codes(text + Self.service) == ["GR020 warning"])
  }

  @Test(arguments: [("-t", []), ("-it", ["EX033 warning"]), ("-t -i", ["EX033 warning"])])
  func `docker refuses a terminal only with an input`(options: String, found: [String]) {
    #expect(codes(Self.service.replacing("true", with: "docker exec \(options) a b")) == found)
  }

  @Test(arguments: ["systemd-tmpfiles-setup-dev-early.service", "systemd-tpm2-setup.service"])
  func `a unit of a later systemd brings no default dependencies`(name: String) {
    let early = "[Unit]\nDefaultDependencies=no\nWants=\(name)\nAfter=\(name)\nBefore=sysinit.target\n"
    #expect(codes(early + Self.service) == [])
  }

  @Test(arguments: [
    ("user-runtime-dir@1000", ["GR058 warning"]), ("user@1000", ["GR058 warning"]),
    ("systemd-machined", ["GR058 warning"]), ("systemd-backlight@a", []),
    ("systemd-logind", ["GR003 error"]),
  ])
  func `what starts on demand closes a cycle only at shutdown`(name: String, found: [String]) {
    let socket =
      "[Unit]\nAfter=\(name).service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
    #expect(codes("# a.socket\n" + socket + "# a.service\n" + Self.service) == found)
  }

  @Test(arguments: [(247, "GR006"), (251, "GR003")])
  func `systemd-resolved starts early only since 251`(version: Int, code: String) {
    var settings = LintSettings()
    (settings.systemdVersion, settings.isVersionGiven) = (version, true)
    let target = LintTarget(LintHarness.entries("[Unit]\nBefore=systemd-resolved.service\n" + Self.service))
    let found = UnitLint.run(target, settings, stock: .standard.amongOthers).diagnostics
    #expect(found.map(\.code.description).filter { $0.hasPrefix("GR00") } == [code])
  }

  @Test(arguments: [
    ("multi-usr", true), ("timer", true), ("Multi-user", true), ("graphic", true), ("multiuser", true),
    ("multi-user", false), ("locker", false), ("multi-node", false), ("app", false),
  ])
  func `a slip in a target of the boot is an error`(name: String, isSlip: Bool) {
    #expect(codes(Self.service.replacing("multi-user", with: name)) == (isSlip ? ["IN006 error"] : []))
  }
}
