import Host
import Requirements
import Testing

/// The file that extends AppArmor's profiles to releases. Tests/VM/apparmor shows what a kernel makes of it.
@Suite(.requires(.openSSL)) struct ConfinementTests {
  private func install(_ bundle: String, _ demo: Demo) throws {
    let outcome = demo.run("install", bundle, "--secrets", demo.secrets, "--no-start")
    try #require(outcome.status == 0, "\(outcome.errors)")
  }

  private func alias(_ demo: Demo) throws -> String? {
    let bytes = try HostFile.read(demo.root + "/etc/apparmor.d/tunables/etc.d/imagegen", limit: 4096)
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").first { $0.hasPrefix("alias") }.map {
      String($0)
    }
  }

  @Test func `the alias names each release before it is active, and has no wildcard`() throws {
    try Demo.with { demo in
      try HostFile.makeDirectories(demo.root + "/etc/apparmor.d", mode: 0o755)
      let bundles = try demo.releases()
      try install(bundles[0], demo)
      #expect(try alias(demo) == "alias / -> \"/var/lib/imagegen/releases/\(demo.digests[0])/files/\",")
      #expect(demo.run("stage", bundles[1], "--secrets", demo.secrets).status == 0)
      let both = demo.digests.prefix(2).sorted().joined(separator: ",")
      #expect(try alias(demo) == "alias / -> \"/var/lib/imagegen/releases/{\(both)}/files/\",")
    }
  }

  @Test(arguments: ["remove", "eject"]) func `the file goes when imagegen leaves`(verb: String) throws {
    try Demo.with { demo in
      try HostFile.makeDirectories(demo.root + "/etc/apparmor.d/local", mode: 0o755)
      let before = try Demo.snapshot(demo.root + "/etc/apparmor.d")
      try install(try demo.releases()[0], demo)
      try #require(try alias(demo) != nil)
      #expect(demo.run(verb, "--no-start").status == 0)
      #expect(try Demo.snapshot(demo.root + "/etc/apparmor.d") == before)
    }
  }

  @Test func `a root without AppArmor and apt gets no such file`() throws {
    try Demo.with { demo in
      try install(try demo.releases()[0], demo)
      #expect(try HostFile.status(demo.root + "/etc/apparmor.d") == nil)
    }
  }
}
