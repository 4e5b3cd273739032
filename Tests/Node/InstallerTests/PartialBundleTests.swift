import Bundles
import Digests
import Encodings
import Host
import Requirements
import Testing

@testable import Installer

/// Bundles without the blobs that the node has.
@Suite(.requires(.openSSL)) struct PartialBundleTests {
  /// In both of the demo's releases.
  private static let shared = "opt/demo/data/3"

  private func with(_ body: (Demo, [String]) throws -> Void) throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      try #require(demo.run("install", releases[0], "--secrets", demo.secrets).status == 0)
      try body(demo, releases)
    }
  }

  private func missing(_ demo: Demo, _ bundle: String) throws -> [String] {
    let said = demo.run("plan", bundle, "--json").output
    return try #require(ReleasePlan(JSONReader.parse(Array(said.utf8.dropLast())))?.missing)
  }

  private func partial(_ demo: Demo, _ version: Int, blobs: [String]) throws -> String {
    let draft = Demo.draft(version)
    let bytes = try draft.bytes(demo.signer)
    let head =
      try BundleDraft.archive(Array(draft.members(demo.signer).prefix(3))).count
      - BundleLayout.endMarker.count
    let members = try #require(
      BundleMembers(head: head, size: bytes.count) { Array(bytes[$0...].prefix(512)) })
    let ranges = members.ranges(of: Set(blobs.compactMap { SHA256Digest($0) }))
    return try demo.write(ranges.flatMap { bytes[$0] }, "partial")
  }

  private func digests(_ version: Int) -> Set<String> {
    Set(Demo.draft(version).manifest.files.map(\.digest.description))
  }

  /// Keeps its size.
  private func change(_ demo: Demo) throws -> String {
    let path = "\(demo.root)/\(NodePaths.stored(Self.shared, in: demo.digests[0]))"
    let bytes = try HostFile.read(path, limit: 1 << 20)
    try HostFile.write(bytes.reversed(), to: path, mode: 0o644)
    return SHA256.digest(of: bytes).description
  }

  @Test func `a node names the blobs that it lacks, and installs the release from those alone`() throws {
    try with { demo, releases in
      let lacking = try missing(demo, releases[1])
      #expect(Set(lacking) == digests(2).subtracting(digests(1)) && lacking.count < digests(2).count)
      let bundle = try partial(demo, 2, blobs: lacking)
      #expect(demo.run("install", bundle).status == ExitCode.malformed.rawValue)
      for verb in ["verify", "stage", "install"] {
        let outcome = demo.run(verb, bundle, "--partial")
        #expect(outcome.status == 0, "\(verb): \(outcome.errors)")
      }
      // A change of one release's file does not reach the other one.
      _ = try change(demo)
      #expect(demo.run("attest").status == 0)
      #expect(try missing(demo, releases[0]).isEmpty)
    }
  }

  @Test func `a copy that was changed is missing, and a bundle that relies on it is refused`() throws {
    try with { demo, releases in
      let bundle = try partial(demo, 2, blobs: missing(demo, releases[1]))
      let changed = try change(demo)
      for verb in ["verify", "stage", "install"] {
        let outcome = demo.run(verb, bundle, "--partial", "--skip", "ND041")
        #expect(outcome.status == ExitCode.digest.rawValue && outcome.errors.contains(Self.shared), "\(verb)")
      }
      let lacking = try missing(demo, releases[1])
      #expect(lacking.contains(changed))
      let outcome = demo.run("install", try partial(demo, 2, blobs: lacking), "--partial", "--skip", "ND041")
      #expect(outcome.status == ExitCode.waived.rawValue, "\(outcome.errors)")
      #expect(demo.run("attest").status == 0)
    }
  }

  @Test func `a damaged blob of a partial bundle is refused`() throws {
    try with { demo, releases in
      var bytes = try HostFile.read(try partial(demo, 2, blobs: missing(demo, releases[1])), limit: 1 << 20)
      bytes[try #require(bytes.firstRange(of: Array("6 6 6 ".utf8))).lowerBound] = 55
      let outcome = demo.run("install", try demo.write(bytes, "damaged"), "--partial")
      #expect(outcome.status == ExitCode.digest.rawValue, "\(outcome.errors)")
    }
  }

  @Test func `the files of an unconfirmed release do not count, as it may go`() throws {
    try with { demo, releases in
      let lacking = try missing(demo, releases[1])
      try #require(demo.run("install", releases[1], "--confirm-within", "1m").status == 0)
      #expect(try missing(demo, releases[1]) == lacking)
      try #require(demo.run("confirm", demo.digests[1]).status == 0)
      #expect(try missing(demo, releases[1]).isEmpty)
    }
  }
}
