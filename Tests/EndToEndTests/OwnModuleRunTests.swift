import Host
import Testing

/// What a profile adds to a system: modules, a password for the console, a firewall.
@Suite struct OwnModuleRunTests {
  private static let hash = "$6$example$" + String(repeating: "a", count: 86)

  private func edit(_ path: String, in place: Workplace, _ change: (String) -> String) throws {
    try HostFile.write(Array(change(try place.text(path)).utf8), to: place.folder + "/" + path, mode: 0o644)
  }

  @Test func `modules of fleet and node are copied, and a change of them is told`() throws {
    try Workplace.with { place in
      let node = "profiles/plasmacloud/nodes/node01.yaml"
      try edit("profiles/plasmacloud/fleet.yaml", in: place) {
        $0.replacing("\ndefaults:\n", with: "\ndefaults:\n  nix: nix/common.nix\n")
      }
      try edit(node, in: place) { $0 + "nix: nix/own.nix\n" }
      try HostFile.makeDirectories(place.profiles + "/plasmacloud/nix", mode: 0o755)
      for (name, text) in [
        ("common", "{\n  imports = [ ./more.nix ];\n}\n"),
        ("more", "{\n  services.fwupd.enable = true;\n}\n"),
        ("own", "{\n  services.fstrim.enable = true;\n}\n"),
      ] {
        try HostFile.write(
          Array(text.utf8), to: "\(place.profiles)/plasmacloud/nix/\(name).nix", mode: 0o644)
      }
      try place.require("build", "plasmacloud")
      let flake = "out/plasmacloud/flake/nodes/"
      #expect(try place.names(flake + "node01/own/nix") == ["common.nix", "more.nix", "own.nix"])
      #expect(try place.names(flake + "node02/own/nix") == ["common.nix", "more.nix"])
      let configuration = try place.text(flake + "node01/configuration.nix")
      #expect(configuration.contains("    ./own/nix/common.nix\n    ./own/nix/own.nix\n"))
      try edit("profiles/plasmacloud/nix/more.nix", in: place) { $0.replacing("true", with: "false") }
      let difference = try place.run("diff", "plasmacloud/node02")
      #expect(difference.output.contains("own/nix/more.nix  (services.fwupd.enable changes"))
    }
  }

  @Test func `only the node gets the hash of its console password`() throws {
    try Workplace.with { place in
      try edit("profiles/plasmacloud/fleet.yaml", in: place) {
        $0.replacing("  access:\n", with: "  access:\n    password-hash: \"\(Self.hash)\"\n")
      }
      try place.require("build", "plasmacloud/node01")
      let path = "node01/extra-files/etc/nixos/secrets/console-password"
      let found = try place.files("out/plasmacloud").filter { file in
        String(
          decoding: try HostFile.read(place.out + "/plasmacloud/" + file, limit: 64 << 20), as: UTF8.self
        )
        .contains(Self.hash)
      }
      #expect(found == [path])
      #expect(try HostFile.status(place.out + "/plasmacloud/" + path)?.mode == 0o600)
      let configuration = try place.text("out/plasmacloud/flake/nodes/node01/configuration.nix")
      #expect(configuration.contains("hashedPasswordFile = \"/etc/nixos/secrets/console-password\";"))
    }
  }

  @Test func `a changed firewall of a Debian host is a change of ports`() throws {
    try Workplace.with { place in
      try place.require("init", "mine/lab")
      try place.require("build", "lab", "--profiles", "mine")
      try edit("mine/lab/services/hello.yaml", in: place) {
        $0.replacing("from: [peers, clients]", with: "from: [peers]")
      }
      let difference = try place.run("diff", "lab/node01", "--profiles", "mine")
      #expect(difference.output.contains("files/etc/imagegen/firewall.nft  (reconfigures the firewall)"))
      #expect(try place.run("diff", "lab/node01", "--profiles", "mine", "--fail-on", "port").status == 1)
    }
  }
}
