import BundleReading
import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer
import Repository

/// Rules of the node by their page, and those that ask about the running system or about certificates: each refuses what
/// it is for, and lets its neighbour pass.
@Suite struct NodeRuleTests {
  /// docs/reference/node-rules.md has every exit status, and no other.
  @Test func `the page has every exit status`() throws {
    let page = String(
      decoding: try HostFile.read(Repository.root + "/docs/reference/node-rules.md", limit: 1 << 20),
      as: UTF8.self)
    let table = try #require(
      page.split(separator: "## Exit statuses").last?.split(separator: "\n\n").dropFirst().first)
    let listed = table.split(separator: "\n").dropFirst(2).flatMap { row in
      let ends = (row.split(separator: "|").first ?? "").split(separator: " to ").compactMap {
        Int32($0.split(separator: " ").joined())
      }
      return Array((ends.first ?? -1)...(ends.last ?? -1))
    }
    #expect(Set(ExitCode.allCases.map { $0.rawValue }) == Set(listed))
  }

  /// One change to a running node, to the laboratory or to the bundle; what refuses it, or nothing.
  static let running: [(NodeRule?, @Sendable (Demo, LabCalls, inout BundleDraft) throws -> Void)] = [
    (nil, { _, _, _ in }),
    (.port, { demo, _, draft in try listen(demo, "0A", &draft) }),
    // A connection is not a port that is taken.
    (nil, { demo, _, draft in try listen(demo, "01", &draft) }),
    (.address, { _, _, draft in draft.manifest.ports = [port(address: "10.0.0.7")] }),
    (nil, { _, _, draft in draft.manifest.ports = [port(address: "10.0.0.1")] }),
    (.clockSource, { _, calls, _ in calls.isClockSynchronised = false }),
    (.date, { _, _, draft in draft.manifest.epoch = 1_900_000_000 }),
    (.kernel, { _, _, draft in draft.manifest.kernelModules = ["wireguard"] }),
    (nil, { _, _, draft in draft.manifest.kernelModules = ["br_netfilter"] }),
    (.memory, { _, _, draft in draft.manifest.memory = 4 << 30 }),
    // The machine has 2 GiB, of which the kernel counts a little less.
    (nil, { _, _, draft in draft.manifest.memory = 2 << 30 }),
    (.diskLayout, { _, _, draft in draft.manifest.mounts = [mount("ext4")] }),
    (nil, { _, _, draft in draft.manifest.mounts = [mount("xfs")] }),
    (.peerName, { _, _, draft in draft.manifest.peers = [peer("nobody")] }),
    (nil, { _, _, draft in draft.manifest.peers = [peer("homer")] }),
    (.quorum, { _, calls, draft in try vote(calls, false, &draft) }),
    (nil, { _, calls, draft in try vote(calls, true, &draft) }),
  ]

  @Test(.requires(.openSSL), arguments: running.indices) func aRunningNodeIsAsked(index: Int) throws {
    let (rule, spoil) = Self.running[index]
    try Demo.with { demo in
      let files: [(String, String)] = [
        ("proc/1/net/fib_trie", "   |-- 10.0.0.1\n      /32 host LOCAL\n"),
        ("proc/meminfo", "MemTotal:        2014568 kB\nMemFree: 1 kB\n"),
        ("proc/1/mounts", "/dev/vda2 /srv xfs rw 0 0\n"), ("etc/hosts", "10.0.0.2 homer\n"),
        ("lib/modules/magnus/modules.dep", "kernel/net/br-netfilter.ko.xz: kernel/x.ko\n"),
      ]
      for (path, text) in files { try put(demo, path, text) }
      try HostFile.link(demo.root + "/proc/self", to: "1")
      let calls = LabCalls()
      calls.running = demo.root
      calls.answer = { _ in NodeRun(status: 2, output: []) }
      var draft = Demo.draft(1)
      try spoil(demo, calls, &draft)
      let bundle = try demo.write(draft.bytes(demo.signer), "running")
      let checked = demo.run("check", bundle, "--secrets", demo.secrets, calls: calls, root: "/")
      #expect(checked.status == rule?.code.rawValue ?? 0, "\(checked.errors)")
      #expect(
        checked.errors.contains("refused[\(rule?.rawValue ?? "")") == (rule != nil), "\(checked.errors)")
      guard let rule, rule.isWaivable else { return }
      let words = ["--secrets", demo.secrets, "--no-start", "--skip", rule.rawValue]
      #expect(demo.run(["install", bundle] + words, calls: calls, root: "/").status == 50)
      // What was passed over is known afterwards.
      #expect(demo.run("status").output.contains("waived: \(rule.rawValue)\n"))
      #expect(demo.run("status", "--json").output.contains("\"waived\":[\"\(rule.rawValue)\"]"))
    }
  }

  /// A voter that restarts is down for a moment: the others must have a majority without it.
  @Test(.requires(.openSSL), arguments: [(3, true, 28), (3, false, 0), (2, true, 0)])
  func `a running member is not counted for the time of its restart`(
    size: Int, isRunning: Bool, status: Int32
  ) throws {
    try Demo.with { demo in
      var drafts = [Demo.draft(1), Demo.draft(2)]
      for index in drafts.indices {
        drafts[index].manifest.peers =
          [Self.peer("homer")] + (size == 3 ? [Self.peer("10.0.0.3", port: 2)] : [])
        drafts[index].manifest.ports = [Self.port(address: nil)]
        drafts[index].manifest.quorums = [
          BundleManifest.Quorum(group: "demo", unit: "demo.service", size: size, need: 2, votes: true)
        ]
      }
      try put(demo, "etc/hosts", "10.0.0.2 homer\n")
      let first = try demo.write(drafts[0].bytes(demo.signer), "first")
      try #require(demo.run("install", first, "--secrets", demo.secrets, "--no-start").status == 0)
      let calls = LabCalls()
      calls.running = demo.root
      calls.closedPorts = isRunning ? [2] : [2, 8080]
      let second = try demo.write(drafts[1].bytes(demo.signer), "second")
      let checked = demo.run("check", second, calls: calls, root: "/")
      #expect(checked.status == status, "\(checked.errors)")
      #expect(checked.errors.contains("loses its majority") == (status != 0), "\(checked.errors)")
      // What is installed already restarts nothing.
      #expect(demo.run("check", first, calls: calls, root: "/").status == 0)
    }
  }

  private static func put(_ demo: Demo, _ path: String, _ text: String) throws {
    let full = demo.root + "/" + path
    try HostFile.makeDirectories(demo.root + "/" + NodePaths.parent(of: path), mode: 0o755)
    try HostFile.write(Array(text.utf8), to: full, mode: 0o644)
  }
  private func put(_ demo: Demo, _ path: String, _ text: String) throws { try Self.put(demo, path, text) }

  private static func port(address: String?) -> BundleManifest.Port {
    BundleManifest.Port(transport: "tcp", number: 8080, address: address, unit: "demo.service")
  }
  private static func mount(_ format: String) -> BundleManifest.Mount {
    BundleManifest.Mount(path: "/srv", format: format, bytes: 0)
  }
  private static func peer(_ host: String, port: Int = 1) -> BundleManifest.Peer {
    var peer = BundleManifest.Peer(node: host, host: host, transport: "tcp", port: port)
    peer.group = "demo"
    return peer
  }

  /// Somebody has a socket on the port, in this state (include/net/tcp_states.h).
  private static func listen(_ demo: Demo, _ state: String, _ draft: inout BundleDraft) throws {
    let row = "   0: 00000000:1F90 00000000:0000 \(state) 00000000:00000000 00:00000000 00000000 0 0 7 1\n"
    try put(demo, "proc/1/net/tcp", "  sl  local_address\n" + row)
    try put(demo, "proc/1/cgroup", "0::/system.slice/other.service\n")
    draft.manifest.ports = [port(address: nil)]
  }

  private static func vote(_ calls: LabCalls, _ hasPeers: Bool, _ draft: inout BundleDraft) throws {
    calls.hasPeers = hasPeers
    draft.manifest.peers = [peer("homer"), peer("10.0.0.3")]
    draft.manifest.quorums = [
      BundleManifest.Quorum(group: "demo", unit: "demo.service", size: 3, need: 2, votes: true)
    ]
  }

  // MARK: Programs

  @Test(
    .requires(.openSSL),
    arguments: [(1, true), (3, true), (4, false), (8, false), (15, false)] as [(UInt8, Bool)])
  func programsSayWhichProcessorTheyNeed(levels: UInt8, isFit: Bool) throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.add("opt/demo/x", Self.program(levels: levels), .program, mode: 0o755)
      let bundle = try demo.write(draft.bytes(demo.signer), "processor")
      // The laboratory's processor is x86-64-v2.
      let checked = demo.run("check", bundle, "--secrets", demo.secrets)
      #expect(checked.status == (isFit ? 0 : 20), "\(checked.errors)")
      #expect(checked.errors.contains("refused[ND006]: opt/demo/x: ") != isFit, "\(checked.errors)")
    }
  }

  /// The smallest file with a note of properties: bits for the levels that it needs, behind a property of another kind.
  private static func program(levels: UInt8) -> [UInt8] {
    var header = [UInt8](repeating: 0, count: 64)
    header.replaceSubrange(0..<7, with: [0x7f, 69, 76, 70, 2, 1, 1])
    (header[18], header[32], header[54], header[56]) = (62, 64, 56, 1)
    var row = [UInt8](repeating: 0, count: 56)
    row.replaceSubrange(0..<4, with: [0x53, 0xe5, 0x74, 0x64])
    let note: [UInt8] = [4, 0, 0, 0, 32, 0, 0, 0, 5, 0, 0, 0, 71, 78, 85, 0]
    let properties: [UInt8] = [
      2, 0, 0, 0xc0, 4, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 2, 0x80, 0, 0xc0, 4, 0, 0, 0, levels, 0, 0, 0, 0, 0,
      0, 0,
    ]
    (row[8], row[32]) = (120, UInt8(note.count + properties.count))
    return header + row + note + properties
  }
}
