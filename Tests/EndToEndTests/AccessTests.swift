import Encodings
import Testing

/// `access.port` and `access.jump` reach everything that connects or listens.
@Suite struct AccessTests {
  private func set(_ lines: String..., in place: Workplace) throws {
    try place.edit(
      "profiles/plasmacloud/fleet.yaml", "  access:\n", "  access:\n" + lines.map { "    \($0)\n" }.joined())
  }

  @Test func `sshd, pins, nixos-anywhere and the runbook get the port and the jump hosts`() throws {
    try Workplace.with { place in
      let jump = "ci@gate:2022,[fd00::1]"
      try set("port: 2200", "jump: '\(jump)'", in: place)
      try place.require("secrets", "plasmacloud")
      try place.require("build", "plasmacloud/node01")
      let system = try place.text("out/plasmacloud/flake/nodes/node01/configuration.nix")
      #expect(
        system.split(whereSeparator: \.isWhitespace).joined(separator: " ").contains("mkDefault [ 22 2200 ]"))
      let words =
        try place.json("out/plasmacloud/node01/install.json")["argv"]?.elements?.compactMap(\.text) ?? []
      #expect(words.joined(separator: " ").contains("--ssh-port 2200 --ssh-option ProxyJump=\(jump)"))
      #expect(try place.text("out/plasmacloud/RUNBOOK.md").contains("-p 2200 root@node01"))
      #expect(try place.text("secrets/plasmacloud/known_hosts").contains("[192.168.100.11]:2200"))
    }
  }

  @Test(arguments: ["-F", "a b", "a,", "@a", "a:0", "a:", "$(a)", "a%h", "fd00::1", "[a]"])
  func `a jump host that ssh would misread is refused`(jump: String) throws {
    try Workplace.with { place in
      try set("jump: '\(jump)'", in: place)
      let outcome = try place.run("check", "plasmacloud/node01")
      #expect(outcome.status == 1 && (outcome.output + outcome.errors).contains("[USER@]HOST[:PORT]"))
    }
  }
}
