import Testing

@testable import Deployment

@Suite struct OwnFlakeCheckTests {
  @Test(arguments: [
    ("aarch64-linux", "aarch64", true), ("riscv64-linux", "riscv64", true),
    ("powerpc64le-linux", "ppc64le", true),
    ("armv6l-linux", "armv7l", true), ("x86_64-linux", "aarch64", false), ("aarch64-linux", "armv7l", false),
  ])
  func `a platform of Nix is compared with what uname says`(platform: String, machine: String, fits: Bool) {
    #expect(
      (OwnFlakeCheck.processorFamily(of: platform) == OwnFlakeCheck.processorFamily(of: machine)) == fits)
  }

  @Test func `only a chosen host name identifies a machine`() {
    #expect(
      ["Web.example.org", "nixos", "", nil].map(OwnFlakeCheck.shortHostName) == ["web", nil, nil, nil])
  }
}
