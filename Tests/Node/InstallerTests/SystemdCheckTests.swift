import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

/// The version of systemd that a manifest asks for.
@Suite(.requires(.openSSL)) struct SystemdCheckTests {
  private func check(_ demo: Demo, builder: String, calls: LabCalls = LabCalls()) throws -> Demo.Outcome {
    var draft = Demo.draft(1)
    draft.manifest.toolVersion = builder
    draft.manifest.target.systemdVersion = 252
    let bundle = try demo.write(draft.bytes(demo.signer), "release")
    return demo.run(
      "check", bundle, "--secrets", demo.secrets, calls: calls, root: calls.running.map { _ in "/" })
  }

  @Test(
    arguments: [
      ("0.2.0", "systemd 249 (249.11-0ubuntu3.12)\n+PAM", 20), ("0.10.0", "systemd 249 (249)\n", 20),
      ("0.2.0", "systemd 252 (252.39-1~deb12u1)\n", 0), ("0.2.0", "systemd 257 (257~rc1-4)\n", 0),
      ("0.1.0", "systemd 249 (249.11-0ubuntu3.12)\n", 0), ("0.2.0", "", 0),
    ] as [(String, String, Int32)])
  func `an earlier systemd refuses bundles whose builder knew the system's`(
    builder: String, version: String, status: Int32
  ) throws {
    try Demo.with { demo in
      let calls = LabCalls()
      calls.running = demo.root
      calls.answer = {
        NodeRun(status: 0, output: $0 == ["systemctl", "--version"] ? Array(version.utf8) : [])
      }
      let outcome = try check(demo, builder: builder, calls: calls)
      #expect(outcome.status == status, "\(outcome.errors)")
      let message = "[ND007]: the bundle needs systemd 252 or later, but this is systemd 249"
      #expect(outcome.errors.contains(message) == (status != 0))
    }
  }

  @Test(
    arguments: [
      ("lib/systemd", "249", 20), ("usr/lib/x86_64-linux-gnu/systemd", "251", 20),
      ("usr/lib/x86_64-linux-gnu/systemd", "252", 0), ("usr/lib64/systemd", "250.3-8.fc36", 20),
    ] as [(String, String, Int32)])
  func `a root that does not run is judged by the library of its systemd`(
    folder: String, version: String, status: Int32
  ) throws {
    try Demo.with { demo in
      try HostFile.makeDirectories("\(demo.root)/\(folder)", mode: 0o755)
      try HostFile.write([], to: "\(demo.root)/\(folder)/libsystemd-shared-\(version).so", mode: 0o644)
      #expect(try check(demo, builder: "0.2.0").status == status)
    }
  }
}
