import Bundles
import Digests
import Encodings
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// What the installer does when nothing goes wrong, and when the node is not fit.
@Suite struct InstallTests {
  @Test(.requires(.openSSL)) func aReleaseIsInstalledUpgradedAndTakenBack() throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      #expect(demo.run("verify", releases[0]).status == 0)
      let checked = demo.run("check", releases[0], "--secrets", demo.secrets)
      #expect(checked.status == 0, "\(checked.errors)")
      let calls = LabCalls()
      let installed = demo.run("install", releases[0], "--secrets", demo.secrets, calls: calls)
      try #require(installed.status == 0, "\(installed.errors)")
      #expect(
        calls.programs.filter { !$0.contains("show") } == [
          ["systemctl", "--root=\(demo.root)", "daemon-reload"],
          ["systemctl", "--root=\(demo.root)", "restart", "--no-block", "demo.service"],
        ])
      // Twice: it lives on.
      #expect(calls.programs.drop { !$0.contains("restart") }.count { $0.contains("show") } == 2)
      let content = try content(demo, "opt/demo/data/4")
      #expect(content == Array(String(repeating: "4 ", count: 1200).utf8))
      #expect(try self.content(demo, "opt/demo/secrets/key") == Demo.secret)
      #expect(demo.run("attest").status == 0)
      try nothingIsWritten(demo) {
        #expect(demo.run("install", releases[0], "--secrets", demo.secrets).status == 0)
      }
      let plan = demo.run("plan", releases[1])
      #expect(plan.output.contains("add /opt/demo/more/deep/new\n"))
      #expect(plan.output.contains("remove /opt/demo/data/0\n"))
      #expect(plan.output.contains("change /opt/demo/demo.env\n"))
      // Without --secrets the active release's are kept.
      let upgraded = demo.run("install", releases[1])
      try #require(upgraded.status == 0, "\(upgraded.errors)")
      #expect(try self.content(demo, "opt/demo/secrets/key") == Demo.secret)
      #expect(try HostFile.status(demo.root + "/opt/demo/data/0") == nil)
      #expect(demo.run("install", releases[0]).status == 16)
      #expect(demo.run("rollback").status == 0)
      #expect(demo.run("attest").status == 0)
      #expect(demo.run("status", "--json").output.contains("\"sequence\":1,"))
      #expect(try self.content(demo, "opt/demo/demo.env") == Array("PORT=8010\n".utf8))
      #expect(demo.run("install", releases[1]).status == 0)
    }
  }

  @Test(.requires(.openSSL)) func foldersThatServicesWriteToAreMadeBeforeTheyStart() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.add("etc/tmpfiles.d/demo.conf", "d /opt/demo/state 0750 root root -\n")
      let bundle = try demo.write(draft.bytes(demo.signer), "with-state")
      let calls = LabCalls()
      let installed = demo.run("install", bundle, "--secrets", demo.secrets, calls: calls)
      try #require(installed.status == 0, "\(installed.errors)")
      let made = calls.programs.firstIndex {
        $0 == ["systemd-tmpfiles", "--create", "--root=\(demo.root)", "/etc/tmpfiles.d/demo.conf"]
      }
      let started = calls.programs.firstIndex { $0.contains("restart") }
      #expect(try #require(made) < #require(started))
    }
  }

  @Test(.requires(.openSSL)) func aReleaseThatLivesForAMomentIsTakenBack() throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      #expect(demo.run("install", releases[0], "--secrets", demo.secrets).status == 0)
      let calls = LabCalls()
      var asked = 0
      calls.answer = { [unowned calls] words in
        guard words.contains("is-active") else { return NodeRun(status: 0, output: []) }
        if calls.programs.contains(where: { $0.contains("restart") }) { asked += 1 }
        return asked == 2
          ? NodeRun(status: 3, output: Array("failed\n".utf8))
          : NodeRun(status: 0, output: Array("active\n".utf8))
      }
      #expect(demo.run("install", releases[1], calls: calls).status == 40)
    }
  }

  @Test(.requires(.openSSL)) func oneInstallerIsAtWork() throws {
    try Demo.with { demo in
      let release = try demo.releases()[0]
      let calls = LabCalls()
      calls.isBusy = true
      #expect(
        demo.run("install", release, "--secrets", demo.secrets, "--no-start", calls: calls).status == 32)
      #expect(demo.run("attest").status == 29)
    }
  }

  @Test(.requires(.openSSL)) func whatOnlyLooksWritesNothing() throws {
    try Demo.with { demo in
      let release = try demo.releases()[0]
      try nothingIsWritten(demo) {
        for verb in ["verify", "check", "plan"] { _ = demo.run(verb, release, "--secrets", demo.secrets) }
        for verb in ["status", "attest"] { _ = demo.run(verb) }
      }
    }
  }

  @Test(.requires(.openSSL)) func aReleaseThatDoesNotLiveIsTakenBack() throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      #expect(demo.run("install", releases[0], "--secrets", demo.secrets).status == 0)
      let before = try Demo.snapshot(demo.root)
      let calls = LabCalls()
      var asked = 0
      calls.answer = { [unowned calls] words in
        guard words.contains("is-active") else { return NodeRun(status: 0, output: []) }
        if calls.programs.contains(where: { $0.contains("restart") }) { asked += 1 }
        return asked == 1
          ? NodeRun(status: 3, output: Array("failed\n".utf8))
          : NodeRun(status: 0, output: Array("active\n".utf8))
      }
      #expect(demo.run("install", releases[1], calls: calls).status == 40)
      #expect(try Demo.snapshot(demo.root) == before)
      let deaf = LabCalls()
      deaf.answer = { _ in NodeRun(status: 1, output: []) }
      #expect(demo.run("install", releases[1], calls: deaf).status == 41)
      #expect(try Demo.snapshot(demo.root) == before)
    }
  }

  @Test(.requires(.openSSL)) func handEditsAreFound() throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      #expect(demo.run("install", releases[0], "--secrets", demo.secrets, "--no-start").status == 0)
      let link = demo.root + "/opt/demo/demo.env"
      try #require(try HostProgram.run(["rm", link]).status == 0)
      try HostFile.write(Array("PORT=1\n".utf8), to: link, mode: 0o644)
      let attested = demo.run("attest")
      #expect(attested.status == 29 && attested.errors.contains("[ND041]: /opt/demo/demo.env: not the link"))
      #expect(demo.run("install", releases[1], "--no-start").status == 29)
      let skipped = demo.run(
        "install", releases[1], "--no-start", "--skip", "ND041")
      #expect(skipped.status == 50, "\(skipped.errors)")
      #expect(demo.run("attest").status == 0)
      #expect(
        try HostFile.read(link + ".before-imagegen", limit: 100) == Array("PORT=1\n".utf8))
    }
  }

  /// One change to the node or to the bundle, the rule that sees it, and the exit status.
  static let unfit: [(String, Int32, @Sendable (Demo, inout BundleDraft) throws -> Void)] = [
    ("ND005", 20, { demo, _ in try put(demo, "etc/hostname", "homer\n") }),
    ("ND005", 20, { demo, _ in try put(demo, "etc/imagegen/node", "other/magnus\n") }),
    ("ND006", 20, { _, draft in draft.manifest.target.architecture = "aarch64" }),
    ("ND007", 20, { demo, _ in try put(demo, "etc/os-release", "ID=debian\nVERSION_ID=11\n") }),
    ("ND008", 21, { _, draft in draft.add("opt/demo/x", "#!/usr/bin/none\n", .program, mode: 0o755) }),
    (
      "ND008", 21,
      { _, draft in draft.add("opt/demo/x", "\u{7F}ELF and nothing more", .program, mode: 0o755) }
    ),
    ("ND012", 22, { _, draft in draft.manifest.commands = ["curl"] }),
    ("ND013", 22, { _, draft in draft.manifest.users = [BundleManifest.User(name: "ghost", isMade: false)] }),
    ("ND013", 22, { _, draft in draft.manifest.files[3].owner = "ghost" }),
    (
      "ND015", 23,
      { _, draft in draft.manifest.spaces = [BundleManifest.Space(path: "var/lib/demo", bytes: 1 << 60)] }
    ),
    ("ND020", 25, { _, draft in addUnit("-x.service", "", &draft) }),
    ("ND021", 25, { _, draft in addUnit("x.service", "Requires=gone.service\n", &draft) }),
    ("ND022", 25, { _, draft in addUnit("ssh.service", "", &draft) }),
    ("ND022", 25, { _, draft in addUnit("ssh.service.d/x.conf", "", &draft) }),
    (
      "ND023", 25,
      { demo, draft in
        addUnit("x.service", "", &draft)
        try HostFile.link(demo.root + "/etc/systemd/system/x.service", to: "/dev/null")
      }
    ),
    ("ND024", 25, { _, draft in addUnit("x.service", "ExecStart=/opt/demo/none\n", &draft) }),
    ("ND024", 25, { _, draft in addUnit("x.service", "ExecStart=/tmp/sh\n", &draft) }),
    ("ND025", 25, { _, draft in addUnit("x.service", "EnvironmentFile=/etc/none\n", &draft) }),
    ("ND026", 25, { _, draft in addUnit("x.service", "ExecStart=/bin/sh ${NOWHERE}\n", &draft) }),
    ("ND026", 25, { _, draft in addUnit("x.service", "ExecStart=/bin/sh ${EXIT_CODE}\n", &draft) }),
    ("ND027", 25, { _, draft in addUnit("x.service", "User=ghost\n", &draft) }),
    ("ND028", 25, { _, draft in addUnit("x.service", "Environment=LD_PRELOAD=/opt/demo/x.so\n", &draft) }),
    ("ND029", 26, { _, draft in draft.manifest.secrets[0].fingerprint = .zero }),
    (
      "ND040", 29,
      { demo, draft in
        draft.add("opt/foreign", "x")
        try put(demo, "opt/foreign", "mine\n")
      }
    ),
    ("ND042", 12, { _, draft in draft.add("etc/imagegen/current", "x") }),
    ("ND043", 29, { _, draft in draft.add("opt/demo/e.env", "IP=<MAGNUS_PUBLIC_IP>\n", .environment) }),
    ("ND043", 29, { _, draft in draft.add("opt/demo/license.env", "KEY=<LICENSE_KEY>\n", .environment) }),
    ("ND043", 29, { _, draft in draft.add("opt/demo/c.xml", "<HOST><PUBLIC_IP></HOST>\n", .configuration) }),
    ("ND043", 29, { demo, _ in try HostFile.removeTree(demo.secrets + "/opt/demo/secrets/key") }),
  ]

  @Test(.requires(.openSSL), arguments: unfit.indices)
  func aNodeThatIsNotFitIsToldWhy(index: Int) throws {
    let (rule, status, spoil) = Self.unfit[index]
    try Demo.with { demo in
      var draft = Demo.draft(1)
      try spoil(demo, &draft)
      let bundle = try demo.write(draft.bytes(demo.signer), "spoilt")
      try nothingIsWritten(demo) {
        let outcome = demo.run("check", bundle, "--secrets", demo.secrets)
        #expect(outcome.status == status, "\(rule): \(outcome.errors)")
        #expect(outcome.errors.contains("refused[\(rule)]"), "\(rule): \(outcome.errors)")
      }
    }
  }

  /// A loss of power may keep a file's name and lose what is in it.
  @Test(.requires(.openSSL), arguments: ["", "{"])
  func aReleaseThatIsOnlyNamesIsUndone(manifest: String) throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      #expect(demo.run("install", releases[0], "--secrets", demo.secrets, "--no-start").status == 0)
      let before = try Demo.snapshot(demo.root)
      let calls = LinuxCalls()
      let root = calls.openNamed(demo.root, isFolder: true)
      defer { _ = calls.close(root) }
      let log = TransactionLog(NodeTree(calls: calls, root: root))
      try log.begin([.begin(oldID: demo.digests[0], newID: demo.digests[1], stagesRelease: true)])
      for folder in [NodePaths.set(demo.digests[1]), NodePaths.release(demo.digests[1])] {
        try HostFile.makeDirectories(demo.root + "/" + folder, mode: 0o755)
      }
      let path = demo.root + "/" + NodePaths.set(demo.digests[1]) + "/manifest.json"
      try HostFile.write(Array(manifest.utf8), to: path, mode: 0o644)
      #expect(demo.run("recover").status == 33)
      #expect(try Demo.snapshot(demo.root) == before)
      #expect(demo.run("attest").status == 0)
    }
  }

  /// A real program and the real C library: fit as they are, and not where the program wants what nobody has.
  @Test(.requires(.openSSL)) func versionsOfSymbolsAreThere() throws {
    try Demo.with { demo in
      for path in ["lib64/ld-linux-x86-64.so.2", "lib/x86_64-linux-gnu/libc.so.6"] {
        try HostFile.makeDirectories(demo.root + "/" + NodePaths.parent(of: path), mode: 0o755)
        try #require(try HostProgram.run(["cp", "-L", "/" + path, demo.root + "/" + path]).status == 0)
      }
      let program = try HostFile.read("/bin/true", limit: 1 << 24)
      for (wanted, given, status) in [("GLIBC_2.34", "GLIBC_2.34", 0), ("GLIBC_2.34", "GLIBC_9.99", 21)] {
        var bytes = program
        let names = Array(wanted.utf8) + [0]
        let start = try #require(
          bytes.indices.first { bytes[$0...].starts(with: names) }, "\(wanted) is not in /bin/true")
        bytes.replaceSubrange(start..<(start + wanted.utf8.count), with: Array(given.utf8))
        var draft = Demo.draft(1)
        draft.add("opt/demo/true", bytes, .program, mode: 0o755)
        let bundle = try demo.write(draft.bytes(demo.signer), "versions")
        let checked = demo.run("check", bundle, "--secrets", demo.secrets)
        #expect(checked.status == status, "\(checked.errors)")
        #expect(checked.errors.contains("refused[ND010]") == (status != 0), "\(checked.errors)")
      }
    }
  }

  @Test(.requires(.openSSL)) func certificatesAreOfTheirTime() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.secrets.append(
        BundleManifest.Secret(
          path: "opt/demo/tls/ca.crt", mode: 0o644, owner: "root", isPrivate: false, fingerprint: nil))
      let bundle = try demo.write(draft.bytes(demo.signer), "certificate")
      try HostFile.makeDirectories(demo.secrets + "/opt/demo/tls", mode: 0o755)
      let key = demo.folder + "/tls.key"
      // The laboratory's clock says January 2027.
      for (days, status) in [(3650, 0), (1, 26)] {
        let made = try HostProgram.run([
          "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", key, "-subj", "/CN=demo",
          "-days",
          "\(days)", "-out", demo.secrets + "/opt/demo/tls/ca.crt",
        ])
        try #require(made.status == 0)
        let checked = demo.run("check", bundle, "--secrets", demo.secrets)
        #expect(checked.status == status, "\(checked.errors)")
        #expect(checked.errors.contains("refused[ND032]") == (status != 0), "\(checked.errors)")
      }
    }
  }

  @Test(arguments: [
    ("10.0.0.1", true), ("10.0.0.2", false), ("10.0.0.255", false), ("0.0.0.0", true), ("::", true),
    ("fd00::2", true), ("fd00:0:0:0:0:0:0:2", true), ("FD00::0002", true), ("fd00::3", false),
    ("fd00:::2", false),
    ("fd00::2::", false), ("fd00:0:0:0:0:0:0:0:2", false), ("", false), ("x", false),
  ]) func addressesOfTheMachineAreKnown(address: String, isOwn: Bool) {
    let routes = """
           |-- 10.0.0.0
              /24 link UNICAST
           |-- 10.0.0.1
              /32 host LOCAL
           |-- 10.0.0.255
              /32 link BROADCAST

      """
    let interfaces = "fd000000000000000000000000000002 04 40 00 82     eth0\nfd00 04\n"
    let own = MachineAddresses(routes: Array(routes.utf8), interfaces: Array(interfaces.utf8))
    #expect(own.contains(address) == isOwn)
  }

  @Test(arguments: [
    [], ["fly"], ["verify"], ["install", "a", "b"], ["status", "--wings"], ["status", "--json=1"],
    ["check", "x", "--skip", "ND001"], ["check", "x", "--allow-downgrade", "-1"], ["--root"],
  ]) func wrongLinesAreTwo(words: [String]) {
    var said: [UInt8] = []
    #expect(InstallerProgram.run(words, calls: LabCalls()) { bytes, _ in said += bytes } == 2)
    #expect(!said.isEmpty)
  }

  @Test(.requires(.openSSL)) func linesOfALogAreJSON() throws {
    try Demo.with { demo in
      let outcome = demo.run("verify", demo.folder + "/no\u{1B}ne", "--json")
      #expect(outcome.status == 10)
      let value = try JSONReader.parse(Array(outcome.errors.utf8.dropLast()))
      #expect(value["level"]?.text == "ERROR" && value["operation"]?.text == "verify")
      #expect(value["timestamp"]?.text == "2027-01-15T08:00:00+00:00")
      #expect(value["message"]?.text?.contains("no?ne") == true)
    }
  }

  @Test(arguments: [
    ("root:x:0:0::/:/bin/sh\na:x:7:8::/:/x\n", "a:x:9:\n", "a", 7, 8),
    ("a:x:7:8::/:/x\na:x:1:1::/:/x\n", "", "a", 7, 8), ("a:x:7:8::/:/x", "#a:x:1:\n", "a", 7, 8),
    ("a:x:-7:8::/:/x\n", "", "a", -1, -1), ("a:x:7:8::/\n", "", "a", -1, -1), ("", "", "root", 0, 0),
  ]) func accountsAreRead(passwd: String, group: String, name: String, user: Int, number: Int) {
    let owner = Accounts(passwd: Array(passwd.utf8), group: Array(group.utf8)).owner(named: name)
    #expect(owner.map { Int($0.user) } ?? -1 == user && owner.map { Int($0.group) } ?? -1 == number)
  }

  private static func put(_ demo: Demo, _ path: String, _ text: String) throws {
    _ = try HostProgram.run(["rm", "-f", demo.root + "/" + path])
    try HostFile.write(Array(text.utf8), to: demo.root + "/" + path, mode: 0o644)
  }

  private static func addUnit(_ name: String, _ text: String, _ draft: inout BundleDraft) {
    draft.add("etc/systemd/system/" + name, "[Service]\n" + text, .unit)
  }

  private func nothingIsWritten(_ demo: Demo, _ body: () throws -> Void) throws {
    let before = try Demo.snapshot(demo.root)
    try body()
    #expect(try Demo.snapshot(demo.root) == before)
  }

  /// A file as the node sees it: links begin at its root.
  private func content(_ demo: Demo, _ path: String) throws -> [UInt8] {
    let calls = LinuxCalls()
    let root = calls.openNamed(demo.root, isFolder: true)
    defer { _ = calls.close(root) }
    let tree = NodeTree(calls: calls, root: root)
    let resolved = try #require(try tree.resolved(path))
    return try #require(try tree.read(resolved, limit: 1 << 20))
  }
}
