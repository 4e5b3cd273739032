import Bundles
import Digests
import Host
import Testing

/// What must hold of a node whatever happened to a run, once `recover` has been there.
struct Invariants {
  let demo: Demo
  /// The tree before the run.
  let before: [String: String]
  /// The release before, `nil` for none, and the one that was to come: their files' digests by path, and their names.
  let old: [String: SHA256Digest]?
  let new: [String: SHA256Digest]
  let (oldName, newName): (String?, String)

  /// A file that was written beside a program. Its content is its path.
  var written: String?

  /// Trees that were found to hold already: what comes of one does not depend on how it came about.
  private let held = Held()

  private final class Held {
    var trees = Set<[String: String]>()
  }

  init(
    demo: Demo, before: [String: String], old: (name: String, files: [String: SHA256Digest])?,
    new: (name: String, files: [String: SHA256Digest])
  ) {
    (self.demo, self.old, self.new) = (demo, old?.files, new.files)
    self.before = before.filter { !$0.key.hasPrefix("run/") }
    (oldName, newName) = (old?.name, new.name)
  }

  /// The digests of a draft's files by path.
  static func files(_ draft: BundleDraft) -> [String: SHA256Digest] {
    var found = draft.treeFiles
    for file in draft.manifest.files where file.tree == nil { found[file.path] = file.digest }
    return found
  }

