import Host
import Requirements
import Testing

@testable import NodeConnections

/// Functions of the NixOS script, on a machine whose programs are stand-ins.
@Suite(.requires(.nix)) struct NixOSScriptTests {
  private static let secret: String = "hunter2-hunter2"
  private static let blanking: String = "exec sed s/\(secret)/[secret]/"

  /// - Parameter programs: Shell scripts by name.
  private func output(of line: String, programs: [String: String] = [:]) throws -> String {
    let folder: String = try HostFile.makeTemporaryDirectory(prefix: "nixos-script")
    defer { try? HostFile.removeTree(folder) }
    var all: [String: String] = programs
    for name in ["cat", "cut", "find", "grep", "mkdir", "mktemp", "nix-instantiate", "rm", "sed", "tr"] {
      all[name] = "exec \(try #require(HostProgram.find(name))) \"$@\""
    }
    for (name, text) in all {
      try HostFile.write(Array("#!/bin/sh\n\(text)\n".utf8), to: "\(folder)/\(name)", mode: 0o755)
    }
    let result: HostProgram.Result = try HostProgram.run(
      ["/bin/sh", "-c", NodeShell.nixosScript(), "script", "eval", line],
      environment: ["PATH": folder, "HOME": folder], directory: folder)
    return String(decoding: result.output + result.errors, as: UTF8.self)
  }

  private func quote(secrets: String?, installer: String?) throws -> String {
    try output(
      of: (secrets.map { "imagegen_secrets=\($0); " } ?? "") + "quote 'it is \(Self.secret)'",
      programs: installer.map { ["imagegen-install": $0] } ?? [:])
  }

  @Test(arguments: [nil, "exit 2", "cat; [ $# = 1 ]"] as [String?])
  func `an answer that cannot be blanked is withheld, unless the node has no secret`(installer: String?)
    throws
  {
    for secrets in ["/etc/token", nil] {
      #expect(try quote(secrets: secrets, installer: installer) == "[withheld: it may contain a secret]\n")
    }
    #expect(try quote(secrets: "", installer: installer) == "it is \(Self.secret)\n")
  }

  @Test func `an answer is blanked only by an installer that is told the secrets`() throws {
    #expect(try quote(secrets: "/etc/token", installer: Self.blanking) == "it is [secret]\n")
    #expect(try quote(secrets: nil, installer: "exec cat").hasPrefix("[withheld"))
  }

  @Test func `units that cannot be read are not taken for units without directories`() throws {
    let line: String = "directories key ."
    #expect(try output(of: line).contains("unreadable cannot list the data directories"))
    let unit: String =
      "mkdir -p etc/systemd/system; echo StateDirectory=a -b /c >etc/systemd/system/a.service; "
    #expect(try output(of: unit + line) == "key /var/lib/a\nkey /c\n")
  }

  @Test func `a long field is blanked before it is cut`() throws {
    let start: String = String(repeating: "x", count: 70)
    let said: String = try output(
      of: """
        imagegen_secrets=/etc/token asked='GET /' code=200 body='{"state": "\(start)\(Self.secret) more"}'
        has_field state up; has_field other up; body=no; has_field state up
        body='{"state": "up"}'; has_field state up && echo ready
        """, programs: ["imagegen-install": Self.blanking])
    let reasons: [String] = [
      "state is \(start)[secret] m, not up", "other is missing", "the body is not JSON",
    ]
    #expect(said == reasons.map { "GET /: 200, but \($0)\n" }.joined() + "ready\n")
  }

  @Test(
    arguments: [
      (["lsblk": "echo ext4"], false), (["lsblk": "echo ext4; echo crypto_LUKS"], true),
      (["lsblk": "exit 1"], true),
      ([:], true), (["lsblk": ":", "zfs": "echo none"], false), (["lsblk": ":", "zfs": "echo prompt"], true),
      (["lsblk": ":", "zfs": "exit 1"], true),
    ] as [([String: String], Bool)])
  func `disks may be locked unless the node knows that they are not`(programs: [String: String], may: Bool)
    throws
  {
    #expect(try output(of: "may_have_locked_disks; echo $?", programs: programs) == (may ? "0\n" : "1\n"))
  }
}
