import Digests
import Host
import BootRoots
import Synchronization
import Testing

/// Said by who publishes to who walks.
private final class End: Sendable {
  let isReached = Atomic(false)
}

@Suite struct BootRootTests {
  private func with<Result>(_ body: (String) async throws -> Result) async throws -> Result {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "boot-root")
    defer { try? HostFile.removeTree(folder) }
    return try await body(folder + "/pxe")
  }

  /// Works on a root under its lock.
  @discardableResult
  nonisolated(nonsending) static func use<Value>(
    _ path: String, patience: Int = 10,
    _ work: nonisolated(nonsending) (borrowing BootRoot) async throws -> Value
  ) async throws -> Value {
    try await BootRoot.with(path, patience: patience) {
      root async throws(BootRootError) -> Result<Value, any Error> in
      do { return .success(try await work(root)) } catch { return .failure(error) }
    }.get()
  }

  static func stored(_ bytes: [UInt8], _ name: String) -> String {
    let digest = SHA256.digest(of: bytes).description
    return "store/sha256/\(digest.prefix(2))/\(digest)/\(name)"
  }

  /// A generation whose files all say which one they are of.
  static func publish(_ number: Int, to path: String) async throws {
    try await Self.use(path) { root in
      let kernel = Array("kernel \(number)".utf8)
      let place = stored(kernel, "kernel")
      try root.store([(place, DigestedBytes(kernel))])
      try await root.publish(
        number,
        files: [
          BootFile("http/boot.ipxe", Array("\(folder(number))".utf8)),
          BootFile("http/node.ipxe", Array("\(number) \(place)".utf8)),
          BootFile("http/same.ipxe", Array("the same".utf8)),
        ], links: [("tftp/kernel", place)])
    }
  }

  static func folder(_ number: Int) -> String { String(String(100_000_000 + number).dropFirst()) }

  @Test func whatIsPublishedIsServed() async throws {
    try await with { path in
      for number in 1...3 { try await Self.publish(number, to: path) }
      try await Self.use(path) { root in
        #expect(try root.serving() == 3)
        #expect(try root.numbers() == [1, 2, 3])
        #expect(try BootRoot.read("http/boot.ipxe", of: 2, in: root.path) == Array("00000002".utf8))
        #expect(try BootRoot.read("http/none.ipxe", of: 2, in: root.path) == nil)
        let same = try HostFile.status(path + "/generations/00000003/http/same.ipxe")
        #expect(same?.links == 3, "what does not change has a name more")
        try root.serve(1)
        #expect(try HostFile.target(of: path + "/current") == "generations/00000001")
      }
    }
  }

  /// What is kept gets another name unread, and is made anew only where it is gone. All else is compared.
  @Test(arguments: [("kept", "damage"), ("read", "damage"), ("kept", "gone"), ("read", "gone")])
  func whatIsDamagedIsMended(_ file: (path: String, harm: String)) async throws {
    try await with { path in
      let text = Array("the text".utf8)
      try await Self.use(path) { root in
        try await root.publish(1, files: ["kept", "read"].map { BootFile("http/\($0)", text) }, links: [])
        let harmed = "\(path)/generations/00000001/http/\(file.path)"
        if file.harm == "gone" {
          try HostFile.removeTree(harmed)
        } else {
          try HostFile.write(Array("the t?xt".utf8), to: harmed, mode: 0o644)
        }
        try await root.publish(
          2, files: [BootFile(kept: "http/kept", else: { text }), BootFile("http/read", text)], links: [])
        let isMended = try BootRoot.read("http/\(file.path)", of: 2, in: root.path) == text
        #expect(isMended == (file != ("kept", "damage")))
      }
    }
  }

  /// A file that never changes gets a name in every generation, and file systems allow so many: ext4 65,000.
  @Test func aFileWithAllTheNamesItMayHaveIsWrittenAnew() async throws {
    try await with { path in
      let text = Array("the text".utf8)
      try await Self.use(path) { root in
        try await root.publish(1, files: [BootFile("kept", text), BootFile("read", text)], links: [])
        let former = try HostFolder(path + "/generations/00000001")
        try HostFile.makeDirectories(path + "/names", mode: 0o755)
        let names = try HostFolder(path + "/names")
        for file in ["kept", "read"] {
          // Where there is no limit, a few show as much.
          for number in 0..<70_000 {
            do { try former.link(file, in: names, as: "\(file)\(number)") } catch { break }
          }
        }
        try await root.publish(
          2, files: [BootFile(kept: "kept", else: { text }), BootFile("read", text)], links: [])
        for file in ["kept", "read"] { #expect(try BootRoot.read(file, of: 2, in: root.path) == text) }
      }
    }
  }

  @Test func aPathThatIsNotTheDigestIsRefused() async throws {
    try await with { path in
      try await Self.use(path) { root in
        #expect(throws: BootRootError.self) {
          try root.store([(Self.stored([1], "kernel"), DigestedBytes([2]))])
        }
        for stored in ["kernel", "store/sha256/ab/../kernel"] {
          #expect(throws: BootRootError.self) { try root.store([(stored, DigestedBytes([1]))]) }
        }
      }
    }
  }

  @Test func aDamagedFileOfTheStoreIsMended() async throws {
    try await with { path in
      try await Self.publish(1, to: path)
      let kernel = Array("kernel 1".utf8)
      let stored = Self.stored(kernel, "kernel")
      try HostFile.write(Array("kernel !".utf8), to: path + "/" + stored, mode: 0o644)
      try await Self.use(path) { root in
        try root.store([(stored, DigestedBytes(kernel))])
        #expect(try HostFile.read(path + "/" + stored, limit: 100) == kernel)
      }
    }
  }

  @Test func aRootIsWrittenByOneAtATime() async throws {
    try await with { path in
      try await Self.use(path) { first in
        #expect(first.path == path)
        await #expect(throws: BootRootError.busy(root: path, process: HostMachine.process)) {
          try await Self.use(path, patience: 0) { _ in }
        }
      }
    }
  }

  @Test func whatAMachineMayReadIsNotCollected() async throws {
    try await with { path in
      for number in 1...4 { try await Self.publish(number, to: path) }
      try await Self.use(path) { root in
        let now = 1_000_000
        // 1 was retired two hours ago, 2 a minute ago, of 3 nobody knows, 4 serves.
        let needs = { (number: Int) -> [String]? in [Self.stored(Array("kernel \(number)".utf8), "kernel")] }
        let first = try root.collect(
          keep: 1, hours: 1, now: now, retired: [1: now - 7200, 2: now - 60], needs: needs)
        #expect(first.generations == [1] && first.files == 1)
        #expect(try root.numbers() == [2, 3, 4])
        #expect(try HostFile.status(path + "/" + Self.stored(Array("kernel 1".utf8), "kernel")) == nil)
        #expect(try root.has(Self.stored(Array("kernel 2".utf8), "kernel"), size: 8))
        // A manifest that cannot be read: nothing of the store goes.
        let second = try root.collect(keep: 1, hours: 0, now: now, retired: [2: 0], needs: { _ in nil })
        #expect(second.generations == [2] && second.files == 0)
      }
    }
  }

  @Test func `files that imagegen did not write are not collected`() async throws {
    try await with { path in
      for number in 1...3 { try await Self.publish(number, to: path) }
      let sums = DigestList.bytes(
        of: ["http/boot.ipxe", "http/node.ipxe", "http/same.ipxe", "tftp/kernel"].map {
          ($0, SHA256.digest(of: []))
        })
      for number in [1, 2] {
        try HostFile.write(sums, to: "\(path)/generations/\(Self.folder(number))/SHA256SUMS", mode: 0o644)
      }
      let own = [
        path + "/generations/00000002/http/memtest.ipxe", path + "/store/sha256/ab/notes/list",
        path + "/generations/.notes",
      ]
      for file in own {
        let folder = String(file[..<(file.lastIndex(of: "/") ?? file.startIndex)])
        try HostFile.makeDirectories(folder, mode: 0o755)
        try HostFile.write([10], to: file, mode: 0o644)
      }
      try await Self.use(path) { root in
        let result = try root.collect(
          keep: 1, hours: 1, now: 10_000, retired: [1: 0, 2: 0], needs: { _ in [] })
        #expect(result.generations == [1] && result.foreign == [own[0]])
      }
      for file in own { #expect(try HostFile.status(file) != nil, "\(file)") }
    }
  }

  /// Machines walk from the mutable name to what it names while generations come and go: as many as
  /// `$IMAGEGEN_GENERATIONS` says, by which `scripts/test soak boot-root-walks` asks for more.
  @Test func noWalkMixesGenerations() async throws {
    let generations = HostEnvironment.value("IMAGEGEN_GENERATIONS").flatMap { Int($0) } ?? 10
    let folder = try HostFile.makeTemporaryDirectory(prefix: "boot-root")
    defer { try? HostFile.removeTree(folder) }
    let path = folder + "/pxe"
    try await Self.publish(1, to: path)
    let end = End()
    let walks = try await withThrowingTaskGroup(of: Int.self) { group in
      for _ in 0..<8 {
        group.addTask {
          var walks = 0
          repeat {
            try Self.walk(path)
            walks += 1
            await Task.yield()
          } while !end.isReached.load(ordering: .relaxed)
          return walks
        }
      }
      group.addTask {
        for number in 2...generations {
          try await Self.publish(number, to: path)
          await Task.yield()
        }
        end.isReached.store(true, ordering: .relaxed)
        return 0
      }
      return try await group.reduce(0, +)
    }
    #expect(walks >= 8)
  }

  private static func walk(_ path: String) throws {
    let text = { (place: String) in
      String(decoding: try HostFile.read(path + "/" + place, limit: 1000), as: UTF8.self)
    }
    let generation = try text("current/http/boot.ipxe")
    let words = try text("generations/\(generation)/http/node.ipxe").split(separator: " ").map(String.init)
    try #require(words.count == 2 && Int(generation) == Int(words[0]))
    #expect(try text(words[1]) == "kernel \(words[0])")
  }
}