  /// Recovers and checks, and says whether it did: a tree that was found to hold is left alone. `mustBe`: which release
  /// has to be active, where that is known.
  @discardableResult
  func hold(_ root: String, mustBe: Active? = nil, _ label: @autoclosure () -> String) throws -> Bool {
    var tree = try Self.snapshot(root)
    tree[""] = mustBe.map { "\($0)" }
    guard held.trees.insert(tree).inserted else { return false }
    // I7 in every state on the way, recovered or not.
    try secretIsClosed(root, label())
    let floorBefore = Self.number(root + "/etc/imagegen/floor")
    let recovered = demo.run("recover", root: root)
    #expect(
      [0, 33, 34].contains(recovered.status), "\(label()): recover \(recovered.status) \(recovered.errors)")
    let after = try Self.snapshot(root)
    // I5: nothing is left to recover, and asking again changes nothing.
    #expect(demo.run("recover", root: root).status == 0, "\(label())")
    #expect(try Self.snapshot(root) == after, "\(label())")
    guard after["etc/imagegen/unconfirmed"] == nil else {
      try endsWhole(root, after, mustBe, label())
      return true
    }
    try check(root, after, mustBe, floorBefore, label())
    return true
  }

  /// What is on the disk: /run is not.
  private static func snapshot(_ root: String) throws -> [String: String] {
    try Demo.snapshot(root).filter { !$0.key.hasPrefix("run/") }
  }

  /// A release that waits to be confirmed stays whole when it is, and goes without a trace when it is not.
  private func endsWhole(
    _ root: String, _ after: [String: String], _ mustBe: Active?, _ label: String
  ) throws {
    let isNew = after["etc/imagegen/current"] == "-> sets/\(newName)"
    if let mustBe { #expect(mustBe == (isNew ? .new : .old), "\(label)") }
    let floor = Self.number(root + "/etc/imagegen/floor")
    let twin = root + ".twin"
    try #require(
      try HostProgram.run(["sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", root, twin]).status == 0)
    let waiting = isNew ? newName : oldName ?? ""
    for (root, words, active) in [
      (twin, ["confirm", waiting, "--no-start"], isNew ? .new : .old),
      (root, ["rollback", "--no-start"], isNew ? .old : .new),
    ] as [(String, [String], Active)] {
      let outcome = demo.run(words, root: root)
      #expect(outcome.status == 0, "\(label): \(words[0]): \(outcome.errors)")
      let after = try Self.snapshot(root)
      #expect(after["etc/imagegen/unconfirmed"] == nil, "\(label)")
      try check(root, after, active, floor, "\(label), then \(words[0])")
    }
  }

  private func check(
    _ root: String, _ after: [String: String], _ mustBe: Active?, _ floorBefore: Int,
    _ label: @autoclosure () -> String
  ) throws {
    let active = try active(after, root, label())
    if let mustBe { #expect(active == mustBe, "\(label())") }
    // I1: everything is as it was signed, links and modes included.
    if active != .none {
      let attested = demo.run("attest", root: root)
      #expect(attested.status == 0, "\(label()): \(attested.errors)")
    }
    if let written {
      let content = Array(written.utf8)
      let copies = after.filter { $0.value.hasSuffix(SHA256.digest(of: content).description) }.keys
      #expect(
        try copies.map { root + "/" + $0 } == [Self.place(of: written, root)],
        "\(label()): \(copies)")
    }
    // I6: no stage, no log, no half-made pointer, no release that nobody names.
    for path in after.keys
    where path.contains(".stage") || path.hasSuffix(".new") || path.contains(".former~")
      || path == "etc/imagegen/log"
    {
      Issue.record("\(label()): \(path) is left")
    }
    let list = (try? HostFile.read(root + "/etc/imagegen/current/earlier", limit: 4096)) ?? []
    let earlier = String(decoding: list, as: UTF8.self).split(separator: "\n")
    let named = Set(earlier).union(
      ["current", "previous", "staged"].compactMap { after["etc/imagegen/\($0)"]?.split(separator: "/").last }
    )
    for folder in ["etc/imagegen/sets/", "var/lib/imagegen/releases/"] {
      for path in after.keys where path.hasPrefix(folder) && !path.dropFirst(folder.utf8.count).contains("/")
      {
        #expect(named.contains(path.split(separator: "/").last ?? ""), "\(label()): \(path) is left")
      }
    }
    // I9: the floor is a number and no lower than before.
    #expect(Self.number(root + "/etc/imagegen/floor") >= max(floorBefore, 0), "\(label())")
    try secretIsClosed(root, label())
  }

  enum Active { case none, old, new }

  /// I4: done, with rules passed over or without, means the new release, and so does 34; every other status the one from
  /// before.
  func active(after status: Int32) -> Active {
    [0, 34, 50].contains(status) ? .new : old == nil ? .none : .old
  }

  /// I2, I3 and I8: all of one release and nothing of another is to be seen, and everything else is as it was.
  private func active(_ after: [String: String], _ root: String, _ label: String) throws -> Active {
    let isNew = after["etc/imagegen/current"] == "-> sets/\(newName)"
    let isOld = !isNew && after["etc/imagegen/current"] != nil
    let shown = isNew ? new : isOld ? old ?? [:] : [:]
    for (path, digest) in shown {
      let content = try? HostFile.read(try Self.resolved(path, root), limit: 1 << 24)
      #expect(content.map { SHA256.digest(of: $0) } == digest, "\(label): \(path)")
    }
    let managed = Set(new.keys).union(old.map { Set($0.keys) } ?? [])
    for path in managed where shown[path] == nil {
      #expect(after[path] == nil, "\(label): \(path) is still there")
    }
    // What is neither release's nor the installer's is what it was, empty folders of releases left out.
    let own = { (path: String) in
      managed.contains(path) || path.hasPrefix("etc/imagegen") || path.hasPrefix("var/lib/imagegen")
        || path.hasPrefix("opt/demo") || path.contains("demo.service")
        || path.contains("imagegen-unconfirmed")
        || path == "etc/systemd/system/sysinit.target.wants"
        || path == "etc/systemd/system/multi-user.target.wants"
    }
    let (left, right) = (before.filter { !own($0.key) }, after.filter { !own($0.key) })
    #expect(left == right, "\(label)")
    return isNew ? .new : isOld ? .old : .none
  }

  /// Where a path leads that may be the host's own.
  static func place(of path: String, _ root: String) throws -> String {
    let isLinked = (BundleManifest.parents(of: path) + [path]).contains {
      (try? HostFile.status(root + "/" + $0))?.kind == .link
    }
    return isLinked ? try resolved(path, root) : root + "/" + path
  }

  /// The file that a path of the node leads to: through `current`, whose links begin at the node's root.
  private static func resolved(_ path: String, _ root: String) throws -> String {
    let link = try #require(
      (BundleManifest.parents(of: path) + [path]).first {
        (try? HostFile.status(root + "/" + $0))?.kind == .link
      })
    let target = try HostFile.target(of: root + "/" + link) + path.dropFirst(link.count)
    let set = root + "/etc/imagegen/" + (try HostFile.target(of: root + "/etc/imagegen/current"))
    let rest = target.dropFirst("/etc/imagegen/current/".utf8.count)
    guard rest.hasPrefix("files/") else { return set + "/" + rest }
    return root + (try HostFile.target(of: set + "/files")) + rest.dropFirst("files".utf8.count)
  }

  private static func number(_ path: String) -> Int {
    let text = (try? HostFile.read(path, limit: 100)).map { String(decoding: $0, as: UTF8.self) } ?? "0\n"
    return Int(text.dropLast()) ?? -1
  }

  /// I7: no file with the secret in it can be read by others, whatever it is called.
  private func secretIsClosed(_ root: String, _ label: String) throws {
    func walk(_ path: String) throws {
      for entry in try HostFile.list(path) {
        let inner = path + "/" + entry.name
        if entry.kind == .directory { try walk(inner) }
        guard entry.kind == .file, let status = try HostFile.status(inner), status.size <= Demo.secret.count,
          status.size > 8, status.mode & 0o077 != 0
        else { continue }
        let bytes = try HostFile.read(inner, limit: 1 << 16)
        #expect(!Demo.secret.starts(with: bytes), "\(label): \(inner) is open")
      }
    }
    for folder in ["/var/lib/imagegen", "/opt", "/etc/imagegen"]
    where try HostFile.status(root + folder) != nil {
      try walk(root + folder)
    }
  }
}
