import Bundles
import Encodings
import Host
import Testing

@testable import NodeConnections

struct NodeShellTests {
  private let host = RemoteHost(node: "node01", destination: "node01.my.example", user: "root")

  @Test func `only the nodes' own blocks fix the known hosts, so jump hosts keep the operator's`() throws {
    let text = NodeShell.configuration(hosts: [host], knownHosts: "/srv/a b/known_hosts", sockets: "/run/x")
    #expect(text.contains("Host \"node01.my.example\"\n  UserKnownHostsFile \"/srv/a b/known_hosts\"\n"))
    let folder = try HostFile.makeTemporaryDirectory(prefix: "ssh")
    defer { try? HostFile.removeTree(folder) }
    try HostFile.write(Array(text.utf8), to: folder + "/config", mode: 0o600)
    // ssh(1) itself says what it makes of the file.
    func settings(_ destination: String) throws -> [Substring] {
      let result = try HostProgram.run(["ssh", "-G", "-F", folder + "/config", destination])
      #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
      return String(decoding: result.output, as: UTF8.self).split(separator: "\n")
    }
    let node = try settings("node01.my.example")
    #expect(node.contains("stricthostkeychecking true"))
    #expect(
      node.contains("userknownhostsfile \"/srv/a b/known_hosts\"")
        || node.contains("userknownhostsfile /srv/a b/known_hosts"))
    #expect(node.contains("hostkeyalias node01.my.example"))
    #expect(try !settings("jump.my.example").contains { $0.contains("/srv/a b/known_hosts") })
  }

  @Test(arguments: [
    (
      "No ED25519 host key is known for node01 and you have requested strict checking.\nHost key verification failed.",
      ConnectionFailure.noHostKey
    ),
    (
      "@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @\nSHA256:a+b/c.\r\nHost key verification failed.",
      .otherHostKey(shown: "SHA256:a+b/c", pinned: nil)
    ),
    (
      "ssh: connect to host node01 port 22: Connection refused",
      .silent("ssh: connect to host node01 port 22: Connection refused")
    ),
    ("root@node01: Permission denied (publickey).", .noLogin("root@node01: Permission denied (publickey).")),
  ])
  func `a failed connection says why`(text: String, failure: ConnectionFailure) {
    #expect(ConnectionFailure(status: 255, errors: Array(text.utf8)) == failure)
    #expect(ConnectionFailure(status: 1, errors: Array(text.utf8)) == nil)
  }

  @Test func `a word for the shell stays one word`() throws {
    let word = "a 'b' '\u{301} $(c) \"d\"\\"
    let result = try HostProgram.run(["sh", "-c", "printf %s " + shellWord(word)])
    #expect(result.output == Array(word.utf8))
  }
}

struct NodeAnswerTests {
  @Test func `what a node says is read, and what an earlier installer leaves out is missing`() throws {
    let answer = NodeAnswer(
      Array(
        """
        installer 00ff
        status {"active":"ab12","node":"node01","version":"0.2.0","sequence":2,"interrupted":false,"idle":["a.service"]}
        attest {"predicate":{"differences":[{"path":"/etc/a","what":"content differs"}]}}
        architecture x86_64
        system debian 12
        key /etc/imagegen/keys.d/release.pub

        """.utf8))
    let status = try #require(answer.status)
    #expect(answer.installer == "00ff" && answer.hasKeys && answer.system == "debian 12")
    #expect(status.release?.version == "0.2.0")
    #expect(status.broken == ["a.service"])
    #expect(status.differences == ["/etc/a"])
    #expect(status.services.isEmpty && status.lease == nil)
  }

  @Test(arguments: [
    ("6.1.0-9-amd64", "6.1.0-10-amd64 6.1.0-9-amd64", true),
    ("6.1.0-10-amd64", "6.1.0-10-amd64 6.1.0-9-amd64", false),
    ("6.1.0-9-amd64", "6.1.0-10-cloud-amd64 6.1.0-10-amd64.dpkg-tmp", false), ("6.1.0-9-amd64", "", false),
    ("6.1.0-28-cloud-amd64", "6.12.9+bpo-cloud-amd64", true),
    ("6.12.43+deb13-amd64", "6.12.48+deb13-amd64", true),
    ("5.15.0-99-generic", "5.15.0-100-generic", true), ("6.8.0-51-generic", "6.8.0-1021-aws", false),
  ])
  func `a newer kernel of the same flavour needs a reboot`(running: String, installed: String, isDue: Bool) {
    #expect(NodeAnswer(Array("kernel \(running)\nkernels \(installed) \n".utf8)).needsReboot == isDue)
  }

  @Test func `versions of installers compare by their numbers`() {
    let version = { NodeAnswer(Array("installer.version \($0 as String)\n".utf8)).installerVersion }
    #expect(version("imagegen-install 0.2.0") == DottedVersion("0.2.0") && version("") == nil)
    #expect(DottedVersion("0.10.0") > DottedVersion("0.2.1"))
  }

  @Test func `a bare machine has no status`() {
    let answer = NodeAnswer(Array("architecture x86_64\nsystem debian 12\n".utf8))
    #expect(answer.installer == nil && answer.status == nil && !answer.hasKeys)
  }
}
