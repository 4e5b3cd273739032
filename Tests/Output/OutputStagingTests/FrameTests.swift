import Artifacts
import Digests
import Host
import OutputStaging
import Requirements
import Testing

/// Payloads as they go into bundles, compressed.
@Suite struct FrameTests {
  /// Three megabytes that get shorter.
  private static let payload = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 / 7 % 251) }

  private func put(_ bytes: [UInt8], _ site: Site) throws -> SHA256Digest {
    try HostFile.write(bytes, to: site.profiles + "/server", mode: 0o644)
    return SHA256.digest(of: bytes)
  }

  @Test(.requires(.zstd)) func aFrameIsMadeOnceAndLeavesNothing() async throws {
    try await Site.with { site in
      let digest = try put(Self.payload, site)
      let sources = site.sources
      let size = try #require(
        sources.frames.size(of: "server", digest: digest, size: Self.payload.count))
      try sources.frames.check()
      // The next node gets the same one, and the file is not needed any more.
      try HostFile.removeTree(site.profiles + "/server")
      #expect(sources.frames.size(of: "server", digest: digest, size: Self.payload.count) == size)
      let tree = try tree([
        artifact("bundle.tar", .concatenation([.frame(of: digest, size: size), .bytes([7])]))
      ])
      try await site.stage(from: sources) { stage in
        for node in ["node01", "node02"] { _ = try stage.writer.write(tree, node: node) }
        try stage.commit()
      }
      let written = try HostFile.read(site.fleet + "/node01/bundle.tar", limit: 1 << 22)
      #expect(written.count == (size + 511) / 512 * 512 + 1 && written.last == 7)
      #expect(
        try HostProgram.run(["zstd", "-dc"], input: Array(written.prefix(size))).output == Self.payload)
      #expect(try HostFile.read(site.fleet + "/node02/bundle.tar", limit: 1 << 22) == written)
      #expect(try HostFile.list(site.path).map(\.name) == ["out", "profiles"])
    }
  }

  @Test func whatDoesNotGetShorterStaysAsItIs() async throws {
    try await Site.with { site in
      let payload = try HostRandom.bytes(4000)
      let frames = site.sources.frames
      #expect(frames.size(of: "server", digest: try put(payload, site), size: payload.count) == nil)
      try frames.check()
    }
  }

  @Test func `a payload that is replaced after it was verified is hashed again`() async throws {
    try await Site.with { site in
      let payload = Self.payload + [2]
      let digest = try put(payload, site)
      #expect(site.sources.frames.size(of: "server", digest: digest, size: payload.count) != nil)
      #expect(VerifiedFiles.contains(try HostReader(site.profiles + "/server").status, with: digest))
      _ = try put(payload.reversed(), site)
      let frames = site.sources.frames
      #expect(frames.size(of: "server", digest: digest, size: payload.count) == nil)
      #expect(throws: StagingError.changed(path: site.profiles + "/server")) { try frames.check() }
    }
  }

  /// Nothing that was planned without the frame may be kept.
  @Test func aPayloadThatChangedIsSaid() async throws {
    try await Site.with { site in
      let digest = try put(Self.payload, site)
      for bytes in [Array(Self.payload.reversed()), Array(Self.payload.dropLast()), Self.payload + [1]] {
        _ = try put(bytes, site)
        let frames = site.sources.frames
        #expect(frames.size(of: "server", digest: digest, size: Self.payload.count) == nil)
        #expect(throws: StagingError.changed(path: site.profiles + "/server")) { try frames.check() }
      }
    }
  }
}
