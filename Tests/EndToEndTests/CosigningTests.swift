import Host
import Requirements
import Testing

/// Two people build one release, each with a key that the other never sees.
@Suite struct CosigningTests {
  private static let bundle = "unibus/homer/bundle/homer-0.1.0.tar"

  /// The other one has the certificates, which are public, and a key of their own; we have its public half.
  private func meet(_ place: Workplace) throws {
    try place.edit("profiles/unibus/fleet.yaml", "release: {", "release: {compression: zstd, ")
    try place.require("secrets", "unibus")
    let script = """
      umask 077 && mkdir theirs && cd secrets && find unibus -name '*.crt' -exec cp --parents '{}' ../theirs ';'
      """
    try #require(try HostProgram.run(["sh", "-c", script], directory: place.folder).status == 0)
    try place.require("secrets", "unibus", "--release-key", "grace", "--secrets", "theirs")
    #expect(try place.names("theirs/unibus/keys") == ["release-grace.key", "release-grace.pub"])
    #expect(try place.mode("theirs/unibus/keys/release-grace.key") == 0o600)
    try place.require("build", "homer", "--secrets", "theirs", "--out", "their-out")
    try place.copy(
      "\(place.folder)/theirs/unibus/keys/release-grace.pub",
      to: place.secrets + "/unibus/keys/release-grace.pub")
  }

  @Test(.requires(.rootOrNamespaces)) func aNodeThatAsksForTwoKeysGetsThem() throws {
    try Workplace.with { place in
      try meet(place)
      let built = try place.require("build", "homer", "--signatures", "their-out")
      #expect(!built.errors.contains("[BU"), "\(built.errors)")
      let keys = place.secrets + "/unibus/keys/"
      let node = try NodeRoot(
        place.folder + "/root", keys: [keys + "release.pub", keys + "release-grace.pub"])
      try HostFile.write(Array("2\n".utf8), to: node.root + "/etc/imagegen/keys.d/threshold", mode: 0o644)
      let ours = place.out + "/" + Self.bundle
      let verified = try node.install(["verify", ours])
      #expect(verified.status == 0, "\(verified.errors)")
      #expect(try node.install(["verify", "\(place.folder)/their-out/\(Self.bundle)"]).status == 14)
      // One of them twice is one: all lines are of one length, so the archive stays one.
      var bytes = try HostFile.read(ours, limit: 1 << 24)
      let mark = Array("ed25519 ".utf8)
      let lines = bytes.indices.filter { bytes[$0...].starts(with: mark) }
      try #require(lines.count == 2)
      let length = lines[1] - lines[0]
      bytes.replaceSubrange(lines[1]..<(lines[1] + length), with: bytes[lines[0]..<lines[1]])
      try HostFile.write(bytes, to: place.folder + "/twice.tar", mode: 0o644)
      #expect(try node.install(["verify", place.folder + "/twice.tar"]).status == 14)
    }
  }

  @Test func onlyWhatHoldsIsTakenAlong() throws {
    try Workplace.with { place in
      try meet(place)
      try place.require("build", "homer", "--signatures", "their-out")
      let former = try Fingerprint.of(place.out)
      let refuse = { (why: String) in
        let built = try place.run("build", "homer", "--signatures", "their-out")
        #expect(built.status == 1 && built.errors.contains("error[BU007]"), "\(why): \(built.errors)")
        #expect(Fingerprint.difference(former, try Fingerprint.of(place.out)) == nil)
      }
      try HostFile.rename(
        place.secrets + "/unibus/keys/release-grace.pub", to: place.folder + "/release-grace.pub")
      try refuse("a key that nobody here knows")
      try HostFile.rename(
        place.folder + "/release-grace.pub", to: place.secrets + "/unibus/keys/release-grace.pub")
      try place.edit("profiles/unibus/fleet.yaml", "sequence: 1", "sequence: 2")
      try refuse("another release")
      try place.edit("profiles/unibus/fleet.yaml", "sequence: 2", "sequence: 1")
      try HostFile.removeTree("\(place.folder)/their-out/\(Self.bundle)")
      try refuse("no bundle")
    }
  }

  /// Each key of the folder signs: the old one and the new one, while nodes change from one to the other.
  @Test func everyKeySigns() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      try place.require("secrets", "unibus", "--release-key", "next")
      let signatures = {
        let words = ["tar", "-xOf", place.out + "/" + Self.bundle, "manifest.sig"]
        return Outcome(try HostProgram.run(words)).output.split(separator: "\n").count
      }
      try place.require("build", "homer")
      #expect(try signatures() == 2)
      try HostFile.setMode(0o644, of: place.secrets + "/unibus/keys/release-next.key")
      #expect(try place.require("build", "homer").errors.contains("warning[BU006]"))
      #expect(try signatures() == 1)
      let checked = try place.run("secrets", "unibus", "--check")
      #expect(checked.status == 1 && checked.errors.contains("release-next.key"), "\(checked.errors)")
    }
  }
}
