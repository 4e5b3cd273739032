import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// A release's `sysctl` beside the host's own files. Tests/Rollout/Lab/own_host.py has the running kernel.
@Suite struct KernelSettingsTests {
  private func bundle(_ version: Int, setting: Bool, _ demo: Demo) throws -> String {
    var draft = Demo.draft(version)
    if setting {
      draft.manifest.kernelSettings = ["net.core.somaxconn"]
      draft.add(BundleManifest.HostChanges.kernelSettings, "net.core.somaxconn = 2048\n")
    }
    return try demo.write(draft.bytes(demo.signer), "release\(version)")
  }

  @Test(
    .requires(.openSSL),
    arguments: [
      ("etc/sysctl.d/99-local.conf", "net.core.somaxconn = 512"),
      ("etc/sysctl.d/zzz.conf", "-net/core/somaxconn=512"),
      ("usr/lib/sysctl.d/zz-vendor.conf", "; tuned\n  net.core.somaxconn\t= 512"),
    ])
  func `the settings come after every file that has them, and leave with the release`(
    path: String, text: String
  ) throws {
    try Demo.with { demo in
      let folder = demo.root + "/etc/sysctl.d"
      for place in [folder, demo.root + "/usr/lib/sysctl.d"] {
        try HostFile.makeDirectories(place, mode: 0o755)
      }
      try HostFile.write(Array(text.utf8), to: demo.root + "/" + path, mode: 0o644)
      let (before, words) = (try Demo.snapshot(folder), ["--secrets", demo.secrets, "--no-start"])
      let first = try bundle(1, setting: true, demo)
      #expect(
        demo.run("plan", first).output.contains("override net.core.somaxconn in /" + path)
          == path.hasPrefix("etc"))
      try #require(demo.run(["install", first] + words).status == 0)
      let last = try #require(try HostFile.list(folder).map(\.name).max())
      #expect(last > NodePaths.lastComponent(of: path) && last.hasSuffix("-imagegen.conf"))
      let stored = demo.root + "/" + NodePaths.stored("etc/sysctl.d/" + last, in: try activeName(demo))
      #expect(try HostFile.read(stored, limit: 100) == Array("net.core.somaxconn = 2048\n".utf8))
      #expect(demo.run("attest").status == 0)

      let second = try bundle(2, setting: false, demo)
      #expect(demo.run("plan", second).output.contains("set net.core.somaxconn = 512"))
      try #require(demo.run(["install", second] + words).status == 0)
      #expect(try Demo.snapshot(folder) == before)
      try #require(demo.run("rollback", "--to", "0.1.0", "--no-start").status == 0)
      #expect(try HostFile.list(folder).map(\.name).max() == last && demo.run("attest").status == 0)
    }
  }

  private func activeName(_ demo: Demo) throws -> String {
    NodePaths.lastComponent(of: try HostFile.target(of: demo.root + "/" + NodePaths.current))
  }

  @Test func `a key names the same setting with dots and with slashes`() {
    for key in ["net.ipv4.conf.eth0/7.forwarding", "net/ipv4/conf/eth0.7/forwarding"] {
      #expect(KernelSettings.path(of: key) == "proc/sys/net/ipv4/conf/eth0.7/forwarding")
    }
  }
}
