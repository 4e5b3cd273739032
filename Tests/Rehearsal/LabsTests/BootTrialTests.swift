import BootRoots
import Digests
import FleetModel
import Encodings
import NetbootEmission
import Testing

@testable import Labs

@Suite struct BootTrialTests {
  private func plan(kernel: UInt8 = 1, state: String = "discover", size: Int = 7) throws -> BootPlan {
    let nonce = state == "armed" ? "\"nonce\": \"0123456789abcdef0123456789abcdef\"," : ""
    let file = "{\"name\": \"vmlinuz\", \"sha256\": \"\(SHA256.digest(of: [kernel]))\", \"size\": \(size)}"
    let json = """
      {"machines": [{"fleet": "f", "node": "node01", "host": "node01", "words": ["console=ttyS0"],
        "state": "\(state)", \(nonce) "cards": [{"mac": "52:54:00:00:01:01", "address": "10.0.0.11"}],
        "kernel": \(file), "initrds": [{"as": "base", "file": \(file)}]}],
       "subnets": [{"block": "10.0.0.0/24"}], "loaders": {}}
      """
    return try #require(BootPlan(json: JSONReader.parse(Array(json.utf8))))
  }

  private func subject(_ plan: BootPlan, _ firmware: String = "uefi") throws -> BootSubject {
    BootSubject(try #require(plan.machines.first), of: plan, firmware: firmware)
  }

  /// What decides over a boot is in the digest, and nothing else.
  @Test func aSubjectIsWhatBoots() throws {
    let digest = try subject(plan()).digest
    #expect(try subject(plan()).digest == digest)
    #expect(try subject(plan(state: "armed")).digest == digest)
    #expect(try subject(plan(kernel: 2)).digest != digest)
    #expect(try subject(plan(), "uefi-http").digest != digest)
    var other = try plan()
    other.subnets += [try #require(BootSubnet(json: .object(["block": .string("10.9.0.0/24")])))]
    #expect(try subject(other).digest == digest)
    other.machines[0].words.append("quiet")
    #expect(try subject(other).digest != digest)
  }

  private static let good = [
    "[    0.0] Linux", "IMAGEGEN-DISPATCH generation=1 mac=52-54-00-00-01-01 platform=efi\r",
    "IMAGEGEN-IDENTITY fleet=f node=node01 host=node01 mac=52:54:00:00:01:01 address=10.0.0.11 uuid=none\r",
    "IMAGEGEN-CMDLINE kernel initrd=base console=ttyS0\r", "IMAGEGEN-FIT yes\r", "IMAGEGEN-READY node01\r",
  ]

  private func trial(
    _ lines: [String], fetched: [(String, Int)] = [("a", 1), ("b", 2)], reports: Bool = true
  )
    throws -> BootTrial
  {
    var trial = BootTrial(try subject(plan()), fetches: [("a", 1), ("b", 2)])
    for (path, bytes) in fetched { trial.take(BootEvent(.script, node: "node01", path: path, bytes: bytes)) }
    if reports { trial.take(BootEvent(.report, node: "node01")) }
    for line in lines { trial.take(console: line) }
    return trial
  }

  @Test func aGoodBootIsProved() throws {
    let trial = try trial(Self.good)
    #expect(trial.isOver && trial.faults.isEmpty, "\(trial.faults)")
    let proof = trial.proof(machinery: [("qemu", "7.2")], tool: "imagegen 1")
    #expect(BootProofs.holds(proof.pretty, for: try subject(plan())))
    #expect(!BootProofs.holds(proof.pretty, for: try subject(plan(kernel: 2))))
    #expect(!BootProofs.holds([], for: try subject(plan())))
    // It fetched once for the size, or began anew after a panic.
    #expect(try self.trial(Self.good + Self.good, fetched: [("a", 1), ("a", 1), ("b", 2)]).faults.isEmpty)
    #expect(try self.trial(["IMAGEGEN-FIT no: x"] + Self.good).faults.isEmpty)
  }

  @Test func whatIsNotSoIsSaid() throws {
    func faults(_ old: String, _ new: String) throws -> String {
      try trial(Self.good.map { $0.replacing(old, with: new) }).faults.joined(separator: "; ")
    }
    #expect(try faults("node=node01", "node=node02").contains("identified itself as"))
    #expect(try faults("mac=52:54:00:00:01:01", "mac=52:54:00:00:01:02").contains("identified itself as"))
    #expect(try faults("address=10.0.0.11", "address=10.0.0.12").contains("identified itself as"))
    #expect(
      try faults("console=ttyS0", "console=ttyS1").contains(
        "'kernel initrd=base console=ttyS0' was published"))
    #expect(try faults("kernel initrd", "initrd").contains("its kernel command line is 'initrd=base"))
    #expect(
      try faults("FIT yes", "FIT no: disk gone").contains("hardware does not match its profile: disk gone"))
    #expect(try faults("READY", "AWAY").contains("the boot timed out; its last line was: [    0.0] Linux"))
    #expect(try trial([]).faults == ["the boot timed out; the machine printed nothing"])
    #expect(try trial(Self.good, reports: false).faults == ["it did not report to the server"])
    #expect(try !trial(Self.good, reports: false).isOver)
    for fetched in [[("a", 1)], [("a", 1), ("b", 3)], [("b", 2)], [("a", 1), ("b", 2), ("c", 3)]] {
      #expect(try trial(Self.good, fetched: fetched).faults.count == 1, "\(fetched)")
    }
    var cut = BootTrial(try subject(plan()), fetches: [("a", 1)])
    cut.take(BootEvent(.script, node: "node01", path: "a", bytes: 1, problem: "interrupted"))
    cut.take(BootEvent(.report, node: "node01"))
    for line in Self.good { cut.take(console: line) }
    #expect(cut.faults == ["it fetched a not found, but a 1 bytes was expected"])
  }
}
