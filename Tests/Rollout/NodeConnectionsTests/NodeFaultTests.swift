import Testing

@testable import NodeConnections

struct NodeFaultTests {
  private func answer(_ lines: String..., isBorrowed: Bool = false) -> NodeAnswer {
    NodeAnswer(Array((["architecture x86_64"] + lines).joined(separator: "\n").utf8), isBorrowed: isBorrowed)
  }

  private let active = #"status {"active":"abc","version":"1.0.0"}"#
  private let failure = #"status.log {"level":"ERROR","message":"cannot understand manifest.json"}"#

  @Test func `a machine without a release is bare, whatever its installer does`() {
    for bare in [answer(), answer("status.log exit status 126"), answer("status {}")] {
      #expect(bare.fault == nil && !bare.isSetUp)
    }
  }

  @Test func `a release that no installer describes is a fault, not an empty node`() {
    #expect(
      answer("release linked", "status.log exit status 40", failure).fault
        == NodeFault(.installer, "imagegen-install fails: cannot understand manifest.json"))
    #expect(answer("release linked", failure, isBorrowed: true).fault?.part == .machine)
    #expect(answer("release linked").fault?.reason == "it has a release, but no imagegen-install")
    #expect(answer("release linked", #"status {"active":"#).fault?.part == .installer)
    let damage = #"status.log {"level":"ERROR","message":"damaged","code":29,"rule":"ND041"}"#
    #expect(answer("release linked", damage).fault?.part == .release)
    #expect(answer(active, "unreadable cannot read /x").fault == NodeFault(.machine, "cannot read /x"))
  }

  @Test func `files that were not compared are not taken for unchanged`() {
    let unknown = answer("release linked", active, "attest.log exit status 139").status
    #expect(unknown?.unattested == "imagegen-install fails: exit status 139" && unknown?.isSettled == false)
    #expect(
      answer("release linked", active, #"attest {"predicate":{"differences":[]}}"#).status?.isSettled == true)
  }

  @Test func `only a comparison without differences spares the installer its own`() {
    let time = "attest.time 1800000000123456789"
    let intact = answer(active, time, #"attest {"predicate":{"differences":[]}}"#)
    #expect(intact.attestationArguments == ["--attested-at", "1800000000123456789"])
    let edited = #"attest {"predicate":{"differences":[{"path":"/etc/a","what":"content differs"}]}}"#
    for other in [
      answer(active), answer(active, time, edited), answer(active, time, "attest.log exit status 139"),
    ] {
      #expect(other.attestationArguments.isEmpty)
    }
  }
}
