import Bundles
import Digests
import Host
import Requirements
import Testing

@testable import Installer

/// Releases with a directory of many files.
@Suite(.requires(.openSSL)) struct TreeTests {
  private static let data = "opt/demo/data"

  private func bundle(_ demo: Demo, _ draft: BundleDraft) throws -> String {
    try demo.write(draft.bytes(demo.signer), draft.manifest.version)
  }

  @discardableResult
  private func install(_ demo: Demo, _ draft: BundleDraft, _ more: String...) throws -> String {
    let outcome = demo.run(
      ["install", try bundle(demo, draft), "--secrets", demo.secrets, "--no-start"] + more)
    try #require(outcome.status == (more.contains("--skip") ? 50 : 0), "\(outcome.errors)")
    let attested = demo.run("attest")
    #expect(attested.status == 0, "\(attested.errors)")
    return demo.root + "/"
      + NodePaths.stored(Self.data, in: SHA256.digest(of: try draft.manifest.encoded()).description)
  }

  private func kind(_ demo: Demo, _ path: String) throws -> FileKind? {
    try HostFile.status(demo.root + "/" + path)?.kind
  }

  @Test func `one link shows a tree, its own links stay links, and two releases share its files`() throws {
    try Demo.with { demo in
      let stored = try [1, 2].map { try install(demo, Demo.draft($0, hasTree: true)) }
      #expect(try kind(demo, Self.data) == .link && HostFile.target(of: stored[1] + "/deep/four") == "../4")
      #expect(try HostFile.status(stored[0] + "/3")?.inode == HostFile.status(stored[1] + "/3")?.inode)
      #expect(try HostFile.status(stored[1] + "/deep/run")?.mode == 0o755)
    }
  }

  @Test(arguments: [
    "echo x >> 3", "rm deep/run", "chmod 777 2", "ln -sfn ../3 deep/four", "rm -r deep",
    "rm ../../../../lists/*",
  ])
  func `attest finds a change in a tree, and the same release repairs it`(command: String) throws {
    try Demo.with { demo in
      let stored = try install(demo, Demo.draft(1, hasTree: true))
      try #require(try HostProgram.run(["sh", "-c", "cd \"$0\" && " + command, stored]).status == 0)
      let outcome = demo.run("attest")
      #expect(
        outcome.status == ExitCode.layout.rawValue && outcome.errors.contains(Self.data), "\(outcome.errors)")
      try install(demo, Demo.draft(1, hasTree: true), "--skip", "ND041")
    }
  }

  @Test func `a directory with files of the host stays, and gets a link for each entry`() throws {
    try Demo.with { demo in
      try install(demo, Demo.draft(1))
      try HostFile.write([1], to: "\(demo.root)/\(Self.data)/uploaded", mode: 0o644)
      try install(demo, Demo.draft(2, hasTree: true))
      #expect(
        try ["", "/uploaded", "/deep", "/6"].map { try kind(demo, Self.data + $0) } == [
          .directory, .file, .link, .link,
        ])
      #expect(demo.run("rollback", "--no-start").status == 0 && demo.run("attest").status == 0)
      #expect(try kind(demo, Self.data + "/uploaded") == .file && kind(demo, Self.data + "/deep") == nil)
    }
  }

  @Test func `a link becomes a directory when a service begins to write below it`() throws {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      var draft = Demo.draft(2, hasTree: true)
      draft.add("etc/tmpfiles.d/demo.conf", "d /opt/demo/data/deep/cache 0750 root root -\n")
      try install(demo, draft)
      #expect(
        try ["", "/deep", "/deep/er"].map { try kind(demo, Self.data + $0) } == [
          .directory, .directory, .link,
        ])
      #expect(demo.run("rollback", "--no-start").status == 0 && demo.run("attest").status == 0)
      #expect(try kind(demo, Self.data) == .link)
    }
  }

  @Test(arguments: ["", "-"])
  func `the working directory of an unconfined service is a real directory`(prefix: String) throws {
    try Demo.with { demo in
      var draft = Demo.draft(1, hasTree: true)
      draft.manifest.units.append(
        BundleManifest.Unit(name: "writer.service", isEnabled: true, instances: [], live: nil, ready: nil))
      draft.add(
        "etc/systemd/system/writer.service",
        "[Service]\nExecStart=/bin/sh\nWorkingDirectory=\(prefix)/opt/demo/data\n", .unit)
      try install(demo, draft)
      #expect(try kind(demo, Self.data) == .directory)
    }
  }

  /// Where a path of the tree leads on the node; `nil` if nothing is there.
  private func place(_ demo: Demo, _ path: String) throws -> String? {
    let place = try Invariants.place(of: Self.data + path, demo.root)
    return try HostFile.status(place) == nil ? nil : place
  }

  private func write(_ demo: Demo, _ text: String, to path: String) throws {
    let place = try Invariants.place(of: Self.data + path, demo.root)
    try HostFile.makeDirectories(NodePaths.parent(of: place), mode: 0o755)
    try HostFile.write(Array(text.utf8), to: place, mode: 0o644)
  }

  private func text(_ demo: Demo, _ path: String) throws -> String? {
    try place(demo, path).map { String(decoding: try HostFile.read($0, limit: 1 << 16), as: UTF8.self) }
  }

  @Test(arguments: [true, false], ["remove", "eject"])
  func `written files stay at their paths until the host leaves`(staysTree: Bool, verb: String) throws {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      let paths = ["/ledger", "/deep/er/ledger", "/own/inner/ledger"]
      for path in paths + ["/__pycache__/a.pyc"] { try write(demo, path, to: path) }
      #expect(demo.run("attest").output.contains("kept: /\(Self.data)/own\n"))
      try install(demo, Demo.draft(2, hasTree: staysTree))
      #expect(try paths.map { try text(demo, $0) } == paths && place(demo, "/__pycache__") == nil)
      for words in [["rollback"], ["attest"], ["rollback", "--to", "0.2.0"], ["gc"], ["attest"], [verb]] {
        let outcome = demo.run(words + ["--no-start"])
        #expect(outcome.status == 0, "\(words): \(outcome.errors)")
        #expect(try paths.map { try text(demo, $0) } == paths, "\(words)")
      }
      #expect(try Demo.snapshot(demo.root).keys.count { $0.contains("ledger") } == paths.count)
    }
  }

  /// Only the first release has the file `0`.
  @Test(arguments: [("local.env", true), ("own/local.env", true), ("0", false)])
  func `a written file can be an environment file, but a dropped file cannot`(name: String, isWritten: Bool)
    throws
  {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      if isWritten { try write(demo, "LEVEL=1\n", to: "/" + name) }
      var draft = Demo.draft(2, hasTree: true)
      draft.add(
        "etc/systemd/system/demo.service.d/20-local.conf",
        "[Service]\nEnvironmentFile=/opt/demo/data/\(name)\nExecStartPre=/bin/sh ${LEVEL}\n", .unit)
      let outcome = demo.run("check", try bundle(demo, draft))
      #expect((outcome.status == 0) == isWritten, "\(outcome.errors)")
      #expect(outcome.errors.contains("ND025") != isWritten, "\(outcome.errors)")
    }
  }

  @Test func `a written file at a path of the next release is refused, set aside, and returns`() throws {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      try write(demo, "mine", to: "/6")
      let draft = Demo.draft(2, hasTree: true)
      #expect(demo.run("install", try bundle(demo, draft), "--no-start").errors.contains("ND040"))
      try install(demo, draft, "--skip", "ND040")
      try install(demo, Demo.draft(3, hasTree: true))
      #expect(try text(demo, "/6.before-imagegen") == "mine")
      #expect(demo.run("rollback", "--to", "0.1.0", "--no-start").status == 0)
      #expect(try text(demo, "/6") == "mine" && place(demo, "/6.before-imagegen") == nil)
    }
  }

  @Test func `the plan calls a directory changed that becomes a tree, and so a file that was replaced`()
    throws
  {
    try Demo.with { demo in
      try install(demo, Demo.draft(1))
      let grown = demo.run("plan", try bundle(demo, Demo.draft(2, hasTree: true))).output
      #expect(grown.split(separator: "\n").filter { $0.contains(Self.data) } == ["change /\(Self.data)"])
      try write(demo, "edited", to: "/3")
      #expect(demo.run("plan", try bundle(demo, Demo.draft(1)), "--json").output.contains("\"changed\":true"))
    }
  }

  @Test func `a node says which lists and files it lacks, and takes moved files from their former paths`()
    throws
  {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      var draft = Demo.draft(2, hasTree: true)
      let calls = LabCalls()
      calls.input = draft.ofTrees.keys.flatMap { Array("\($0)\n".utf8) }
      let missing = demo.run("missing", calls: calls).output.split(separator: "\n").compactMap {
        SHA256Digest(String($0))
      }
      // The index, its one part, and the file 6.
      #expect(missing.count == 3)
      let whole = draft.ofTrees
      draft.ofTrees = whole.filter { missing.contains($0.key) && $0.key != draft.treeFiles[Self.data + "/6"] }
      for verb in ["verify", "stage"] {
        #expect(
          demo.run(verb, try bundle(demo, draft), "--partial").status == ExitCode.digest.rawValue, "\(verb)")
      }
      draft.ofTrees = whole.filter { missing.contains($0.key) }
      #expect(demo.run("verify", try bundle(demo, draft)).status == ExitCode.malformed.rawValue)
      try install(demo, draft, "--partial")
    }
  }

  @Test func `eject leaves a tree as plain files`() throws {
    try Demo.with { demo in
      try install(demo, Demo.draft(1, hasTree: true))
      let outcome = demo.run("eject", "--no-start")
      try #require(outcome.status == 0, "\(outcome.errors)")
      #expect(
        try ["", "/deep/run", "/deep/four"].map { try kind(demo, Self.data + $0) } == [
          .directory, .file, .link,
        ])
      #expect(try HostFile.read("\(demo.root)/\(Self.data)/deep/four", limit: 1 << 20).count == 2400)
    }
  }

  private static let empty = "f \(SHA256.digest(of: [])) 0 "

  @Test(
    arguments: [
      ("l ../x\ta\n", .hostile), ("l /etc\ta\n", .hostile), ("l .\ta\nl a/..\tb\n", .hostile),
      ("l ../../x\ta/b\n", .hostile), (empty + "../a\n", .hostile), (empty + "/a\n", .hostile),
      (empty + "a//b\n", .hostile),
      (empty + "a\u{1b}bc\n", .hostile), ("l b\ta\n" + empty + "a/b\n", .malformed),
      (empty + "b\n" + empty + "a\n", .malformed),
      (empty + "a\n" + empty + "a\n", .malformed), (empty + "a", .malformed),
      ("s" + empty.dropFirst() + "a\n", .malformed),
      (empty + "a\n" + empty + "b\n", .malformed), (empty + "demo.env\n", .malformed),
      (String(repeating: empty + "a\n", count: 500), .limit),
    ] as [(String, ExitCode)])
  func `a list that is damaged or leads out of its tree is refused before anything is written`(
    part: String, code: ExitCode
  ) throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.secrets = []
      draft.ofTrees[SHA256.digest(of: [])] = []
      draft.addTree("opt/demo", parts: [Array(part.utf8)], .init(files: 1))
      let (path, before) = (try bundle(demo, draft), try Demo.snapshot(demo.root))
      let outcome = demo.run("install", path, "--no-start")
      #expect(outcome.status == code.rawValue, "\(outcome.errors)")
      #expect(try Demo.snapshot(demo.root) == before)
    }
  }

  @Test func `a tree of more files than the limit is refused by its manifest`() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.addTree("opt/other", parts: [], .init(files: TreeList.fileLimit + 1))
      let outcome = demo.run("verify", try bundle(demo, draft))
      #expect(
        outcome.status == ExitCode.limit.rawValue && outcome.errors.contains("200000"), "\(outcome.errors)")
    }
  }

  @Test func `a large file that has not changed is not copied`() throws {
    try Demo.with { demo in
      let stored = try [1, 2].map { version in
        var draft = Demo.draft(version)
        for name in ["large", "twin"] {
          draft.add("\(Self.data)/\(name)", Array(repeating: 7, count: 1 << 20 + 1), .data)
        }
        return try install(demo, draft)
      }
      let inodes = try stored.flatMap { top in
        try ["/large", "/twin", "/3"].map { try HostFile.status(top + $0)?.inode }
      }
      #expect(Set(inodes).count == 3)
    }
  }
}
