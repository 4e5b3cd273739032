import Bundles
import Encodings
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// What a rollout asks of a node: docs/reference/installer.md.
@Suite struct RolloutTests {
  /// The demo's releases with a second service, which has a file and a secret of its own. Only the first one's file differs.
  private func releases(_ demo: Demo) throws -> [String] {
    try (1...2).map { version in
      var draft = Demo.draft(1)
      draft.manifest.version = "0.\(version).0"
      draft.manifest.sequence = version
      draft.manifest.secrets.append(
        BundleManifest.Secret(
          path: "opt/other/key", mode: 0o600, owner: "root", isPrivate: true, fingerprint: nil))
      for file in draft.manifest.files
      where file.path.hasPrefix("opt/demo/data") || file.path == "opt/demo/demo.env" {
        draft.manifest.files.removeAll { $0.path == file.path }
        draft.blobs[file.digest] = nil
      }
      draft.add("opt/demo/demo.env", "PORT=80\(version)0\n", .environment, mode: 0o640)
      draft.add("opt/other/conf", "key = /opt/other/key\n")
      draft.add("etc/hosts", "10.0.0.\(version) homer\n")
      for (name, text) in [
        ("other", "ExecStart=/bin/sh /opt/other/conf\n"),
        ("join", "Type=oneshot\nExecStart=/usr/local/bin/imagegen-install join demo\n"),
      ] {
        draft.manifest.units.append(
          BundleManifest.Unit(name: name + ".service", isEnabled: true, instances: [], live: nil, ready: nil))
        draft.add(
          "etc/systemd/system/\(name).service", "[Service]\n\(text)[Install]\nWantedBy=multi-user.target\n",
          .unit)
      }
      let reads = [["opt/demo/bin/demo", "opt/demo/demo.env", "opt/demo/secrets/key"], ["opt/other/"], []]
      for (index, role) in [BundleManifest.Unit.Role.daemon, .daemon, .step].enumerated() {
        draft.manifest.units[index].conduct = .init(role)
        draft.manifest.units[index].conduct?.reads = reads[index]
      }
      return try demo.write(draft.bytes(demo.signer), "two\(version)")
    }
  }

  private func with(_ body: (Demo, ActivationTests.Manager, [String]) throws -> Void) throws {
    try Demo.with { demo in
      try HostFile.makeDirectories(demo.root + "/run", mode: 0o755)
      try HostFile.makeDirectories(demo.secrets + "/opt/other", mode: 0o755)
      try HostFile.write(Demo.secret, to: demo.secrets + "/opt/other/key", mode: 0o600)
      let manager = ActivationTests.Manager(demo)
      let releases = try releases(demo)
      let installed = demo.run("install", releases[0], "--secrets", demo.secrets, calls: manager.calls())
      try #require(installed.status == 0, "\(installed.errors)")
      manager.first = String(try HostFile.target(of: demo.root + "/etc/imagegen/current").dropFirst(5))
      try body(demo, manager, releases)
    }
  }

  private func started(_ calls: LabCalls) -> Set<String> {
    Set(
      calls.programs.filter { $0.contains("start") || $0.contains("restart") }.flatMap { words in
        words.filter { $0.hasSuffix(".service") && !$0.hasPrefix("imagegen-") }
      })
  }

  /// What `status` says; nothing if that is no JSON.
  private func status(_ demo: Demo, _ calls: LabCalls = LabCalls()) -> JSONValue {
    (try? JSONReader.parse(Array(demo.run("status", "--json", calls: calls).output.utf8.dropLast()))) ?? .null
  }

  @Test(.requires(.openSSL)) func `only services whose files changed restart, forwards and back`() throws {
    try with { demo, manager, releases in
      let plan = demo.run("plan", releases[1], "--json")
      #expect(plan.output.contains("\"restart\":[\"demo.service\"]"), "\(plan.output)")
      for words in [
        ["install", releases[1]], ["rollback"], ["install", releases[1]], ["rollback", "--for-good"],
      ] {
        let calls = manager.calls()
        let outcome = demo.run(words, calls: calls)
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(started(calls) == ["demo.service"], "\(words): \(calls.programs)")
      }
    }
  }

