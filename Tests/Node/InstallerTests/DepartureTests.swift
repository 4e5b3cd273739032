import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// `remove` and `eject`, and the files that return to a host.
@Suite(.requires(.openSSL)) struct DepartureTests {
  private static let own = "opt/demo/demo.env"

  /// The demo with a made file, a login and a step of the first boot.
  private func bundle(_ demo: Demo, version: Int = 1, change: (inout BundleDraft) -> Void = { _ in }) throws
    -> String
  {
    var draft = Demo.draft(version)
    let recipe = FileRecipe(
      owner: "root", mode: 0o600, quoting: .text, parts: [.text("follow a\n")], keep: ["follow"])
    draft.add(FileRecipe.path(of: "etc/demo.conf"), recipe.bytes, .configuration)
    draft.manifest.host.madeFiles = ["etc/demo.conf"]
    draft.add("etc/ssh/imagegen-keys/demo", "ssh-ed25519 AAAA\n")
    draft.manifest.host.logins = [.init(user: "demo", key: "AAAA", label: "SHA256:key")]
    draft.manifest.units.append(
      BundleManifest.Unit(
        name: "demo-cluster-join.service", isEnabled: true, instances: [], live: nil, ready: nil))
    draft.add(
      "etc/systemd/system/demo-cluster-join.service",
      "[Service]\nType=oneshot\nExecStart=/usr/local/bin/imagegen-install join demo\n[Install]\nWantedBy=multi-user.target\n",
      .unit)
    draft.add(
      "etc/systemd/system/demo.service.d/20-more.conf",
      "[Unit]\nRequires=demo-cluster-join.service\n[Service]\nExecStartPre=+/usr/local/bin/imagegen-install fill /etc/demo.conf\n"
        + "WorkingDirectory=/etc/imagegen/current/files/opt/demo\n", .unit)
    change(&draft)
    return try demo.write(draft.bytes(demo.signer), "release\(version)")
  }

  private func install(_ bundle: String, _ demo: Demo, _ options: String...) throws {
    let outcome = demo.run(
      ["install", bundle, "--secrets", demo.secrets, "--no-start", "--skip", "ND052"] + options)
    try #require([0, 50].contains(outcome.status), "\(outcome.errors)")
  }

  private func write(_ text: String, to path: String, _ demo: Demo) throws {
    try HostFile.makeDirectories(demo.root + "/" + NodePaths.parent(of: path), mode: 0o755)
    try? HostFile.removeTree(demo.root + "/" + path)
    try HostFile.write(Array(text.utf8), to: demo.root + "/" + path, mode: 0o644)
  }

  private func text(_ path: String, in root: String) -> String? {
    (try? HostFile.read(root + "/" + path, limit: 4096)).map { String(decoding: $0, as: UTF8.self) }
  }

  private func files(_ root: String) throws -> [String: String] {
    try Demo.snapshot(root).filter { $0.value != "folder" }
  }

  /// A host with two files of its own and a revoked key, which then gets the release. Returns what has to be left of it.
  private func takeOver(_ demo: Demo) throws -> [String: String] {
    try write("PORT=1\n", to: Self.own, demo)
    try write("follow host\n", to: "etc/demo.conf", demo)
    try write("", to: "etc/imagegen/keys.d/revoked", demo)
    let before = try files(demo.root)
    try install(try bundle(demo), demo, "--skip", "ND040")
    return before.filter {
      !["etc/imagegen/keys.d/release.pub", "usr/local/bin/imagegen-install"].contains($0.key)
    }
  }

  /// Kills a verb before each of its calls that follows a change to the disk, or a sample of them, and runs it again.
  /// Returns what an undisturbed run leaves, which every other must leave too.
  private func sweep(_ verb: String, _ demo: Demo, between: (String, String) throws -> Void) throws -> String
  {
    let (root, words) = (demo.folder + "/copy", [verb, "--no-start"])
    let copy = ["sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", demo.root, root]
    let whole = LabCalls()
    try #require(try HostProgram.run(copy).status == 0)
    let outcome = demo.run(words, calls: whole, root: root)
    try #require(outcome.status == 0, "\(outcome.errors)")
    let (result, points) = (try files(root), whole.alike)
    var random = Draws()
    for point in points where FaultTests.isFull || random.next(below: points.count) < 40 {
      try #require(try HostProgram.run(copy).status == 0)
      let (calls, label) = (LabCalls(), "\(verb) killed before \(point.lowerBound), seed \(random.seed)")
      calls.killBefore = point.lowerBound - 1
      demo.run(words, calls: calls, root: root)
      try between(root, label)
      if try HostFile.status(root + "/" + DeparturePlan.marker) != nil {
        #expect(
          demo.run("recover", "--no-start", root: root).errors.contains("imagegen-install \(verb)"),
          "\(label)")
      }
      let again = demo.run(words, root: root)
      #expect(again.status == 0, "\(label): \(again.errors)")
      #expect(try files(root) == result, "\(label)")
    }
    return root
  }

  @Test func `remove keeps a file that was edited through its link`() throws {
    try Demo.with { demo in
      _ = try takeOver(demo)
      let script = "echo EDIT=1 | tee -a \"$0\"/\(NodePaths.releases)/*/files/\(Self.own)"
      try #require(try HostProgram.run(["sh", "-c", script, demo.root]).status == 0)
      #expect(demo.run("remove", "--dry-run").output.contains("keeps the edited /\(Self.own)"))
      #expect(demo.run("remove", "--no-start").status == 0)
      #expect(text("\(DeparturePlan.editFolder)/\(Self.own)", in: demo.root)?.hasSuffix("EDIT=1\n") == true)
      #expect(text(Self.own, in: demo.root) == "PORT=1\n")
    }
  }

  @Test func `a unit of the host is enabled again when a later release drops it`() throws {
    try Demo.with { demo in
      let (name, link) = ("demo-cluster-join.service", "multi-user.target.wants/demo-cluster-join.service")
      try write("[Service]\nExecStart=/bin/true\n", to: NodePaths.unitDirectory + name, demo)
      let script = "mkdir -p \"${0%/*}\" && ln -s /\(NodePaths.unitDirectory + name) \"$0\""
      try #require(
        try HostProgram.run(["sh", "-c", script, "\(demo.root)/\(NodePaths.unitDirectory + link)"]).status
          == 0)
      let before = try files(demo.root)[NodePaths.unitDirectory + link]
      try install(try bundle(demo), demo, "--skip", "ND040")
      try install(try demo.write(Demo.draft(2).bytes(demo.signer), "release2"), demo)
      #expect(try before != nil && files(demo.root)[NodePaths.unitDirectory + link] == before)
    }
  }

  @Test func `remove leaves the files that the host had, wherever it is killed`() throws {
    try Demo.with { demo in
      let before = try takeOver(demo)
      let root = try sweep("remove", demo) { root, label throws in
        // The operator can log in for as long as a secret is left.
        guard try files(root).keys.contains(where: { $0.hasSuffix("secrets/key") }) else { return }
        #expect(try files(root)["etc/ssh/imagegen-keys/demo"] != nil, "\(label)")
      }
      #expect(try files(root) == before)
    }
  }

  @Test func `eject leaves plain files that need no installer, wherever it is killed`() throws {
    try Demo.with { demo in
      _ = try takeOver(demo)
      let root = try sweep("eject", demo) { root, label throws in
        let program = try files(root)["opt/demo/bin/demo"]
        let isWhole =
          try program?.hasPrefix("->") == false || HostFile.status(root + "/etc/imagegen/current") != nil
        #expect(isWhole, "\(label)")
      }
      let left = try files(root)
      #expect(
        left.filter { $0.value.hasPrefix("->") }.keys.sorted() == [
          "etc/systemd/system/multi-user.target.wants/demo.service"
        ])
      #expect(
        left.keys.filter { $0.contains("imagegen/") || $0.contains("join") } == [
          "etc/imagegen/keys.d/revoked"
        ])
      #expect(
        left["usr/local/bin/imagegen-install"] == nil && text("etc/demo.conf", in: root) == "follow a\n")
      #expect(try HostFile.read(root + "/opt/demo/secrets/key", limit: 64) == Demo.secret)
      #expect(try HostFile.status(root + "/opt/demo/secrets/key")?.mode == 0o600)
      #expect(
        text("etc/systemd/system/demo.service.d/20-more.conf", in: root)
          == "[Unit]\n[Service]\nWorkingDirectory=/opt/demo\n")
    }
  }

  @Test func `a read error during eject leaves no unit that needs the installer`() throws {
    try Demo.with { demo in
      try install(try bundle(demo), demo)
      let root = demo.folder + "/copy"
      let copy = ["sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", demo.root, root]
      let eject = ["eject", "--no-start"]
      let successfulRun = LabCalls()
      try #require(try HostProgram.run(copy).status == 0)
      try #require(demo.run(eject, calls: successfulRun, root: root).status == 0)
      for (index, name) in successfulRun.names.enumerated() where name == "read" {
        try #require(try HostProgram.run(copy).status == 0)
        let calls = LabCalls()
        calls.fail = (index + 1, NodeErrno.io.number)
        demo.run(eject, calls: calls, root: root)
        #expect(demo.run(eject, root: root).status == 0, "call \(index + 1)")
        let dropIn = text("etc/systemd/system/demo.service.d/20-more.conf", in: root)
        #expect(dropIn == "[Unit]\n[Service]\nWorkingDirectory=/opt/demo\n", "call \(index + 1)")
      }
    }
  }

  @Test func `eject copies files where it cannot link them`() throws {
    try Demo.with { demo in
      try install(try bundle(demo), demo)
      let calls = LabCalls()
      calls.hasHardLinks = false
      #expect(demo.run("eject", "--no-start", calls: calls).status == 0)
      #expect(text("opt/demo/bin/demo", in: demo.root) == "#!/bin/sh\nexec sleep 1\n")
      #expect(try HostFile.status(demo.root + "/opt/demo/bin/demo")?.mode == 0o755)
    }
  }

  @Test func `a dry run names what ends and returns, and changes nothing`() throws {
    try Demo.with { demo in
      _ = try takeOver(demo)
      let before = try Demo.snapshot(demo.root)
      let said = demo.run("remove", "--dry-run").output
      for line in [
        "stops demo.service", "ends the login of demo: SHA256:key", "gets back its own /" + Self.own,
      ] {
        #expect(said.contains(line + "\n"), "\(said)")
      }
      #expect(try Demo.snapshot(demo.root) == before)
    }
  }

  @Test func `the host's file returns when a release drops it, and an edit of a release's file does not`()
    throws
  {
    try Demo.with { demo in
      try write("mine\n", to: "opt/demo/data/0", demo)
      try install(try bundle(demo) { $0.add("opt/demo/extra", "ours\n") }, demo, "--skip", "ND040")
      for path in ["opt/demo/data/0", "opt/demo/extra"] { try write("edited\n", to: path, demo) }
      try install(try bundle(demo) { $0.add("opt/demo/extra", "ours\n") }, demo, "--skip", "ND041")
      let before = try files(demo.root + "/opt")
      try install(try bundle(demo, version: 2), demo, "--confirm-within", "60")
      #expect(text("opt/demo/data/0", in: demo.root) == "mine\n")
      #expect(try HostFile.status(demo.root + "/opt/demo/extra") == nil)
      #expect(demo.run("rollback", "--if-unconfirmed", "--no-start").status == 0)
      #expect(try files(demo.root + "/opt") == before)
      try install(try bundle(demo, version: 2), demo)
      #expect(demo.run("rollback", "--no-start").status == 0)
      #expect(try files(demo.root + "/opt") == before)
    }
  }

  @Test func `a file that an earlier installer has set aside returns too`() throws {
    try Demo.with { demo in
      try install(try bundle(demo), demo)
      try write("mine\n", to: "opt/demo/data/0.before-imagegen", demo)
      try install(try bundle(demo, version: 2), demo)
      #expect(text("opt/demo/data/0", in: demo.root) == "mine\n")
    }
  }

  @Test func `the plan of a repair restarts the readers of the edited file`() throws {
    try Demo.with { demo in
      let release = try demo.releases()[0]
      try install(release, demo)
      #expect(!demo.run("plan", release, "--skip", "ND041").output.contains("restart"))
      try write("PORT=1\n", to: Self.own, demo)
      let said = demo.run("plan", release, "--skip", "ND041").output
      #expect(said.contains("change /" + Self.own) && said.contains("restart demo.service"), "\(said)")
    }
  }

  @Test func `data of the host is not given to a service without a waiver`() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.units.append(
        BundleManifest.Unit(name: "store.service", isEnabled: false, instances: [], live: nil, ready: nil))
      draft.add(
        "etc/systemd/system/store.service", "[Service]\nExecStart=/bin/sh\nUser=demo\nStateDirectory=store\n",
        .unit)
      let check = ["check", try demo.write(draft.bytes(demo.signer), "store"), "--secrets", demo.secrets]
      try HostFile.makeDirectories(demo.root + "/var/lib/store/lost+found", mode: 0o755)
      #expect(demo.run(check).status == 0)
      try write("rows\n", to: "var/lib/store/table", demo)
      #expect(demo.run(check).errors.contains("refused[ND063]: var/lib/store: this data of root"))
      #expect(demo.run(check + ["--skip", "ND063"]).status == 50)
    }
  }
}
