import Bundles
import Digests
import Glibc
import Host
import Requirements
import Testing

/// A run is cut off before each of its calls, each call fails in every way, and power goes at every moment: the node
/// has the release from before or the one that was to come, whole. `$IMAGEGEN_FAULTS=all` asks for all of it, which
/// the jobs `install-*` of the soak suite do; otherwise it is a sample.
@Suite(.requires(.openSSL), .serialized) struct FaultTests {
  static let isFull = unsafe getenv("IMAGEGEN_FAULTS").map { unsafe String(cString: $0) } == "all"
  /// `$IMAGEGEN_ONE_IN=10` reduces the full sweep of errors to a seeded tenth of its runs.
  static let oneIn = unsafe getenv("IMAGEGEN_ONE_IN").map { unsafe Int(String(cString: $0)) ?? 0 } ?? 1
  /// EIO, ENOSPC, EDQUOT, EROFS, EACCES, EPERM, ENOMEM, EMFILE, EINTR, EAGAIN, EEXIST, ELOOP, EXDEV, ETXTBSY, ENOSYS.
  static let errnos: [Int32] = [5, 28, 122, 30, 13, 1, 12, 24, 4, 11, 17, 40, 18, 26, 38]

  /// Runs that are to survive everything: what was there before, and what is asked for.
  enum Case: String, CaseIterable {
    case first, upgrade, rollback, stage, staged, secrets
    /// Back for good; from a release that waits to be confirmed; the same once its time is up.
    case forGood, revert, expiry
    /// Back, as a rollout asks for it after a failed health check.
    case withdrawal
    /// A release that waits to be confirmed, and what confirms it.
    case unconfirmed, confirm
    /// Back to a release that is named, as a rollout asks for it.
    case named
    /// An update between two trees, from single files to a tree, and back to those.
    case tree, toTree, fromTree
    /// Back to a tree from an unconfirmed release whose directory has got a file of the host.
    case pastData

    /// Which of the two releases have a tree.
    var trees: [Bool] { [self == .tree || self == .pastData, [.tree, .toTree, .fromTree].contains(self)] }

    /// Whether another release is active afterwards.
    var switches: Bool { self != .stage }
  }

  /// A root in the state that a case begins from, the words it says, and what must hold.
  private func prepare(_ what: Case, _ demo: Demo) throws -> (words: [String], invariants: Invariants) {
    let drafts = [1, 2].map { Demo.draft($0, hasTree: what.trees[$0 - 1]) }
    let releases = try drafts.map { try demo.write($0.bytes(demo.signer), $0.manifest.version) }
    let digests = try drafts.map { SHA256.digest(of: try $0.manifest.encoded()).description }
    let install = releases.map { ["install", $0, "--secrets", demo.secrets, "--no-start"] }
    let waiting = install[1] + ["--confirm-within", "2"]
    let (before, words): ([[String]], [String]) =
      switch what {
      case .first: ([], install[0])
      case .upgrade, .tree, .toTree: ([install[0]], install[1])
      case .rollback, .fromTree: (install, ["rollback", "--no-start"])
      case .stage: ([install[0]], ["stage", releases[1]])
      case .staged: ([install[0], ["stage", releases[1]]], install[1])
      case .secrets: (install, ["secrets", "--from", demo.folder + "/renewed", "--no-start"])
      case .forGood: (install, ["rollback", "--for-good", "--no-start"])
      case .revert, .pastData: ([install[0], waiting], ["rollback", "--no-start"])
      case .withdrawal: ([install[0], waiting], ["rollback", "--if-unconfirmed", "--no-start"])
      case .expiry:
        ([install[0], waiting], ["rollback", "--for-good", "--unless-confirmed", "--no-start"])
      case .named: (install, ["rollback", "--to", "0.1.0", "--confirm-within", "2", "--no-start"])
      case .unconfirmed: ([install[0]], waiting)
      case .confirm: ([install[0], waiting], ["confirm", demo.digests[1], "--no-start"])
      }
    let renewed = demo.folder + "/renewed/opt/demo/secrets"
    try HostFile.makeDirectories(renewed, mode: 0o755)
    try HostFile.write(Array("renewed\n".utf8), to: renewed + "/key", mode: 0o600)
    if what == .expiry { try HostFile.makeDirectories(demo.root + "/run", mode: 0o755) }
    for words in before {
      let outcome = demo.run(words)
      try #require(outcome.status == 0, "\(words): \(outcome.errors)")
    }
    let (one, two) = (
      (name: digests[0], files: Invariants.files(drafts[0])),
      (name: digests[1], files: Invariants.files(drafts[1]))
    )
    let written: String? = [.tree, .pastData].contains(what) ? "opt/demo/data/ledger" : nil
    if let written {
      try HostFile.write(Array(written.utf8), to: Invariants.place(of: written, demo.root), mode: 0o644)
    }
    let snapshot = try Demo.snapshot(demo.root)
    var invariants =
      switch what {
      case .first: Invariants(demo: demo, before: snapshot, old: nil, new: one)
      case .rollback, .fromTree, .forGood, .revert, .expiry, .withdrawal, .pastData:
        Invariants(demo: demo, before: snapshot, old: two, new: one)
      case .secrets:
        Invariants(demo: demo, before: snapshot, old: two, new: (name: two.name + ".2", files: two.files))
      case .named:
        Invariants(demo: demo, before: snapshot, old: two, new: (name: one.name + ".2", files: one.files))
      default: Invariants(demo: demo, before: snapshot, old: one, new: two)
      }
    invariants.written = written
    return (words, invariants)
  }

  /// Which release has to be active after a run, where its status tells.
  private func active(_ what: Case, after status: Int32, _ invariants: Invariants) -> Invariants.Active? {
    guard what.switches else { return .old }
    // A release that could not be confirmed still waits for it.
    return what == .confirm && status != 0 ? nil : invariants.active(after: status)
  }

  /// Numbers from 1 to `count`: all of them, or so many drawn from them.
  private func points(_ count: Int, sample: Int, _ random: inout Draws) -> [Int] {
    if Self.isFull || count <= sample { return Array(1...count) }
    return (0..<sample).map { _ in random.next(below: count) + 1 }
  }

  /// A fresh copy of the root.
  private func copy(_ demo: Demo) throws -> String {
    try copy(demo.root, to: demo.folder + "/copy")
  }

  @discardableResult
  private func copy(_ folder: String, to copy: String) throws -> String {
    let words = ["sh", "-c", "rm -rf \"$2\" && cp -a \"$1\" \"$2\"", "sh", folder, copy]
    try #require(try HostProgram.run(words).status == 0)
    return copy
  }

  @Test(arguments: Case.allCases) func killedBeforeEveryCall(what: Case) throws {
    try Demo.with { demo in
      var random = Draws()
      let (words, invariants) = try prepare(what, demo)
      let whole = LabCalls()
      try #require(demo.run(words, calls: whole, root: try copy(demo)).status == 0)
      var points = 0
      for call in self.points(whole.count, sample: 4, &random) {
        let root = try copy(demo)
        let calls = LabCalls()
        calls.killBefore = call - 1
        demo.run(words, calls: calls, root: root)
        #expect(
          calls.names.prefix(call) == whole.names.prefix(call), "\(what) \(call): another way was taken")
        // The recovery is cut off as well: here before one of its calls, below before each.
        let kept = try copy(root, to: demo.folder + "/kept")
        let recovering = LabCalls()
        demo.run(["recover"], calls: recovering, root: root)
        let second = random.next(below: recovering.count) + 1
        try copy(kept, to: root)
        let cut = LabCalls()
        cut.killBefore = second - 1
        demo.run(["recover"], calls: cut, root: root)
        try invariants.hold(
          root, "\(what): killed before \(call), recovery before \(second), seed \(random.seed)")
        points += 1
      }
      print("figure: kill-calls-\(what) \(whole.count)")
      print("figure: kills-\(what) \(points)")
    }
  }

  /// Every call of a run with every call of the recovery from it. Between two changes to the disk it does not matter
  /// before which call a process was killed: what is left is the same. So one pair is tried for all that leave the
  /// same, and all that it stands for are counted.
  @Test(arguments: Case.allCases) func killedAndKilledAgain(what: Case) throws {
    try Demo.with { demo in
      var random = Draws()
      let (words, invariants) = try prepare(what, demo)
      let whole = LabCalls()
      try #require(demo.run(words, calls: whole, root: try copy(demo)).status == 0)
      let first = whole.alike
      #expect(first.reduce(0) { $0 + $1.count } == whole.count)
      var (tried, pairs) = (0, 0)
      for index in points(first.count, sample: 2, &random) {
        let root = try copy(demo)
        let calls = LabCalls()
        calls.killBefore = first[index - 1].lowerBound - 1
        demo.run(words, calls: calls, root: root)
        let kept = try copy(root, to: demo.folder + "/kept")
        let recovering = LabCalls()
        demo.run(["recover"], calls: recovering, root: root)
        let second = recovering.alike
        for other in points(second.count, sample: 2, &random) {
          try copy(kept, to: root)
          let cut = LabCalls()
          cut.killBefore = second[other - 1].lowerBound - 1
          demo.run(["recover"], calls: cut, root: root)
          try invariants.hold(
            root, "\(what): killed before \(first[index - 1]), recovery before \(second[other - 1])")
          tried += 1
          pairs += first[index - 1].count * second[other - 1].count
        }
        // Its other calls leave what this one does: so the recovery from each of them makes the same calls.
        let last = LabCalls()
        last.killBefore = first[index - 1].upperBound - 1
        try copy(demo.root, to: root)
        demo.run(words, calls: last, root: root)
        #expect(try Demo.snapshot(root) == Demo.snapshot(kept), "\(what): \(first[index - 1])")
      }
      print("figure: pairs-\(what) \(pairs)")
      print("figure: pairs-tried-\(what) \(tried)")
    }
  }

  @Test(arguments: Case.allCases) func everyErrorAtEveryCall(what: Case) throws {
    try #require(Self.oneIn > 0, "set IMAGEGEN_ONE_IN to a whole number above 0")
    try Demo.with { demo in
      var random = Draws()
      let (words, invariants) = try prepare(what, demo)
      let whole = LabCalls()
      try #require(demo.run(words, calls: whole, root: try copy(demo)).status == 0)
      var asked = 0
      var root = try copy(demo)
      var isFresh = true
      for call in points(whole.count, sample: 5, &random) {
        for errno in Self.isFull ? Self.errnos : [Self.errnos[random.next(below: Self.errnos.count)]] {
          if Self.isFull, random.next(below: Self.oneIn) != 0 { continue }
          if !isFresh { root = try copy(demo) }
          let calls = LabCalls()
          calls.fail = (call, errno)
          let outcome = demo.run(words, calls: calls, root: root)
          #expect(calls.hasFailed)
          let label =
            "\(what): call \(call) (\(whole.names[call - 1])) fails with \(errno), seed \(random.seed)"
          #expect(outcome.status == 0 || !outcome.errors.isEmpty, "\(label)")
          let isTouched = try invariants.hold(
            root, mustBe: active(what, after: outcome.status, invariants), label)
          // Where nothing was done nothing need be put back.
          isFresh = calls.changes.isEmpty && !isTouched
          asked += 1
        }
      }
      for every in [2, 3] {
        let calls = LabCalls()
        calls.shortWrites = every
        let root = try copy(demo)
        #expect(demo.run(words, calls: calls, root: root).status == 0)
        try invariants.hold(root, mustBe: what.switches ? .new : .old, "\(what): short writes")
      }
      print("figure: errors-\(what) \(asked)")
    }
  }

  /// What others write takes the last room, and it stays so: the run ends by itself, one way or the other.
  /// The links beside data need the reserve, which only a real file system has: see Tests/Rollout/Lab/trees.py.
  @Test(arguments: Case.allCases.filter { $0 != .pastData })
  func theDiskIsFullFromEveryCallOn(what: Case) throws {
    try Demo.with { demo in
      var random = Draws()
      let (words, invariants) = try prepare(what, demo)
      let whole = LabCalls()
      try #require(demo.run(words, calls: whole, root: try copy(demo)).status == 0)
      let asked = points(whole.count, sample: 5, &random)
      for call in asked {
        let calls = LabCalls()
        calls.fullFrom = call
        let root = try copy(demo)
        let outcome = demo.run(words, calls: calls, root: root)
        let label = "\(what): full from call \(call) (\(whole.names[call - 1])), seed \(random.seed)"
        #expect([0, 31].contains(outcome.status), "\(label): \(outcome.errors)")
        let waits = try HostFile.status(root + "/etc/imagegen/unconfirmed") != nil
        let isOpen = try HostFile.status(root + "/etc/imagegen/log") != nil
        #expect(isOpen == waits, "\(label): it is not at its end")
        try invariants.hold(root, mustBe: active(what, after: outcome.status, invariants), label)
      }
      print("figure: full-\(what) \(asked.count)")
    }
  }

  @Test(arguments: Case.allCases) func powerGoesAtEveryMoment(what: Case) throws {
    try Demo.with { demo in
      var random = Draws()
      let (words, invariants) = try prepare(what, demo)
      let root = try copy(demo)
      let calls = LabCalls()
      try #require(demo.run(words, calls: calls, root: root).status == 0)
      let disk = try DiskModel(folder: demo.root)
      var states = 0
      for moment in points(calls.changes.count, sample: 4, &random) + [calls.changes.count] {
        var model = disk
        for change in calls.changes.prefix(moment) { model.apply(change) }
        for choice in DiskModel.Choice.all(pending: model.pending, isFull: Self.isFull, &random) {
          let left = demo.folder + "/left"
          try? HostFile.removeTree(left)
          try model.write(to: left, choice)
          let label =
            "\(what): power goes after \(moment) of \(calls.changes.count) changes, \(choice), seed \(random.seed)"
          // I4: what was said to be done is done.
          let done: Invariants.Active = what.switches ? .new : .old
          try invariants.hold(left, mustBe: moment == calls.changes.count ? done : nil, label)
          states += 1
        }
      }
      print("figure: power-moments-\(what) \(calls.changes.count)")
      print("figure: power-states-\(what) \(states)")
    }
  }
}

/// Numbers from a seed, the same every time; the seed is in every message.
struct Draws {
  let seed: UInt64
  private var state: UInt64

  init() {
    seed = unsafe getenv("IMAGEGEN_SEED").flatMap { unsafe UInt64(String(cString: $0)) } ?? 20_251_212
    state = seed
  }

  mutating func next(below limit: Int) -> Int {
    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return Int((state >> 33) % UInt64(max(1, limit)))
  }
}
