import Host
import Repository
import Requirements
import SeededRandom
import Testing

/// What `Tests/Soak/fuzz` starts from, without libFuzzer. A broken promise of a reader ends the run.
@Suite struct SeedTests {
  @Test(.requires(.openSSL), arguments: FuzzedReader.allCases)
  func `a reader keeps its promises for its seeds and for damaged copies`(_ reader: FuzzedReader) throws {
    let seeds = try reader.seeds
    try #require(!seeds.isEmpty)
    seeds.forEach(reader.check)
    var random = SeededGenerator(seed: SeededGenerator.seed)
    // One input of these readers is a whole fleet or node.
    for _ in 0..<([.profiles, .units, .node].contains(reader) ? 40 : 1000) {
      reader.check(Self.damaged(seeds[random.below(seeds.count)], &random))
    }
  }

  @Test func `every reader is in the soak suite`() throws {
    let table = try HostFile.read(Repository.root + "/Tests/suites.toml", limit: 1 << 20)
    let words = String(decoding: table, as: UTF8.self).split(separator: "\n")
      .filter { $0.contains("run = \"Tests/Soak/fuzz ") }.flatMap { $0.split { !$0.isLetter } }
    #expect(FuzzedReader.allCases.filter { !words.contains($0.rawValue[...]) } == [])
  }

  private static func damaged(_ seed: [UInt8], _ random: inout SeededGenerator) -> [UInt8] {
    var bytes = seed
    for _ in 0...random.below(3) where !bytes.isEmpty {
      let start = random.below(bytes.count)
      let piece = start..<min(bytes.count, start + 1 + random.below(16))
      switch random.below(4) {
      case 0: bytes[start] = UInt8(random.below(256))
      case 1: bytes.removeSubrange(piece)
      case 2: bytes.insert(contentsOf: bytes[piece], at: random.below(bytes.count))
      default: bytes.removeSubrange(start...)
      }
    }
    return bytes
  }
}
