import Bundles
import Diagnostics
import Encodings
import Host
import Requirements
import Testing

@testable import NodeConnections

struct NodeShellTests {
  @Test(.requires(.openSSH))
  func `a node's settings do not reach a jump host of the same name`() async throws {
    var host = RemoteHost(node: "node01", destination: "gate.my.example", user: "deployer")
    (host.port, host.jump, host.aliases) = (2201, "gate.my.example", ["[gate.my.example]:2201"])
    let files = try ClientFiles(hosts: [host], knownHosts: "/nonexistent/known_hosts")
    defer { try? HostFile.removeTree(files.directory) }
    // ssh(1) itself says what it makes of them.
    func settings(_ options: [String]) throws -> [String] {
      let result = try HostProgram.run(["ssh", "-G"] + options + ["gate.my.example"])
      #expect(result.status == 0, "\(result.errors.textLines)")
      return result.output.textLines
    }
    let own: Set = [
      "user deployer", "port 2201", "hostkeyalias [gate.my.example]:2201", "userknownhostsfile \(files.pins)",
    ]
    let node = try settings(await Endpoint(host, files).options(.shared))
    #expect(own.isSubset(of: node) && node.contains("stricthostkeychecking true"))
    #expect(own.isDisjoint(with: try settings(["-F", files.path(.shared)])))
  }

  @Test(arguments: 1...40)
  func `output begins after the mark, in whatever pieces it arrives`(size: Int) throws {
    let script = "printf welcome\n" + ScriptOutput.announcement + "echo own\n"
    let bytes = try HostProgram.run(["sh", "-c", script]).output
    let output = ScriptOutput()
    let kept = try stride(from: 0, to: bytes.count, by: size).flatMap {
      try output.keep(Array(bytes[$0...].prefix(size)), of: .standardOutput)
    }
    #expect(kept == Array("own\n".utf8) && output.process != nil)
  }

  @Test(arguments: [(0, []), (1, [2, 5, 31]), (5, [31]), (6, [])] as [(Int, [Int])])
  func `a refusal is waited out only where a rate limit may be its cause`(accepted: Int, seconds: [Int]) {
    var pauses = Pauses(accepted: accepted, hasAnswered: false, hasPassedJumpHost: false)
    let all = (0..<9).compactMap { _ in pauses.next(after: .refused) }
    #expect(all == seconds.map { Duration.seconds($0) })
  }

  @Test(arguments: ["sudo: a password is required", "sudo-rs: interactive authentication is required"])
  func `each sudo's demand for a password is understood`(line: String) {
    #expect(ConnectionFailure(start: [line], status: 1) == .needsPassword)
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
      .silent("ssh: connect to host node01 port 22: Connection refused", .refused)
    ),
    ("root@node01: Permission denied (publickey).", .noLogin("root@node01: Permission denied (publickey).")),
  ])
  func `a failed connection says why`(text: String, failure: ConnectionFailure) {
    #expect(ConnectionFailure(login: Array(text.utf8).textLines) == failure)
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
        trust.release.pub ZWQyNTUxOSAxY2Q1OWRiNTRkODY3MzU4IE1SdklWVEt2SUkvTXhGSEpEcFdaN1hrZ1pyVkZMSHNqSkNTRXFXUGl4NFk9Cg==

        """.utf8))
    let status = try #require(answer.status)
    #expect(answer.installer == "00ff" && answer.trust.trusted.count == 1 && answer.system == "debian 12")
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