  @Test(.requires(.openSSL))
  func `a staged release is installed without its secrets, and nothing else changes before`() throws {
    try with { demo, manager, releases in
      let calls = manager.calls()
      let staged = demo.run("stage", releases[1], "--json", calls: calls)
      #expect(staged.status == 0 && staged.output.contains("\"changed\":true"), "\(staged.errors)")
      #expect(calls.programs.isEmpty)
      #expect(status(demo)["version"]?.text == "0.1.0")
      let again = demo.run("stage", releases[1], "--json")
      #expect(again.output.contains("\"changed\":false"), "\(again.output)")
      #expect(demo.run("recover").status == 0)
      let installing = manager.calls()
      #expect(demo.run("install", releases[1], calls: installing).status == 0)
      // Only what is yet to be seen is written.
      #expect(
        !installing.changes.contains {
          if case .create(let path, _) = $0 { path.contains("releases/") } else { false }
        })
      #expect(status(demo)["staged"] == nil)
    }
  }

  @Test(.requires(.openSSL))
  func `rollback for good does not go forward again, however often it is run`() throws {
    try with { demo, manager, releases in
      #expect(demo.run("install", releases[1], calls: manager.calls()).status == 0)
      // Without its peers no service is ready.
      manager.fate = { _, _ in .starts }
      let back = demo.run("rollback", "--for-good", calls: manager.calls())
      #expect(back.status == 0, "\(back.errors)")
      for words in [["rollback", "--for-good"], ["rollback"]] { #expect(demo.run(words).status == 29) }
      #expect(status(demo)["version"]?.text == "0.1.0")
      // One that crashes is reported, and the node stays where it is.
      manager.fate = { _, _ in .runs }
      #expect(demo.run("install", releases[1], calls: manager.calls()).status == 0)
      manager.fate = { _, isSecond in isSecond ? .runs : .crashes }
      #expect(demo.run("rollback", "--for-good", calls: manager.calls()).status == 42)
      #expect(status(demo)["version"]?.text == "0.1.0")
    }
  }

  @Test(.requires(.openSSL)) func `a release that is confirmed stays, and others wait until then`() throws {
    try with { demo, manager, releases in
      let calls = manager.calls()
      let installed = demo.run("install", releases[1], "--confirm-within", "1m", calls: calls)
      #expect(installed.status == 0, "\(installed.errors)")
      // The way back runs before the switch.
      let guardStart = calls.programs.firstIndex { $0.contains("imagegen-unconfirmed.service") }
      let restart = calls.programs.firstIndex { $0.contains("demo.service") && $0.contains("restart") }
      #expect(try #require(guardStart) < #require(restart))
      let waiting = try #require(status(demo, calls)["unconfirmed"])
      let release = try #require(waiting["release"]?.text)
      #expect(try #require(waiting["seconds"]?.number) <= 60)
      #expect(status(demo)["interrupted"] == .bool(false))
      let other = demo.run("install", releases[0], "--allow-downgrade", "1", "--skip", "ND039")
      #expect(other.status == 29 && other.errors.contains("[ND047]"), "\(other.errors)")
      #expect(demo.run("gc").status == 0)
      for words in [["confirm", "000000000000"], ["confirm", String(release.prefix(8))]] {
        #expect(demo.run(words).status == 29)
      }
      #expect(demo.run("confirm", String(release.prefix(12))).status == 0)
      #expect(demo.run("confirm", release).status == 0)
      #expect(demo.run("rollback", "--for-good", "--unless-confirmed").status == 0)
      #expect(status(demo)["version"]?.text == "0.2.0")
      #expect(demo.run("rollback", calls: manager.calls()).status == 0)
    }
  }

  @Test(.requires(.openSSL)) func `rollback --if-unconfirmed never leaves a confirmed release`() throws {
    try with { demo, manager, releases in
      for (options, version) in [(["--confirm-within", "1m"], "0.1.0"), ([], "0.2.0")] {
        #expect(demo.run(["install", releases[1]] + options, calls: manager.calls()).status == 0)
        for _ in 0..<2 {
          #expect(demo.run("rollback", "--if-unconfirmed", calls: manager.calls()).status == 0)
          #expect(status(demo)["version"]?.text == version)
        }
      }
    }
  }

  @Test(.requires(.openSSL)) func `a release that nobody confirms goes, after a reboot as well`() throws {
    try with { demo, manager, releases in
      let words = ["rollback", "--for-good", "--unless-confirmed"]
      for reboots in 0...2 {
        let installing = manager.calls()
        #expect(demo.run("install", releases[1], "--confirm-within", "100", calls: installing).status == 0)
        var began = installing.time
        for reboot in 0..<reboots {
          try HostFile.removeTree(demo.root + "/run/imagegen")
          // The machine goes down again while there is time.
          let cut = manager.calls()
          cut.before = { _, call in if cut.time > 1_800_000_030 { cut.killBefore = call - 1 } }
          if reboot < reboots - 1 { demo.run(words, calls: cut) }
          began = 1_800_000_000
        }
        let calls = manager.calls()
        if reboots == 0 { calls.time = began }
        let outcome = demo.run(words, calls: calls)
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(outcome.errors.contains("rolled back to magnus 0.1.0"), "\(outcome.errors)")
        // The first reboot grants the time once more, the second one none.
        #expect((calls.time - began >= 100) == (reboots < 2), "\(reboots): \(calls.time - began)")
        #expect(manager.isRunning("demo.service"))
        #expect(try HostFile.status(demo.root + "/etc/imagegen/unconfirmed") == nil)
      }
    }
  }

  @Test(.requires(.openSSL)) func `a first release that nobody confirms leaves the node as it was`() throws {
    try Demo.with { demo in
      try HostFile.write(Array("10.1.1.2 mine\n".utf8), to: demo.root + "/etc/hosts", mode: 0o644)
      var draft = Demo.draft(1)
      draft.add("etc/hosts", "10.1.1.1 mine\n")
      let bundle = try demo.write(draft.bytes(demo.signer), "first")
      let manager = ActivationTests.Manager(demo)
      let installed = demo.run(
        "install", bundle, "--secrets", demo.secrets, "--skip", "ND040", "--confirm-within", "60",
        calls: manager.calls())
      try #require(installed.status == 50, "\(installed.errors)")
      let outcome = demo.run("rollback", calls: manager.calls())
      #expect(outcome.status == 0 && outcome.errors.contains("removed magnus 0.1.0"), "\(outcome.errors)")
      #expect(try HostFile.read(demo.root + "/etc/hosts", limit: 100) == Array("10.1.1.2 mine\n".utf8))
      #expect(!manager.isRunning("demo.service"))
    }
  }

  @Test(.requires(.openSSL))
  func `without a program that a reboot keeps nothing can go back by itself`() throws {
    try with { demo, manager, _ in
      try #require(try HostProgram.run(["rm", demo.root + "/usr/local/bin/imagegen-install"]).status == 0)
      let release = try demo.releases()[1]
      let outcome = demo.run("install", release, "--confirm-within", "60", calls: manager.calls())
      #expect(
        outcome.status == 29 && outcome.errors.contains("copy it to /usr/local/bin"), "\(outcome.errors)")
      #expect(status(demo)["version"]?.text == "0.1.0")
    }
  }

  @Test(.requires(.openSSL), arguments: [true, false])
  func `new secrets restart who reads them, and stay for later releases`(hasHardLinks: Bool) throws {
    try with { demo, manager, releases in
      #expect(demo.run("install", releases[1], calls: manager.calls()).status == 0)
      let renewed = demo.folder + "/renewed"
      try HostFile.makeDirectories(renewed + "/opt/other", mode: 0o755)
      try HostFile.write(Demo.secret, to: renewed + "/opt/other/key", mode: 0o600)
      let same = demo.run("secrets", "--from", renewed, "--json")
      #expect(same.status == 0 && same.output == "{\"changed\":[],\"restart\":[]}\n", "\(same.errors)")
      try HostFile.write(Array("new\n".utf8), to: renewed + "/opt/other/key", mode: 0o600)
      let calls = manager.calls()
      calls.hasHardLinks = hasHardLinks
      let outcome = demo.run("secrets", "--from", renewed, "--json", calls: calls)
      #expect(outcome.status == 0, "\(outcome.errors)")
      #expect(outcome.output == "{\"changed\":[\"/opt/other/key\"],\"restart\":[\"other.service\"]}\n")
      #expect(started(calls) == ["other.service"])
      #expect(demo.run("attest").status == 0)
      // The release before has them as well, and nothing of the former ones is left.
      for version in ["0.2.0", "0.1.0", "0.2.0"] {
        #expect(status(demo)["version"]?.text == version)
        #expect(try secret(demo) == "new\n")
        #expect(demo.run("rollback", calls: manager.calls()).status == 0)
      }
      #expect(try HostFile.list(demo.root + "/var/lib/imagegen/releases").count == 2)
      // Services that do not start with others get these back.
      manager.fate = { unit, _ in unit == "other.service" ? .fails : .runs }
      try HostFile.write(Array("bad\n".utf8), to: renewed + "/opt/other/key", mode: 0o600)
      let bad = demo.run("secrets", "--from", renewed, calls: manager.calls())
      #expect([40, 41].contains(bad.status), "\(bad.errors)")
      #expect(try secret(demo) == "new\n")
    }
  }

  private func secret(_ demo: Demo) throws -> String {
    let current = try HostFile.target(of: demo.root + "/etc/imagegen/current").dropFirst(5)
    let path = demo.root + "/var/lib/imagegen/releases/\(current)/files/opt/other/key"
    return String(decoding: try HostFile.read(path, limit: 100), as: UTF8.self)
  }

  @Test(.requires(.openSSL)) func `a node belongs to one run at a time`() throws {
    try with { demo, manager, releases in
      #expect(demo.run("hold", "alice/1", "--for", "15m").status == 0)
      let other = demo.run("hold", "bob/1", "--for", "15m")
      #expect(other.status == 32 && other.errors.contains("alice/1 holds this node since"), "\(other.errors)")
      #expect(demo.run("install", releases[1]).status == 32)
      #expect(demo.run("hold", "--end", "bob/1").status == 32)
      #expect(status(demo)["heldBy"]?["run"]?.text == "alice/1")
      // Who installs holds a lock, and renews the lease meanwhile.
      #expect(demo.run("install", releases[1], "--run", "alice/1", calls: manager.calls()).status == 0)
      #expect(status(demo)["lastRun"]?["run"]?.text == "alice/1")
      let later = LabCalls()
      later.time += 901
      #expect(demo.run("hold", "bob/1", "--for", "15", calls: later).status == 0)
      let ended = LabCalls()
      ended.time += 902
      #expect(demo.run("hold", "--end", "bob/1", calls: ended).status == 0)
      #expect(status(demo)["heldBy"] == nil)
    }
  }

  @Test(.requires(.openSSL)) func `health waits for all services, and for a while without a break`() throws {
    try with { demo, manager, _ in
      // Only of the running system can be said how its services are.
      #expect(demo.run("health", calls: manager.calls()).status == 3)
      let well = manager.calls()
      well.running = demo.root
      #expect(demo.run("health", calls: well).status == 0)
      manager.fate = { unit, _ in unit == "other.service" ? .starts : .runs }
      #expect(demo.run("rollback", calls: manager.calls()).status == 29)
      // It comes and goes.
      let calls = manager.calls()
      calls.running = demo.root
      let answer = calls.answer
      var asked = 0
      calls.answer = { words in
        guard words == ["systemctl", "is-active", "other.service"] else { return answer(words) }
        asked += 1
        return asked % 3 == 0 ? NodeRun(status: 3, output: Array("activating\n".utf8)) : answer(words)
      }
      let flapping = demo.run("health", "--steady", "10s", "--json", calls: calls)
      #expect(flapping.status == 1 && flapping.output.hasPrefix("{\"ready\":false"), "\(flapping.output)")
      #expect(flapping.errors.contains("not steady: other.service"), "\(flapping.errors)")
      let down = manager.calls()
      down.running = demo.root
      down.answer = {
        $0.contains("is-active") ? NodeRun(status: 3, output: Array("failed\n".utf8)) : answer($0)
      }
      let began = down.time
      #expect(demo.run("health", "--timeout", "30", calls: down).status == 1)
      #expect(down.time - began >= 30)
    }
    try Demo.with { demo in #expect(demo.run("health").status == 3) }
  }

  @Test(.requires(.openSSL)) func `a node is checked with the beginning of a bundle`() throws {
    try with { demo, _, releases in
      let bytes = try HostFile.read(releases[1], limit: 1 << 24)
      let size = try #require(UstarHeader.size(Array(bytes[1024..<1536])))
      // Format, manifest and signatures.
      let head = Array(bytes.prefix(1024 + 512 + (size + 511) / 512 * 512 + 1024))
      for (words, status) in [(["check"], 0), (["plan"], 0)] as [([String], Int32)] {
        let calls = LabCalls()
        calls.input = head
        let outcome = demo.run(words + ["--manifest", "-"], calls: calls)
        #expect(outcome.status == status, "\(words): \(outcome.errors)")
      }
      let short = LabCalls()
      short.input = Array(head.dropLast(600))
      #expect(demo.run("check", "--manifest", "-", calls: short).status == 10)
      let forged = LabCalls()
      forged.input = head
      forged.input[1600] ^= 1
      #expect([11, 14].contains(demo.run("check", "--manifest", "-", calls: forged).status))
      try HostFile.write(Array("unibus/homer\n".utf8), to: demo.root + "/etc/imagegen/node", mode: 0o644)
      let other = LabCalls()
      other.input = head
      #expect(demo.run("check", "--manifest", "-", calls: other).status == 20)
    }
  }

  @Test(.requires(.openSSL)) func `status tells what a rollout has to know`() throws {
    try with { demo, manager, releases in
      let calls = manager.calls()
      calls.running = demo.root
      try HostFile.makeDirectories(demo.root + "/proc/sys/kernel/random", mode: 0o755)
      try HostFile.write(
        Array("boot-1\n".utf8), to: demo.root + "/proc/sys/kernel/random/boot_id", mode: 0o644)
      var said: [UInt8] = []
      #expect(
        InstallerProgram.run(["status", "--json"], calls: calls) { bytes, isError in
          if !isError { said += bytes }
        } == 0)
      let status = try JSONReader.parse(Array(said.dropLast()))
      #expect(status["bootId"]?.text == "boot-1")
      #expect(status["clock"]?["synchronised"] == .bool(true))
      #expect(status["lastRun"]?["operation"]?.text == "install")
      #expect(status["lastRun"]?["status"]?.number == 0)
      let services = try #require(status["services"]?.elements)
      #expect(services.compactMap { $0["unit"]?.text } == ["demo.service", "other.service"])
      #expect(services.allSatisfy { $0["ready"] == .bool(true) })
      manager.fate = { _, isSecond in isSecond ? .fails : .runs }
      #expect(demo.run("install", releases[1], calls: manager.calls()).status == 40)
      let last = try #require(self.status(demo)["lastRun"])
      #expect(
        last["status"]?.number == 40 && last["message"]?.text?.contains("demo.service") == true, "\(last)")
    }
  }

  @Test(arguments: [
    ["hold", "x"], ["hold", "--for", "1m"], ["hold", "x", "--for", "2d"], ["hold", "x", "--for", "0"],
    ["hold", "a b", "--for", "1m"], ["hold", "x", "--end", "x"], ["check"],
    ["check", "x", "--manifest", "-"], ["verify", "x", "--manifest", "y"], ["stage", "x", "--manifest", "y"],
    ["install", "x", "--manifest", "y"],
    ["secrets"], ["confirm"], ["install", "x", "--for-good"], ["rollback", "--unless-confirmed"],
    ["stage", "x", "--confirm-within", "1m"], ["status", "--steady", "1s"], ["gc", "--to", "x"],
    ["stage", "x", "--steady", "1s"], ["plan", "x", "--partial"], ["status", "--new"],
    ["rollback", "--to", "x", "--if-unconfirmed"],
    ["rollback", "--to", "x", "--for-good", "--confirm-within", "1m"],
  ]) func `a command line that makes no sense is refused`(words: [String]) {
    var said: [UInt8] = []
    #expect(InstallerProgram.run(words, calls: LabCalls()) { bytes, _ in said += bytes } == 2)
    #expect(!said.isEmpty)
  }
}
