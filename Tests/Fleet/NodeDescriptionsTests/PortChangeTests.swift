import Artifacts
import FleetModel
import NodeDescriptions
import SeededRandom
import Testing

@Suite struct PortChangeTests {
  private func callers(_ blocks: String...) throws -> Callers {
    Callers(try blocks.map { Callers.Admission(source: try #require(AddressBlock($0))) })
  }

  private func entry(_ port: Int, _ callers: Callers, lifetime: PortTable.Lifetime = .declaration)
    -> PortTable.Entry
  {
    PortTable.Entry(
      PortSet.Member(transport: "tcp", numbers: port...port), callers: callers, service: "app",
      isFiltered: true,
      lifetime: lifetime)
  }

  @Test func `the host's sshd is open to everyone until an entry restricts it`() throws {
    let open = PortTable(hostPorts: [22])
    let restricted = PortTable([entry(22, try callers("198.51.100.7/32"), lifetime: .host)], hostPorts: [22])
    #expect(
      PortChange.all(from: open, to: restricted).map(\.description) == ["tcp 22: everyone -> 198.51.100.7"])
    #expect(PortChange.all(from: restricted, to: open).map(\.opens) == [true])
    #expect(PortChange.all(from: open, to: PortTable(hostPorts: [22, 2200])).isEmpty)
  }

  @Test func `a port of the host's own program is not called closed when it loses its rule`() throws {
    let former = PortTable([entry(5432, try callers("10.0.0.0/24"), lifetime: .host)])
    let change = try #require(PortChange.all(from: former, to: PortTable()).first)
    #expect(change.losesProtection && !change.closes)
    #expect(change.description == "tcp 5432: 10.0.0.0/24 -> everyone, if a program still listens there")
    #expect(PortChange.all(from: former, to: PortTable(closesOtherPorts: true)).map(\.closes) == [true])
  }

  @Test func `a port that is left to the modules neither opens nor closes, and still counts as a change`() {
    let changes = PortChange.all(
      from: PortTable([entry(80, .nobody)]), to: PortTable([entry(80, .chosenByModules)]))
    #expect(changes.map { $0.opens || $0.closes } == [false])
    #expect(changes.meaning?.kind == .port)
  }

  @Test(arguments: 1...20) func `blocks cover another exactly if they have each of its addresses`(
    seed: UInt64
  ) throws {
    var random = SeededGenerator(seed: seed)
    let blocks = try (0..<8).map { _ in
      let prefix = Int.random(in: 29...32, using: &random)
      let base = (Int.random(in: 0..<16, using: &random) >> (32 - prefix)) << (32 - prefix)
      return try #require(AddressBlock("10.0.0.\(base)/\(prefix)"))
    }
    let addresses = (0..<16).map { IPAddress.v4(10 << 24 | $0) }
    for text in ["10.0.0.0/28", "10.0.0.0/29", "10.0.0.8/30", "10.0.0.6/31"] {
      let block = try #require(AddressBlock(text))
      let hasAll = addresses.filter(block.contains).allSatisfy { address in
        blocks.contains { $0.contains(address) }
      }
      #expect(block.isCovered(by: blocks) == hasAll)
    }
  }

  @Test(arguments: 1...20) func `subtracting port sets keeps exactly the other numbers`(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    let sets = (0..<2).map { _ in
      PortSet(
        (0..<6).map { _ in
          let first = Int.random(in: 1...40, using: &random)
          return PortSet.Member(
            transport: Bool.random(using: &random) ? "tcp" : "udp",
            numbers: first...(first + Int.random(in: 0...8, using: &random)))
        })
    }
    let ports = { (set: PortSet) in
      Set(set.members.flatMap { member in member.numbers.map { "\(member.transport) \($0)" } })
    }
    #expect(ports(sets[0].subtracting(sets[1])) == ports(sets[0]).subtracting(ports(sets[1])))
  }
}
