import Host
import Testing

/// `secrets --check` reads public release keys as nodes do.
@Suite struct ReleaseKeyFileTests {
  @Test func `an untidy key is accepted, and a damaged one of another signer is reported`() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      let keys = place.folder + "/secrets/unibus/keys"
      let line = try HostFile.read(keys + "/release.pub", limit: 4096).dropLast()
      for name in ["release.pub", "release-grace.pub"] {
        try HostFile.write([0xEF, 0xBB, 0xBF, 13, 10] + line, to: keys + "/" + name, mode: 0o644)
      }
      try place.require("secrets", "unibus", "--check")
      try HostFile.write([10] + line.dropLast(4), to: keys + "/release-grace.pub", mode: 0o644)
      let outcome = try place.run("secrets", "unibus", "--check")
      #expect(outcome.status == 1)
      #expect(
        (outcome.output + outcome.errors).contains("keys/release-grace.pub is damaged: line 2: not a key"))
    }
  }
}
