import Bundles
import Host
import Requirements
import Testing

/// Files that the node makes from recipes, whatever happens to the run that makes or removes them.
@Suite(.requires(.openSSL)) struct MadeFileTests {
  private static let secret = "c2VjcmV0 of the demo"

  /// Both releases make `db.conf`, and each one a file of its own.
  private func bundle(_ version: Int, _ demo: Demo) throws -> String {
    var draft = Demo.draft(version)
    let key = FileRecipe.Secret(path: "opt/demo/secrets/key", isLine: true, isPercentEncoded: false)
    for path in ["etc/demo/db.conf", "etc/demo/\(version).conf"] {
      let recipe = FileRecipe(
        owner: "root", mode: 0o600, quoting: .text,
        parts: [.text("version \(version)\nfollow a\npassword "), .secret(key), .text("\n")], keep: ["follow"]
      )
      draft.add(FileRecipe.path(of: path), recipe.bytes, .configuration)
      draft.manifest.host.madeFiles.append(path)
    }
    return try demo.write(draft.bytes(demo.signer), "release\(version)")
  }

  private func install(_ version: Int, _ demo: Demo) throws -> [String] {
    ["install", try bundle(version, demo), "--secrets", demo.secrets, "--no-start"]
  }

  private func content(_ version: Int, follows: String) -> String {
    "version \(version)\nfollow \(follows)\npassword \(Self.secret)\n"
  }

  /// The files of the daemon's directory, hidden ones too. None of them may be open to others.
  private func files(_ root: String) throws -> [String: String] {
    var found: [String: String] = [:]
    for entry in try HostFile.list(root + "/etc/demo") {
      let path = "\(root)/etc/demo/\(entry.name)"
      #expect(try HostFile.status(path)?.mode == 0o600, "\(path)")
      found[entry.name] = String(decoding: try HostFile.read(path, limit: 4096), as: UTF8.self)
    }
    return found
  }

  /// The same once the unit has made them again, as it does before each start.
  private func filesAfterStart(_ version: Int, _ root: String, _ demo: Demo) throws -> [String: String] {
    #expect(demo.run("fill", "/etc/demo/db.conf", "/etc/demo/\(version).conf", root: root).status == 0)
    return try files(root)
  }

  private var second: [String: String] {
    ["db.conf": content(2, follows: "b"), "2.conf": content(2, follows: "a")]
  }

  /// Release 1 runs, and its daemon has changed whom it follows. Returns its files.
  private func run(_ demo: Demo) throws -> [String: String] {
    let outcome = demo.run(try install(1, demo))
    try #require(outcome.status == 0, "\(outcome.errors)")
    try #require(files(demo.root)["db.conf"] == content(1, follows: "a"))
    for name in ["db.conf", "1.conf"] {
      try HostFile.write(
        Array(content(1, follows: "b").utf8), to: "\(demo.root)/etc/demo/\(name)", mode: 0o600)
    }
    return try files(demo.root)
  }

  /// Kills a command on a copy of the root: before each of its calls that follows a change to the disk, or a sample of them.
  private func kill(_ words: [String], _ demo: Demo, then check: (String, String) throws -> Void) throws {
    let root = demo.folder + "/copy"
    let copy = ["sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", demo.root, root]
    let whole = LabCalls()
    try #require(
      try HostProgram.run(copy).status == 0 && demo.run(words, calls: whole, root: root).status == 0)
    var random = Draws()
    let points = whole.alike
    for point in points where FaultTests.isFull || random.next(below: points.count) < 12 {
      try #require(try HostProgram.run(copy).status == 0)
      let calls = LabCalls()
      calls.killBefore = point.lowerBound - 1
      demo.run(words, calls: calls, root: root)
      try check(root, "\(words[0]) killed before \(point.lowerBound), seed \(random.seed)")
    }
  }

  @Test func `a file that is being made is the old or the new one, with the daemon's lines`() throws {
    try Demo.with { demo in
      let before = try run(demo)
      try #require(demo.run(try install(2, demo)).status == 0)
      let fill = ["fill", "/etc/demo/db.conf"]
      // The old daemon writes its file once more when it stops.
      try HostFile.write(
        Array(content(1, follows: "b").utf8), to: demo.root + "/etc/demo/db.conf", mode: 0o600)
      try kill(fill, demo) { root, label throws in
        #expect(try [before["db.conf"], second["db.conf"]].contains(files(root)["db.conf"]), "\(label)")
        #expect(demo.run(fill, root: root).status == 0, "\(label)")
        #expect(try files(root) == second, "\(label)")
      }
    }
  }

  @Test func `a file that the next release lacks goes with the switch, and not before`() throws {
    try Demo.with { demo in
      let before = try run(demo)
      try kill(try install(2, demo), demo) { root, label throws in
        _ = demo.run("recover", root: root)
        let isOld = demo.run("status", "--json", root: root).output.contains("\"version\":\"0.1.0\"")
        #expect(try filesAfterStart(isOld ? 1 : 2, root, demo) == (isOld ? before : second), "\(label)")
      }
    }
  }

  @Test(arguments: ["file", "link", "directory"])
  func `a backup from an earlier run never replaces a file`(kind: String) throws {
    try Demo.with { demo in
      let before = try run(demo)
      let staleBackup = demo.root + "/etc/demo/.1.conf.former~"
      switch kind {
      case "file": try HostFile.write(Array("stale\n".utf8), to: staleBackup, mode: 0o600)
      case "link": try HostFile.link(staleBackup, to: "/nowhere")
      default: try HostFile.makeDirectories(staleBackup + "/data", mode: 0o700)
      }
      let calls = LabCalls()
      // The run is killed while it writes the release, which is after its log and before its renames.
      calls.before = { [unowned calls] _, call in
        if case .syncAll? = calls.changes.last, calls.killBefore == nil { calls.killBefore = call - 1 }
      }
      demo.run(try install(2, demo), calls: calls)
      try #require(calls.isDead)
      #expect(demo.run("recover").status == ExitCode.recoveredOld.rawValue)
      if kind == "directory" {
        #expect(try HostFile.status(staleBackup + ".before-imagegen/data") != nil)
        try HostFile.removeTree(staleBackup + ".before-imagegen")
      }
      #expect(try files(demo.root) == before)
    }
  }

  @Test func `a release that is not confirmed gives back the former files, and takes its own along`() throws {
    try Demo.with { demo in
      let before = try run(demo)
      try #require(demo.run(try install(2, demo) + ["--confirm-within", "60"]).status == 0)
      let back = ["rollback", "--if-unconfirmed", "--no-start"]
      try kill(back, demo) { root, label throws in
        _ = demo.run("recover", root: root)
        #expect(demo.run(back, root: root).status == 0, "\(label)")
        #expect(try filesAfterStart(1, root, demo) == before, "\(label)")
      }
    }
  }

  @Test func `a secret that cannot stand in its file is refused before anything is written`() throws {
    try Demo.with { demo in
      try HostFile.write(Array("a\nb\n".utf8), to: demo.secrets + "/opt/demo/secrets/key", mode: 0o600)
      let outcome = demo.run(try install(1, demo))
      #expect(outcome.status != 0 && outcome.errors.contains("ND050"), "\(outcome)")
      #expect(try HostFile.status(demo.root + "/etc/imagegen/current") == nil)
    }
  }

  @Test func `fill makes no file that the release does not name`() throws {
    try Demo.with { demo in
      _ = try run(demo)
      #expect(demo.run("fill", "/etc/passwd").errors.contains("does not make /etc/passwd"))
    }
  }
}
