import Host
import Encodings
import Testing

/// What nixos-anywhere does with its input that nobody expects: none of it can happen with what is written.
/// `Tests/Interop/nixos-anywhere` gives the same to nixos-anywhere itself.
@Suite struct InstallTrapTests {
  private struct Plan {
    let fleet: String
    let node: String
    let words: [String]

    func values(of option: String) -> [[String]] {
      words.indices.filter { words[$0] == option }.map {
        Array(words[($0 + 1)...].prefix { !$0.hasPrefix("--") })
      }
    }
  }

  /// Every plan of every example with NixOS nodes, with all secrets minted.
  private func plans(_ place: Workplace) throws -> [Plan] {
    for profiles in ["profiles/plasmacloud", "profiles/disks", "profiles/examples/hardware-report"] {
      let folder = ["--profiles", profiles]
      let checked = try place.run(["check"] + folder)
      for fleet in (checked.output + checked.errors).matches(of: /([a-z0-9-]+) \(/) {
        let minted = try place.run(["secrets", String(fleet.output.1)] + folder)
        try #require(minted.status == 0, "\(minted.errors)")
      }
      let built = try place.run(["build", "--all"] + folder)
      try #require(built.status == 0, "\(built.errors)")
    }
    return try place.files("out").filter { $0.hasSuffix("/install.json") }.map { path in
      let plan = try place.json("out/" + path)
      let words = try #require(plan["argv"]?.elements).compactMap(\.text)
      return Plan(
        fleet: String(path.prefix { $0 != "/" }), node: try #require(plan["node"]?.text), words: words)
    }
  }

  @Test func noneOfThemCanHappen() throws {
    try Workplace.with { place in
      let plans = try plans(place)
      #expect(plans.count == 3 + 23 + 1)
      for plan in plans {
        // What follows the last # names the node; a path: reference takes files that git does not know.
        #expect(plan.values(of: "--flake") == [["path:\(plan.fleet)/flake#\(plan.node)"]])
        // Paths over 35 characters are cut before chown sees them.
        #expect(!plan.words.contains("--chown"))
        // Detection of hardware postpones every evaluation until the machine runs the installer.
        #expect(!plan.words.contains("--generate-hardware-config"))
        // Nothing beside the options may be taken for the host.
        #expect(plan.words.first == "nixos-anywhere" && plan.words.last?.hasPrefix("root@") == true)
        for path in plan.values(of: "--extra-files").map({ $0[0] })
          + plan.values(of: "--disk-encryption-keys").map({ $0[1] })
        {
          #expect(path.hasPrefix("\(plan.fleet)/\(plan.node)/"), "\(path) lies beside the node's folder")
          #expect(try HostFile.status("\(place.out)/\(path)") != nil, "\(path) is not there")
        }
        try promptsNobody(plan, place)
        try leavesModesAlone(plan, place)
      }
    }
  }

  /// LUKS and ZFS ask at the console where no key is given.
  private func promptsNobody(_ plan: Plan, _ place: Workplace) throws {
    let disko = try place.text("out/\(plan.fleet)/flake/nodes/\(plan.node)/disko.nix")
    let count = disko.matches(of: /type = "luks"|encryption = "/).count
    let keys = disko.matches(of: /(passwordFile = "|keylocation = "file:\/\/)([^"]+)"/).map {
      String($0.output.2)
    }
    #expect(keys.count == count, "\(plan.fleet) asks somebody")
    let given = plan.values(of: "--disk-encryption-keys").map { $0[0] }
    #expect(Set(keys) == Set(given), "\(plan.fleet)")
  }

  /// The staged folder's modes become the target's: here by the same two tars, onto folders as NixOS has them.
  private func leavesModesAlone(_ plan: Plan, _ place: Workplace) throws {
    guard let staged = plan.values(of: "--extra-files").first?[0] else { return }
    let script = """
      set -e; rm -rf mnt; mkdir -m 755 mnt mnt/etc mnt/etc/ssh mnt/etc/nixos mnt/var mnt/var/lib
      tar -C "$1" -cpf- . | tar -C mnt -xf- --no-same-owner
      find mnt -type d ! -perm 755 -o -type f ! -perm 600 ! -perm 644 -o -type l -o ! -user "$(id -u)"
      """
    let moved = Outcome(
      try HostProgram.run(["sh", "-c", script, "sh", "out/" + staged], directory: place.folder))
    #expect(moved.status == 0 && moved.output == "", "\(plan.fleet): \(moved.output)\(moved.errors)")
    let secrets = try place.files("out/" + staged).filter {
      $0.hasSuffix("key") || $0.hasSuffix("cluster-config.json")
    }
    #expect(!secrets.isEmpty)
    for secret in secrets {
      #expect(try HostFile.status("\(place.folder)/mnt/\(secret)")?.mode == 0o600, "\(secret)")
    }
  }
}
