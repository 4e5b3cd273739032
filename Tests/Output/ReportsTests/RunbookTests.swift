import FleetModel
import Host
import Reports
import Testing

@Suite struct RunbookTests {
  private static let nixos = Target.System.nixos(stateVersion: "25.11")
  private static let debian = Target.System.distribution(id: "debian", version: "12")

  private func text(_ fixture: Fixture, notes: [Name: String] = [:]) -> String {
    String(decoding: Runbook.text(for: fixture.fleet, nodes: fixture.nodes, notes: notes), as: UTF8.self)
  }

  /// What stands between the fences.
  private func commands(_ text: String) -> String {
    var isInside = false
    var lines: [Substring] = []
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      if line.hasPrefix("```") {
        isInside = line == "```sh"
      } else if isInside {
        lines.append(line)
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  @Test(arguments: [nixos, debian])
  func everyCommandIsShell(system: Target.System) throws {
    let shell = commands(text(try Fixture(system: system, joining: 1)))
    #expect(shell.split(separator: "\n").count > 15)
    let result = try HostProgram.run(["/bin/sh", "-n"], input: Array(shell.utf8))
    #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
  }

  @Test(arguments: [nixos, debian])
  func whatTheSeedsAskFor(system: Target.System) throws {
    let text = text(try Fixture(system: system, joining: 1))
    for piece in [
      "at least a majority of each group together", "A lone node never becomes healthy", "2 of 3 voters",
      "fail closed", "keep serving", "imagegen status demo",
      "imagegen run demo/node01 stored.write -- 'a b'", "! imagegen run demo/node01 stored.write",
      "imagegen secrets demo", "## Growth", "## Rollback", "## Troubleshooting", "## Secrets",
      "3 replicas from the start", "root@ssh-node01", "stored-cluster-join.service",
      "/var/lib/first-boot-automation",
    ] {
      #expect(text.contains(piece), "\(piece)")
    }
  }

  @Test func NixOSNodesAreInstalledSideBySide() throws {
    let shell = commands(text(try Fixture(system: Self.nixos)))
    #expect(
      shell.contains(
        "imagegen boot arm demo --to /srv/pxe\nimagegen install demo --kexec kexec.tar.gz\n"))
  }

  @Test func `the flake's tests come before the installation`() throws {
    var fixture = try Fixture(system: Self.nixos)
    for index in fixture.nodes.indices { fixture.nodes[index].outputs = [.nixos, .netboot] }
    let page: String = text(fixture)
    let install: Range<String.Index> = try #require(page.firstRange(of: "imagegen install demo"))
    let before: Substring = page[..<install.lowerBound]
    for piece in ["flake#vm_fleet", "flake#vm_install_NODE", "--server ADDRESS", "imagegen boot list"] {
      #expect(before.contains(piece), "\(piece)")
    }
  }

  @Test func `only a fleet with a floating input begins with pin`() throws {
    var fixture = try Fixture(system: Self.nixos)
    for index in fixture.nodes.indices { fixture.nodes[index].outputs = [.nixos] }
    #expect(commands(text(fixture)).hasPrefix("imagegen pin demo --missing\n"))
    for var input in fixture.fleet.flakeInputs {
      input.pin = said(FlakeInput.Pin(revision: "a", narHash: "b", lastModified: 1))
      fixture.fleet.inputs[input.name.value] = input
    }
    #expect(!text(fixture).contains("imagegen pin"))
    #expect(!text(try Fixture(system: Self.debian)).contains("imagegen pin"))
  }

  @Test func `virtual machines are offered only where the commands can work`() throws {
    for (joining, outputs, isOffered): (Int, Set<Output>, Bool) in [
      (0, [.netboot, .vm], true), (0, [.netboot], false), (1, [.netboot, .vm], false),
    ] {
      var fixture = try Fixture(system: Self.nixos, joining: joining)
      for index in fixture.nodes.indices { fixture.nodes[index].outputs = outputs }
      #expect(commands(text(fixture)).contains("--exec -- imagegen install demo") == isOffered)
    }
  }

  @Test func `the key of the examples is named until it is replaced`() throws {
    var fixture = try Fixture(system: Self.nixos)
    #expect(!text(fixture).contains("parts of an example"))
    fixture.nodes[1].access.authorizedKeys = [said("ssh-ed25519 " + Admin.exampleKey)]
    #expect(text(fixture).contains("- `ssh-ed25519 \(Admin.exampleKey)` with your own public key"))
  }

  @Test func `nodes without NixOS are installed, updated and taken back by deploy`() throws {
    let shell = commands(text(try Fixture(system: Self.debian)))
    #expect(shell.contains("imagegen deploy demo --yes\n"))
    #expect(shell.contains("imagegen rollback demo --last --yes\n"))
    #expect(!shell.contains("tar "))
  }

  @Test func aLivingClusterIsNotFormedAgain() throws {
    var fixture = try Fixture(system: Self.nixos, joining: 1)
    fixture.fleet.formed = said(true)
    let shell = commands(text(fixture))
    #expect(!shell.contains("boot arm") && !shell.contains("imagegen install"))
    #expect(text(fixture).contains("Nodes that join: node04."))
  }

  @Test func aLoneVoterStandsNoLoss() throws {
    var fixture = try Fixture(system: Self.nixos)
    for name in fixture.fleet.groups.keys { fixture.fleet.groups[name]?.voters.removeLast(2) }
    let text = text(fixture)
    #expect(text.contains("The group tolerates no failure"))
    #expect(!text.contains("A lone node never becomes healthy"))
  }

  @Test func notesOfTheFleetComeIn() throws {
    let fixture = try Fixture(system: Self.debian)
    let name = try #require(Name("stored"))
    #expect(text(fixture, notes: [name: "Call us first."]).contains("## Notes on stored\n\nCall us first."))
  }

  @Test func tenThousandNodesMakeAPageToo() throws {
    let small = try Fixture(system: Self.nixos, joining: 40)
    let large = try Fixture(system: Self.nixos, joining: 9_997)
    #expect(
      Runbook.exemplars(of: large.fleet).map(\.description) == ["node01", "node02", "node03", "node04"])
    let text = text(large)
    #expect(text.utf8.count < self.text(small).utf8.count + 500)
    #expect(text.contains("10000 in total: 3 bootstrap, 9997 join"))
  }

  @Test func theOrderOfNodesDoesNotShow() throws {
    var fixture = try Fixture(system: Self.debian, joining: 2)
    let text = text(fixture)
    fixture.nodes.reverse()
    #expect(self.text(fixture) == text)
  }
}
