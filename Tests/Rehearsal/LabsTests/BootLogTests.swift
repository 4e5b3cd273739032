import Digests
import FleetModel
import Encodings
import NetbootEmission
import Testing

@testable import Labs

/// With lines that dnsmasq 2.90 and nginx 1.22 wrote.
@Suite struct BootLogTests {
  private let kernel = StoredFile(name: "vmlinuz", digest: SHA256.digest(of: [1]), size: 7)
  private let archive = StoredFile(name: "base.cpio", digest: SHA256.digest(of: [2]), size: 8)

  private func log() throws -> BootLog {
    let json = """
      {"machines": [{"fleet": "f", "node": "node01", "host": "node01", "words": [], "state": "discover",
        "cards": [{"mac": "52:54:00:00:01:01", "address": "192.168.100.11"}],
        "kernel": \(file(kernel)), "initrds": [{"as": "base", "file": \(file(archive))}]}],
       "subnets": [], "loaders": {}}
      """
    let plan = try JSONReader.parse(Array(json.utf8))
    return BootLog(plan: try #require(BootPlan(json: plan)), root: "/srv/pxe")
  }

  private func file(_ file: StoredFile) -> String {
    "{\"name\": \"\(file.name)\", \"sha256\": \"\(file.digest)\", \"size\": \(file.size)}"
  }

  @Test func namesOfDnsmasq() throws {
    var log = try log()
    for (line, text) in [
      (
        "dnsmasq-dhcp[42]: 453405215 DHCPACK(br0) 192.168.100.11 52:54:00:00:01:01 node01",
        "node01    dhcp             -  192.168.100.11\n"
      ),
      (
        "dnsmasq-tftp[42]: sent /srv/pxe/current/tftp/undionly.kpxe to 192.168.100.11",
        "node01    ipxe            99  current/tftp/undionly.kpxe\n"
      ),
      (
        "dnsmasq-tftp: sent /srv/pxe/current/tftp/autoexec.ipxe to 192.168.100.11",
        "node01    script          99  current/tftp/autoexec.ipxe\n"
      ),
      (
        "dnsmasq-tftp: file /srv/pxe/current/tftp/none not found for 192.168.100.11",
        "node01    ipxe             0  current/tftp/none  (not found)\n"
      ),
      (
        "dnsmasq-tftp: failed sending /srv/pxe/current/tftp/undionly.kpxe to 192.168.100.12",
        "192.168.100.12 ipxe             -  current/tftp/undionly.kpxe  (the machine does not answer)\n"
      ),
      (
        "dnsmasq-dhcp: 8192 DHCPDISCOVER(br0) 02:aa:00:00:00:01 ignored",
        "02:aa:00:00:00:01 dhcp             -  (no published machine has this MAC address)\n"
      ),
    ] {
      #expect(log.event(ofNames: line) { _ in 99 }?.text == text, "\(line)")
    }
    for line in [
      "dnsmasq-tftp: error 8 User aborted the transfer received from 192.168.100.11",
      "dnsmasq: started, version 2.90 DNS disabled", "dnsmasq-dhcp: 1 DHCPACK(br0)", "", ": ", "dnsmasq-tftp",
      "dnsmasq-dhcp: 453405215 vendor class: PXEClient:Arch:00007:UNDI:003010",
    ] {
      #expect(log.event(ofNames: line) { _ in nil } == nil, "\(line)")
    }
  }

  private func web(_ request: String, status: Int = 200, bytes: Int = 5, done: String = "OK") -> String {
    """
    {"from":"192.168.100.11","method":"GET","request":"\(request)","status":"\(status)","bytes":"\(bytes)",\
    "done":"\(done)"}
    """
  }

  @Test func requestsOfNginx() throws {
    let log = try log()
    for (line, json) in [
      (web("/\(kernel.path)"), "\"step\":\"kernel\""), (web("/\(archive.path)"), "\"step\":\"initrd\""),
      (web("/current/http/boot.ipxe"), "\"step\":\"script\""),
      (web("/current/tftp/snponly-x86_64.efi"), "\"step\":\"ipxe\""), (web("/other"), "\"step\":\"file\""),
      (
        web("/report/node01/fit?fit=yes", status: 204, bytes: 0),
        "\"step\":\"report\",\"node\":\"node01\",\"address\":\"192.168.100.11\",\"path\":\"node01/fit?fit=yes\",\"bytes\":0}"
      ),
      (web("/none", status: 404), "\"problem\":\"not found\""),
      (web("/none", status: 500), "\"problem\":\"status 500\""),
      (web("/a", done: ""), "\"problem\":\"interrupted\""),
    ] {
      let event = try #require(log.event(ofWeb: line))
      #expect(String(decoding: event.json.compact, as: UTF8.self).contains(json), "\(line)")
    }
    let size = web("/\(kernel.path)").replacing("GET", with: "HEAD")
    for line in ["", "{}", "2026/11/22 [notice] 1#1: start", "[1]", size] {
      #expect(log.event(ofWeb: line) == nil, "\(line)")
    }
  }

  @Test(arguments: [
    ("fit?fit=yes&memory=1", "matches its profile"),
    ("fit?fit=no&reason=a+b", "does not match its profile: a b"),
    ("stage?stage=failed:+a%3Db%1B%0A", "installation: failed: a=b"),
  ])
  func `a report is printed in words`(report: String, words: String) throws {
    let event = try #require(try log().event(ofWeb: web("/report/node01/" + report, status: 204)))
    #expect(event.text.hasSuffix("  \(words)\n"))
  }

  @Test func segmentsAreRead() throws {
    let segment = try LabSegment("230.0.0.1:1234", local: "127.0.0.1")
    #expect(segment.group == "230.0.0.1" && segment.port == 1234)
    for word in ["230.0.0.1", "230.0.0.1:0", "230.0.0.1:70000", "::1:3", ""] {
      #expect(throws: LabError.self, "\(word)") { try LabSegment(word, local: "127.0.0.1") }
    }
  }
}
