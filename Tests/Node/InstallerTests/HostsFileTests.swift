import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// /etc/hosts stays the host's file.
@Suite struct HostsFileTests {
  private static let names =
    "# Generated.\n127.0.0.1 localhost\n::1 localhost ip6-localhost\n10.0.0.1 n1\n10.0.0.2 n2\n"
  private static let own =
    "127.0.0.1\tlocalhost api.internal\n127.0.1.1 n1.example.org n1\n10.9.9.9 printer # upstairs\n"

  private func merged(_ text: String, _ names: String = names) -> String {
    String(decoding: HostsText(Array(text.utf8)).merged(with: Array(names.utf8)), as: UTF8.self)
  }

  private func read(_ demo: Demo) throws -> String {
    String(decoding: try HostFile.read(demo.root + "/etc/hosts", limit: 1 << 20), as: UTF8.self)
  }

  private func write(_ text: String, _ demo: Demo, to name: String = "hosts") throws {
    try HostFile.removeTree(demo.root + "/etc/" + name)
    try HostFile.write(Array(text.utf8), to: demo.root + "/etc/" + name, mode: 0o644)
  }

  private func install(
    _ version: Int, _ names: String?, _ demo: Demo, _ more: [String] = [], calls: LabCalls = LabCalls()
  )
    throws -> Demo.Outcome
  {
    var draft = Demo.draft(version)
    if let names { draft.add("etc/hosts", names) }
    let bundle = try demo.write(draft.bytes(demo.signer), "release\(version)")
    return demo.run(["install", bundle, "--secrets", demo.secrets, "--no-start"] + more, calls: calls)
  }

  @Test func `the host keeps its names and its domain, and its own name leads to the profile's address`() {
    #expect(
      merged(Self.own) == """
        # BEGIN imagegen. Edit the profile, or add your own lines below.
        ::1 localhost ip6-localhost
        10.0.0.1 n1.example.org n1
        10.0.0.2 n2
        127.0.1.1 n1.example.org
        # END imagegen
        127.0.0.1\tlocalhost api.internal
        # replaced by imagegen: 127.0.1.1 n1.example.org n1
        10.9.9.9 printer # upstairs

        """)
  }

  @Test(arguments: [
    own, "", "127.0.0.1 localhost n1", "10.0.0.2 N2\r\n\n\nfd00::2 n2\n", "10.5.5.5 n2 other\n",
    "# END imagegen\n",
  ])
  func `any file comes back byte for byte, and earlier releases leave no trace`(text: String) {
    let once = merged(text)
    #expect(merged(once) == once && merged(once, "") == text)
    #expect(merged(merged(text, "10.1.1.1 n2 printer\n")) == once)
    let pairs = HostsText.addressNamePairs(in: Array(once.utf8))
    #expect(pairs.filter { $0.hasSuffix(" n1") } == ["10.0.0.1 n1"])
    #expect(pairs.filter { $0.hasSuffix(" n2") && !$0.contains(":") } == ["10.0.0.2 n2"])
  }

  @Test(.requires(.openSSL))
  func `lines that are added later stay, and only the release's names are attested`() throws {
    try Demo.with { demo in
      try write(Self.own, demo)
      try #require(try install(1, Self.names, demo).status == 0)
      let later = "10.8.8.8 later\n"
      try write(try read(demo) + later, demo)
      #expect(demo.run("attest").status == 0)
      try #require(try install(2, "10.0.0.3 n2\n", demo).status == 0)
      #expect(try read(demo) == merged(Self.own + later, "10.0.0.3 n2\n"))
      try #require(demo.run("rollback", "--no-start").status == 0)
      #expect(try read(demo) == merged(Self.own + later))
      for edit in [
        merged(Self.own).replacing("10.0.0.2", with: "10.0.0.7"), merged(Self.own) + "10.0.0.7 n2\n",
      ] {
        try write(edit, demo)
        #expect(demo.run("attest").errors.contains("/etc/hosts"))
      }
      try write(merged(Self.own + later), demo)
      try #require(try install(3, nil, demo).status == 0)
      #expect(try read(demo) == Self.own + later)
    }
  }

  @Test(.requires(.openSSL))
  func `another address for a name of the release is refused, unless it may become a comment`() throws {
    try Demo.with { demo in
      try write("10.5.5.5 n2\n", demo)
      let refused = try install(1, Self.names, demo)
      #expect(refused.errors.contains("ND040") && refused.errors.contains("10.5.5.5 n2"), "\(refused.errors)")
      #expect(try read(demo) == "10.5.5.5 n2\n")
      #expect(try install(1, Self.names, demo, ["--skip", "ND040"]).status == 50)
      #expect(try install(2, Self.names, demo).status == 0)
      #expect(try read(demo).hasSuffix("# replaced by imagegen: 10.5.5.5 n2\n"))
    }
  }

  @Test(.requires(.openSSL))
  func `the link of an earlier installer is in order, and the next release brings the host's lines back`()
    throws
  {
    try Demo.with { demo in
      try #require(try install(1, Self.names, demo).status == 0)
      try write(Self.own, demo, to: "hosts.before-imagegen")
      try HostFile.removeTree(demo.root + "/etc/hosts")
      try HostFile.link(demo.root + "/etc/hosts", to: NodePaths.linkTarget(for: "etc/hosts"))
      #expect(demo.run("attest").status == 0)
      try #require(try install(2, Self.names, demo).status == 0)
      #expect(try read(demo) == merged(Self.own))
      #expect(try HostFile.status(demo.root + "/etc/hosts.before-imagegen") == nil)
    }
  }

  @Test(.requires(.openSSL))
  func `after a kill and a recovery the names are those of the active release`() throws {
    let prepare = { (demo: Demo) throws in
      try write(Self.own, demo)
      try #require(try install(1, Self.names, demo).status == 0)
    }
    let whole = LabCalls()
    try Demo.with { demo in
      try prepare(demo)
      try #require(try install(2, "10.0.0.3 n2\n", demo, calls: whole).status == 0)
    }
    let renames = whole.names.indices.filter { whole.names[$0] == "rename" }
    try #require(renames.count > 2)
    for point in renames {
      try Demo.with { demo in
        try prepare(demo)
        let killed = LabCalls()
        killed.killBefore = point
        _ = try install(2, "10.0.0.3 n2\n", demo, calls: killed)
        demo.run("recover", "--no-start")
        let isNew = demo.run("status").output.contains("0.2.0")
        #expect(try read(demo) == merged(Self.own, isNew ? "10.0.0.3 n2\n" : Self.names), "\(point)")
      }
    }
  }
}
