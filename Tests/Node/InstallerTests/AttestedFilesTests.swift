import Bundles
import Host
import Requirements
import Testing

@testable import Installer

/// Tests `--attested-at`, with which `plan` and `stage` do not read the files that `attest` has just read.
@Suite(.requires(.openSSL)) struct AttestedFilesTests {
  /// A file that both of the demo's releases have.
  private static let sharedFile = "opt/demo/data/3"

  /// Installs the first release and damages it. The body gets the next bundle, and the damaged file's status change time.
  private func withDamagedRelease(hasTree: Bool, _ body: (Demo, String, Int) throws -> Void) throws {
    try Demo.with { demo in
      let bundles = try [1, 2].map {
        try demo.write(Demo.draft($0, hasTree: hasTree).bytes(demo.signer), "release\($0)")
      }
      try #require(demo.run("install", bundles[0], "--secrets", demo.secrets).status == 0)
      let id = try HostFile.target(of: demo.root + "/" + NodePaths.current).dropFirst("sets/".count)
      let path = demo.root + "/" + NodePaths.stored(Self.sharedFile, in: String(id))
      try HostFile.write(HostFile.read(path, limit: 1 << 20).reversed(), to: path, mode: 0o644)
      try body(demo, bundles[1], #require(try HostFile.status(path)).changed)
    }
  }

  @Test(arguments: [false, true])
  func `a file that was written after the attestation is read again`(hasTree: Bool) throws {
    try withDamagedRelease(hasTree: hasTree) { demo, bundle, damageTime in
      for command in [["plan", "--check"], ["stage"]] {
        let outcome = demo.run(command + [bundle, "--attested-at", "\(damageTime)"])
        #expect(outcome.status != 0 && outcome.errors.contains("content differs"), "\(outcome.errors)")
      }
    }
  }

  /// A failing disk changes a file without changing its status, so the damage seems older than the attestation.
  @Test(arguments: [false, true])
  func `damage that leaves no trace in the status is found before the switch`(hasTree: Bool) throws {
    try withDamagedRelease(hasTree: hasTree) { demo, bundle, damageTime in
      let before = try HostFile.target(of: demo.root + "/" + NodePaths.current)
      for command in [["plan", "--check"], ["stage"]] {
        let outcome = demo.run(command + [bundle, "--attested-at", "\(damageTime + 1)"])
        #expect(outcome.status == 0, "\(outcome.errors)")
      }
      for command in [["install", bundle], ["attest"]] {
        let outcome = demo.run(command)
        #expect(outcome.status != 0 && outcome.errors.contains("content differs"), "\(outcome.errors)")
      }
      #expect(try HostFile.target(of: demo.root + "/" + NodePaths.current) == before)
    }
  }

  @Test(arguments: [["install", "bundle.tar"], ["check", "bundle.tar"], ["attest"]])
  func `the commands that must read every file refuse the option`(command: [String]) throws {
    try Demo.with { demo in
      let outcome = demo.run(command + ["--attested-at", "1"])
      #expect(outcome.status == ExitCode.usage.rawValue)
      #expect(outcome.errors.contains("--attested-at is an option of plan and stage"))
    }
  }
}
